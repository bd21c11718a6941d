/**
 * The servers that a live migration (a move) copies from: a single server, or the masters of a Redis Cluster. Each has
 * a connection for commands such as INFO and CONFIG, which is reopened on demand. It stays usable after Ctrl-C: the
 * cut-over blocks writes at the source, and if it is aborted, it needs the connection to unblock them.
 */
import { type Address, formatAddress } from '../../common/address.ts';
import type { Context } from '../context.ts';
import { PiazzaError } from '../../client/errors.ts';
import { moveError } from '../move-error.ts';
import { controllerWithin } from '../tasks.ts';
import { slotsText } from './slots.ts';
import { aboutDataServer, type Endpoint, type Master, mastersOf, RemoteServer } from './server.ts';

/** The longest replication chain that is followed to its master. Replicas of replicas are rare. */
const CHAIN_MAX = 4;

export interface Replication {
  readonly id: string;
  readonly offset: number;
  /** Undefined if the server is itself a master. */
  readonly master: Address | undefined;
}

const replicationOf = async (server: RemoteServer): Promise<Replication> =>
  replicationIn(await server.info('replication'), server.name);

export function replicationIn(info: ReadonlyMap<string, string>, name: string): Replication {
  const id = info.get('master_replid');
  const offset = Number(info.get('master_repl_offset'));
  if (id === undefined || !Number.isSafeInteger(offset))
    throw moveError(`${name} does not tell its replication offset`);
  const host = info.get('master_host');
  return {
    id,
    offset,
    master: host === undefined ? undefined : { host, port: Number(info.get('master_port')) },
  };
}

export class Source {
  endpoint: Endpoint;
  replicas: readonly Address[];
  readonly #signal: AbortSignal;
  #server: Promise<RemoteServer> | undefined;

  constructor({ endpoint, replicas }: Master, signal: AbortSignal) {
    this.endpoint = endpoint;
    this.replicas = replicas;
    this.#signal = signal;
  }

  get name(): string {
    return formatAddress(this.endpoint);
  }

  server(): Promise<RemoteServer> {
    return this.#server ?? this.#use(RemoteServer.open(this.endpoint, { signal: this.#signal }));
  }

  /** Finds the master, even if the source is a replica. From then on, `server` returns that master. */
  async master(): Promise<RemoteServer> {
    for (let step = 0; step < CHAIN_MAX; step += 1) {
      const server = await this.server();
      const { id, master } = await replicationOf(server);
      if (master === undefined) return server;
      const next = await RemoteServer.open({ ...this.endpoint, ...master }, { signal: this.#signal });
      const isSame = await replicationOf(next).then(
        (other) => other.id === id,
        () => false,
      );
      (isSame ? server : next).close();
      if (!isSame) break;
      await this.#use(Promise.resolve(next));
    }
    throw this.#noMaster();
  }

  /**
   * Like `master`, but throws if the source is a replica. A move that scans keys uses this, because it cannot tell when
   * a replica has caught up with its master.
   */
  async ownMaster(): Promise<RemoteServer> {
    const server = await this.server();
    if ((await server.info('replication')).has('master_host')) throw this.#noMaster();
    return server;
  }

  moveTo({ endpoint, replicas }: Master): void {
    this.replicas = replicas;
    if (formatAddress(endpoint) === this.name) return;
    this.endpoint = endpoint;
    void this.#server?.then(
      (server) => server.close(),
      () => undefined,
    );
    this.#server = undefined;
  }

  #noMaster(): PiazzaError {
    return moveError(`${this.name} is a replica: run the move again with --from naming its master`);
  }

  #use(opening: Promise<RemoteServer>): Promise<RemoteServer> {
    const forget = (): void => {
      if (this.#server === opening) this.#server = undefined;
    };
    void opening.then((server) => server.ended).then(forget, forget);
    return (this.#server = opening);
  }
}

const slotsOf = (masters: readonly Master[]): readonly string[] =>
  masters.map(({ slots = [] }) => slotsText(slots));

export class Sources {
  readonly all: readonly Source[];
  /** Each source's slots at the start. */
  readonly slots: readonly string[];
  readonly #closing: AbortController;

  /** The signal and timeout apply only to the first connection, so that a wrong address fails quickly. */
  static async open(endpoint: Endpoint, { signal, timeoutMs }: Context['call']): Promise<Sources> {
    const masters = await mastersAt({ ...endpoint, timeoutMs }, signal);
    const timeout = { timeoutMs: endpoint.timeoutMs };
    return new Sources(
      masters.map((master) => ({ ...master, endpoint: { ...master.endpoint, ...timeout } })),
    );
  }

  private constructor(masters: readonly Master[]) {
    this.#closing = controllerWithin();
    this.all = masters.map((master) => new Source(master, this.#closing.signal));
    this.slots = slotsOf(masters);
  }

  get isCluster(): boolean {
    return this.slots[0] !== '';
  }

  /** @throws unless each shard still has these slots. */
  expectSlots(expected: readonly string[], now = this.slots): void {
    if (now.join() === expected.join()) return;
    const changed = now.find((slots) => !expected.includes(slots)) ?? 'none';
    const what =
      now[0] === '' || expected[0] === ''
        ? 'the source is another one'
        : `a slot has moved (a shard now has ${changed.slice(0, 60)})`;
    throw moveError(`${what}: end this move with --give-up, and begin again when no slots move`);
  }

  /**
   * Finds the shard's current master in a Redis Cluster, asking the source itself before the other nodes.
   * @throws if a slot has moved.
   */
  async locate(source: Source): Promise<void> {
    if (!this.isCluster) return;
    const others = [
      ...source.replicas,
      ...this.all.filter((one) => one !== source).map(({ endpoint }) => endpoint),
    ];
    let masters = await source.server().then(mastersOf).catch(withoutReply);
    for (const { host, port } of others)
      masters ??= await mastersAt({ ...source.endpoint, host, port }, this.#closing.signal).catch(
        withoutReply,
      );
    if (masters === undefined) return;
    this.expectSlots(this.slots, slotsOf(masters));
    const master = masters[this.all.indexOf(source)];
    if (master !== undefined) source.moveTo(master);
  }

  close(): void {
    this.#closing.abort();
  }
}

async function mastersAt(endpoint: Endpoint, signal: AbortSignal): Promise<readonly Master[]> {
  const server = await RemoteServer.open(endpoint, { signal });
  try {
    await aboutDataServer(server);
    return await mastersOf(server);
  } finally {
    server.close();
  }
}

/**
 * Ignores the failure of a request that is soon repeated. The replication link already reports an unreachable source.
 */
export function withoutReply(error: unknown): undefined {
  if (!(error instanceof PiazzaError)) throw error;
  return undefined;
}
