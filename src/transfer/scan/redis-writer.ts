/** Writes into a Redis, a Valkey or a Redis Cluster, with plain commands. */
import { Failure } from '../../common/reply.ts';
import { MODULE_VALUE } from '../../redis/rdb/values/module.ts';
import { RefusedError } from '../../client/errors.ts';
import type { RemoteServer } from '../remote/server.ts';
import type { RemoteStore } from '../remote/store.ts';
import { type KeyCommand, notStored, type Writer } from './store-destination.ts';

export class RedisWriter implements Writer {
  readonly dialect = 'redis';
  readonly #store: RemoteStore;
  /** The client name of the connections that write. */
  readonly #name: string;
  readonly #named = new WeakSet<RemoteServer>();
  /**
   * The target's `evicted_keys` at the start. Undefined if INFO lacks that field; the move's preflight check then
   * warns.
   */
  readonly #evicted: number | undefined;

  /**
   * First kills the connections of earlier runs of this migration (`id`), whose last commands may still be in flight.
   */
  static async open(store: RemoteStore, id: string): Promise<RedisWriter> {
    const name = `piazza-move-${id}`;
    await Promise.all(store.main.servers.map((server) => closeNamed(server, name)));
    return new RedisWriter(store, name, await evictedAt(store));
  }

  private constructor(store: RemoteStore, name: string, evicted: number | undefined) {
    this.#store = store;
    this.#name = name;
    this.#evicted = evicted;
  }

  async send(number: number, commands: readonly KeyCommand[]): Promise<void> {
    if (commands.length === 0) return;
    const database = await this.#store.database(number);
    if (database === undefined)
      throw new RefusedError('ERR', `${this.#store.name} has no database ${number}`);
    const unnamed = database.servers.filter((server) => !this.#named.has(server));
    for (const server of unnamed) this.#named.add(server);
    await Promise.all([
      ...unnamed.map((server) => server.ask(['CLIENT', 'SETNAME', this.#name])),
      ...commands.map(async (command) => {
        const reply = await database.serverOf(command.key).ask(command.args);
        if (reply instanceof Failure) throw notStored(number, command, explained(reply.text, command));
      }),
    ]);
  }

  async restoreFunctions(dump: Buffer): Promise<void> {
    const { servers } = this.#store.main;
    await Promise.all(servers.map((server) => server.demand(['FUNCTION', 'RESTORE', dump, 'FLUSH'])));
  }

  /** In a Redis Cluster, the search module passes the command on to the other masters. */
  async changeIndex(command: readonly Buffer[]): Promise<string | undefined> {
    const reply = await this.#store.main.first.ask(command);
    return reply instanceof Failure ? reply.text : undefined;
  }

  async check(): Promise<void> {
    const evicted = await evictedAt(this.#store);
    if (evicted !== undefined && evicted > (this.#evicted ?? evicted))
      throw new RefusedError(
        'OOM',
        `${this.#store.name} has evicted keys: raise its maxmemory, and run this again`,
      );
  }
}

/** Adds a hint to the error for a JSON document, since Redis says only "Bad data format" if it lacks the module. */
function explained(error: string, { args: [name, , , payload] }: KeyCommand): string {
  const isDocument = name === 'RESTORE' && payload?.[0] === MODULE_VALUE;
  return isDocument && error.includes('Bad data format')
    ? `${error}; a JSON document needs a JSON module there`
    : error;
}

const evictedAt = (store: RemoteStore): Promise<number | undefined> => store.sumOf('stats', 'evicted_keys');

/**
 * Kills the connections with this client name. If the target forbids CLIENT, their delayed writes may still take
 * effect, which only `piazza-client compare` would detect.
 */
async function closeNamed(server: RemoteServer, name: string): Promise<void> {
  const list = await server.ask(['CLIENT', 'LIST', 'TYPE', 'NORMAL']);
  const lines = list instanceof Buffer ? list.toString().split('\n') : [];
  for (const line of lines.filter((one) => one.includes(` name=${name} `)))
    await server.ask(['CLIENT', 'KILL', 'ID', /^id=(\d+)/.exec(line)?.[1] ?? '0']);
}
