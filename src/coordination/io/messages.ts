/**
 * Exchanges pub/sub messages and scripts between a coordination server's gateway and all other servers.
 *
 * Servers exchange messages over direct links, the mesh. In `piazza-server`, clients connect to the slave, so this
 * gateway has no subscribers and does not join the mesh. Messages published from the dashboard then go through `Relay`,
 * which has its own connection to each slave.
 */
import type { Address } from '../../common/address.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import { idleClock } from '../../common/io/clock.ts';
import type { Log } from '../../common/io/log.ts';
import type { View } from '../../common/view.ts';
import { dialListOf } from '../../gateway/dial-list.ts';
import { MeshLinks } from '../../gateway/io/mesh-links.ts';
import { Relay } from '../../gateway/compat/io/relay.ts';
import { pubsubAlone } from '../../redis/frontend/pubsub/alone.ts';
import type { PubSub, PubSubOptions } from '../../redis/frontend/pubsub/pubsub.ts';
import { argsOf } from '../../redis/frontend/pubsub/relayed.ts';
import type { Leader } from './leader.ts';

interface MessagesOptions extends Pick<PubSubOptions, 'scriptCache' | 'settings'> {
  readonly leader: Leader;
  /** The number of configured coordination servers. */
  readonly servers: number;
  readonly secret: ClusterSecret | undefined;
  readonly log: Log;
}

export class Messages {
  readonly pubsub: PubSub;
  readonly #leader: Leader;
  readonly #mesh: MeshLinks | undefined;
  readonly #relay: Relay;
  #hasGatewayWithoutMesh = false;

  constructor({ leader, servers, ...options }: MessagesOptions) {
    const { meshName: name } = leader;
    const gateways = Math.max(0, servers - 1);
    const mesh =
      name === undefined
        ? undefined
        : new MeshLinks({ name, gateways, busyAt: () => leader.busyAt, ...options });
    const relay = new Relay(options.secret, {
      share: (message) => leader.publish(argsOf(message)),
      isSecond: () => leader.elsewhere !== undefined,
      deliver: (message) => this.pubsub.deliver(message),
    });
    this.#leader = leader;
    this.#mesh = mesh;
    this.#relay = relay;
    this.pubsub = mesh?.pubsub ?? pubsubAlone(idleClock);
    this.pubsub.relaying = {
      isNeeded: () => mesh === undefined || mesh.hasSlaveWithoutMesh || this.#hasGatewayWithoutMesh,
      send: (message) => relay.publish(message),
      get missed() {
        return relay.missed;
      },
    };
  }

  /** Updates the links to slaves from the leader's view of the cluster. */
  follow(view: View): void {
    this.#mesh?.follow(view);
    this.#relay.follow(dialListOf(view));
  }

  /** Updates the links to the other coordination servers, which may have joined or left. */
  refresh(): void {
    const gateways = new Map<string, Address>();
    const all = this.#leader.otherGateways;
    for (const { meshName, host, port } of all)
      if (meshName !== undefined && host !== undefined) gateways.set(meshName, { host, port });
    this.#hasGatewayWithoutMesh = all.some(({ meshName }) => meshName === undefined);
    this.#mesh?.followGateways(gateways);
  }

  async close(): Promise<void> {
    await this.#mesh?.flush();
    this.#mesh?.close();
    this.#relay.close();
  }
}
