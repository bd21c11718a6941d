/** The cluster under attack: its servers, their network and disks, and how it says that it is. */
import { join } from 'node:path';

import { decodeStatus, type QuorumStatus, type Status } from '../../src/common/message/admin.ts';
import { until } from '../support/processes/program.ts';
import { shareMounts } from './boots.ts';
import { Disk, type DiskKind } from './disk.ts';
import type { World } from './fault.ts';
import { NameService } from './name-service.ts';
import { Network } from './network.ts';
import { RespClient } from './resp-client.ts';
import { hasBoots, type ServersPlan, specsOf } from './server-specs.ts';
import { type End, type ServerSpec, Server } from './server.ts';

export interface ClusterPlan extends ServersPlan {
  /** What a server's data lie on; where nothing is said, in a plain directory. */
  readonly disks: ReadonlyMap<string, DiskKind>;
  /** Those of the slaves that join later and leave again (`visitor.ts`). */
  readonly visitors: readonly string[];
  finding(text: string): void;
  tell(text: string): void;
}

type Parts = Pick<World, 'network' | 'names' | 'disks'> & { readonly specs: readonly ServerSpec[] };

const STATUS_MS = 2_000;

export class Cluster implements World {
  readonly coordination: ReadonlyMap<string, Server>;
  readonly slaves: ReadonlyMap<string, Server>;
  /** They are not among `slaves` and `servers`, so no fault strikes them. */
  readonly visitors: readonly Server[];
  readonly network: Network | undefined;
  readonly names: NameService | undefined;
  readonly disks: ReadonlyMap<string, Disk>;
  readonly dir: string;
  readonly finding: (text: string) => void;
  readonly tell: (text: string) => void;
  #lastStatus = 'no status came';

  private constructor(plan: ClusterPlan, { specs, network, names, disks }: Parts) {
    this.dir = plan.dir;
    this.finding = plan.finding;
    this.tell = plan.tell;
    this.network = network;
    this.names = names;
    this.disks = disks;
    const ended = (server: Server, end: End): void =>
      plan.finding(`${server.id} ended by itself with ${end.status ?? end.signal ?? 'nothing'}`);
    const serversOf = (ids: readonly string[]): ReadonlyMap<string, Server> =>
      new Map(specs.filter(({ id }) => ids.includes(id)).map((spec) => [spec.id, new Server(spec, ended)]));
    this.coordination = serversOf(plan.coordination);
    this.slaves = serversOf(plan.slaves.filter((id) => !plan.visitors.includes(id)));
    this.visitors = [...serversOf(plan.visitors).values()];
  }

  static async prepare(plan: ClusterPlan): Promise<Cluster> {
    if (hasBoots(plan)) await shareMounts();
    const network = plan.hasNetwork ? await Network.open(plan.coordination, plan.slaves) : undefined;
    const ids = [...plan.coordination, ...plan.slaves];
    const names = network && plan.hasNames ? await NameService.open(plan.dir, network, ids) : undefined;
    const disks = new Map<string, Disk>();
    for (const id of ids) disks.set(id, await Disk.make(plan.disks.get(id) ?? 'plain', join(plan.dir, id)));
    return new Cluster(plan, { network, names, disks, specs: await specsOf(plan, network, disks) });
  }

  get servers(): readonly Server[] {
    return [...this.coordination.values(), ...this.slaves.values()];
  }

  get gateways(): readonly ServerSpec[] {
    return this.servers.map(({ spec }) => spec).filter(({ program }) => program !== 'slave-server');
  }

  get addresses(): readonly string[] {
    return this.gateways.map(({ host, port }) => `${host}:${port}`);
  }

  status(): Promise<Status> {
    return Promise.any(this.gateways.map((spec) => this.#statusAt(spec)));
  }

  start(): void {
    for (const server of this.servers) server.start();
  }

  /** As this coordination server shows it: who does not lead asks the one that does. */
  async #statusAt(spec: ServerSpec): Promise<Status> {
    const { id } = spec;
    const client = new RespClient([spec]);
    const heard = await client.ask(['PIAZZA', 'STATUS'], STATUS_MS);
    client.end();
    const status = heard.kind === 'answer' ? decodeStatus(String(heard.answer)) : undefined;
    this.#lastStatus = `${id}: ${status === undefined ? `no status: ${JSON.stringify(heard)}` : summaryOf(status)}`;
    if (status === undefined) throw new Error(this.#lastStatus);
    return status;
  }

  /**
   * Every coordination server finds a cluster with all copies that there should be, every slave alive, and a metadata
   * log that outlives the loss of any directory. Fails with the last status after that time.
   */
  async isWhole(withinMs: number): Promise<void> {
    const visitors = new Set(this.visitors.map(({ id }) => id));
    const holds = async (): Promise<boolean> => {
      for (const spec of this.gateways) {
        const { state, slaves, journal } = await this.#statusAt(spec);
        // A machine of `piazza-server` is named after its address, so only the visitors are known by their ids.
        const alive = slaves.filter((slave) => slave.state === 'alive' && !visitors.has(slave.id));
        if (state !== 'healthy' || alive.length !== this.slaves.size || !isSafe(journal)) return false;
      }
      return true;
    };
    await until('healthy with every slave alive', holds, { withinMs, now: () => this.#lastStatus });
  }

  async end(): Promise<void> {
    await Promise.all([...this.servers, ...this.visitors].map((server) => server.kill()));
  }
}

/** Nothing is under way, and everybody who keeps the metadata log is there and can be lost. */
const isSafe = (journal: QuorumStatus | undefined): boolean =>
  journal?.away === 0 && journal.critical.length === 0 && journal.trouble === undefined;

function summaryOf({ state, epoch, healing, slaves, journal }: Status): string {
  const each = slaves.map(
    ({ id, state: stage, own, previous }) => `${id} ${stage} ${own.partitions}+${previous.partitions}`,
  );
  return `${state}, epoch ${epoch}, ${healing.partitions} partitions healing; ${each.join(', ')}; metadata log ${JSON.stringify(journal)}`;
}
