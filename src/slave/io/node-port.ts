/**
 * The port at which a slave answers for itself alone, if a ring's gateway has its `--port`. Cluster clients add up the
 * replies of all nodes, so the topology must not name a gateway.
 *
 * Only the cluster's settings tell whether a slave has a gateway, and it learns them after it has registered its ports.
 * So it registers the number in any case, and opens the port once that is needed. A port that the system chooses is
 * opened first, to get its number.
 */
import type { SlaveConfig } from '../../common/config/schema.ts';
import { bindPort } from '../../common/io/ports.ts';
import type { Registration } from '../../common/message/control.ts';
import { type ClusterSettings, hasRingGateway } from '../../common/view.ts';
import type { ClientServer } from './client-server.ts';
import type { SlaveOptions } from './running-slave.ts';

export class NodePort {
  readonly #config: SlaveConfig;
  readonly #coordination: SlaveOptions['coordination'];
  readonly #clients: Pick<ClientServer, 'server'>;
  #port: number | undefined;
  #wasOpened = false;

  constructor({ config, coordination }: SlaveOptions, clients: Pick<ClientServer, 'server'>) {
    this.#config = config;
    this.#coordination = coordination;
    this.#clients = clients;
    this.#port = config.nodePort;
  }

  /** To be awaited before the slave registers. Rejects if the port is needed, and not available. */
  async start(): Promise<void> {
    if (this.#port === 0) await this.#open();
    else if (this.#coordination !== undefined) await this.follow(this.#coordination.facts.settings);
  }

  /** Rejects if the port is needed, and not available. */
  async follow(settings: ClusterSettings): Promise<void> {
    if (hasRingGateway(settings, this.#coordination !== undefined)) await this.#open();
  }

  get registered(): Pick<Registration, 'nodePort' | 'announcedPort' | 'isBesideCoordination'> {
    return {
      nodePort: this.#port,
      announcedPort: this.#config.announcedPort,
      isBesideCoordination: this.#coordination !== undefined,
    };
  }

  async #open(): Promise<void> {
    const { host, nodePort: port, portsOption: option = '--node-port' } = this.#config;
    if (this.#wasOpened || port === undefined) return;
    this.#wasOpened = true;
    this.#port = await bindPort({ host, port, option }, (wanted) =>
      this.#clients.server.listenAsNode(wanted),
    );
  }
}
