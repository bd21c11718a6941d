/**
 * Redis Sentinel emulation in a coordination server, on the gateway's port and optionally on `--sentinel-port`. Both
 * ports report the same master (`sentinel-topology.ts`), and report no master while the leader is unreachable.
 */
import { type Address, dialHost } from '../../common/address.ts';
import type { CoordinationConfig } from '../../common/config/schema.ts';
import { idleClock } from '../../common/io/clock.ts';
import type { Log } from '../../common/io/log.ts';
import { bindPort } from '../../common/io/ports.ts';
import { orderErrorOf } from '../../common/message/order-errors.ts';
import { Failure, OK, type Reply } from '../../common/reply.ts';
import type { View } from '../../common/view.ts';
import type { Gateway, GatewayCallbacks } from '../../gateway/io/port.ts';
import type { ClientTls } from '../../redis/frontend/connections/io/client-tls.ts';
import { type SentinelPort, serveSentinel } from '../../redis/frontend/sentinel/io/sentinel-port.ts';
import { Sentinel } from '../../redis/frontend/sentinel/sentinel.ts';
import type { Topology } from '../../redis/frontend/sentinel/topology.ts';
import { IN_PROGRESS, NO_FOLLOWER } from '../membership/transfer.ts';
import {
  gatewaySentinelTopologyOf,
  type Knowledge,
  sentinelTopologyOf,
  type Situation,
} from '../sentinel-topology.ts';
import { refusalIn } from '../../redis/frontend/config/setting-change.ts';
import { TRANSFER } from './forwarded-requests.ts';
import type { Leader } from './leader.ts';
import type { Accounts } from '../../redis/acl/accounts.ts';
import { isTrusted } from '../../redis/frontend/sentinel/trust.ts';
import type { RedisVersion } from '../../common/redis-version.ts';

interface SentinelsOptions {
  readonly config: CoordinationConfig;
  readonly log: Log;
  readonly encryption: ClientTls | undefined;
  readonly accounts: Accounts;
  readonly leader: Leader;
  readonly isBeside: boolean;
  readonly redisVersion: () => RedisVersion;
  readonly view: () => View;
  /** Returns undefined in `piazza-server`. */
  readonly gateway: () => Gateway | undefined;
  readonly admin: GatewayCallbacks['admin'];
}

export class Sentinels {
  /** The Sentinel on the gateway's port. Undefined in `piazza-server`, where the gateway is not part of this server. */
  readonly atGateway: Sentinel | undefined;
  readonly #options: SentinelsOptions;
  readonly #situation: Situation;
  #port: SentinelPort | undefined;
  #isOpen = false;

  constructor(options: SentinelsOptions) {
    const { config, isBeside, gateway } = options;
    this.#options = options;
    this.#situation = { host: config.host, advertise: config.advertise, isBeside };
    this.atGateway = isBeside
      ? undefined
      : new Sentinel({
          clock: idleClock,
          names: config.sentinelName,
          topology: () => this.#topologyAt('port'),
          publish: (event) => gateway()?.deliver({ isShard: false, ...event }),
        });
  }

  get port(): number | undefined {
    return this.#port?.port;
  }

  /** Called when the gateway listens. */
  async open(): Promise<void> {
    const { config, log, encryption, isBeside } = this.#options;
    const { host, sockets, sentinelPort, sentinelName: names, sentinelPassword: password } = config;
    this.#isOpen = true;
    if (sentinelPort === undefined) return;
    this.#port = await bindPort({ host, port: sentinelPort, option: '--sentinel-port' }, (port) =>
      serveSentinel({
        host,
        port,
        sockets,
        encryption,
        names,
        password,
        redisVersion: this.#options.redisVersion,
        log: log.child('sentinel'),
        topology: () => this.#topologyAt('sentinelPort'),
        mayFailOver: (client) => password !== undefined || isTrusted(client, this.#options.accounts),
        failover: isBeside ? (by, then) => void this.#failover(by).then(then) : undefined,
      }),
    );
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    await this.#port?.close();
  }

  /** Recomputes the topology. Call this when the cluster view, the leader or the other servers may have changed. */
  refresh(): void {
    this.atGateway?.refresh();
    this.#port?.refresh();
  }

  async #failover(by: string): Promise<Reply> {
    const refusal = refusalIn(await this.#options.admin([Buffer.from(TRANSFER)], by));
    if (refusal === undefined) return OK;
    return refusal === IN_PROGRESS || refusal === NO_FOLLOWER ? new Failure(refusal) : orderErrorOf(refusal);
  }

  #topologyAt(kind: 'port' | 'sentinelPort'): Topology | undefined {
    const { leader, view } = this.#options;
    const gateway = this.#isOpen ? this.#leadingGateway() : undefined;
    if (gateway === undefined) return undefined;
    const others = leader.otherServers.flatMap(({ host, [kind]: port }) =>
      port === undefined ? [] : [{ host, port }],
    );
    const knowledge: Knowledge = { view: view(), leader: gateway, others, isAlone: leader.isAlone };
    return (kind === 'port' ? gatewaySentinelTopologyOf : sentinelTopologyOf)(knowledge, this.#situation);
  }

  /**
   * The address of the leader's gateway. A sole server returns its own gateway even before it is elected, since the
   * gateway queues commands until then.
   */
  #leadingGateway(): Address | undefined {
    const { config, leader, isBeside, gateway } = this.#options;
    const { heardLeader } = leader;
    if (heardLeader !== undefined) return heardLeader;
    if (!leader.isHeard && (isBeside || !leader.isAlone)) return undefined;
    const { port } = gateway() ?? config;
    return { host: config.advertise ?? leader.reachedAt ?? dialHost(config.host), port };
  }
}
