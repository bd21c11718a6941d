/**
 * A client for a whole data store: a Redis, a Redis Cluster, or a Piazza through its gateway. It serves as one side of
 * a comparison, or of a live migration that copies keys with SCAN.
 *
 * A store's connections are never reopened. To continue after an error, open a new store.
 */
import { askTheGateway } from '../../common/fault.ts';
import { parseRedisAddress } from '../../common/address.ts';
import type { Key } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { Failure, isList, type Reply } from '../../common/reply.ts';
import { allDatabases, isDisabled } from '../cluster/databases.ts';
import type { Context } from '../context.ts';
import { RefusedError, UnreachableError } from '../../client/errors.ts';
import { aboutDataServer, type Endpoint, type Master, mastersOf, refusalOf, RemoteServer } from './server.ts';
import { type Abilities, RemoteDatabase, NO_KEY } from './database.ts';
import { misreadsStreams } from './misread-streams.ts';
import { librariesAt } from './libraries.ts';
import { COUNTED_TOGETHER, type KeyCount, type Keyspace, keyspaceOf, sumOfKeyspaces } from './keyspace.ts';
import type { CatalogItem } from '../../redis/dumps/indexes/catalog-item.ts';
import { distinct } from '../indexes/differences.ts';
import { catalogOfPiazza, catalogOfRedis } from '../indexes/remote-catalog.ts';
import { unlistedAt } from '../indexes/unlisted.ts';

/** The minimum timeout, since a gateway answers late during a failover. */
const SILENCE_MS_MIN = 30_000;

/** The endpoints of the cluster named on the command line. */
export function ownEndpoints({ target }: Pick<Context, 'target'>): readonly Endpoint[] {
  const { addresses, user, password, tls } = target;
  const login = password === undefined ? {} : { user, password };
  return addresses.map((text) => {
    const address = parseRedisAddress(text);
    invariant(address, 'the settings have been checked');
    return { ...address, ...login, tls, timeoutMs: Math.max(SILENCE_MS_MIN, target.timeoutMs) };
  });
}

/** Connects to the first reachable endpoint. */
export async function firstOpened(
  endpoints: readonly Endpoint[],
  opening: Parameters<typeof RemoteServer.open>[1],
): Promise<RemoteServer> {
  const [first, ...others] = endpoints;
  invariant(first, 'there is an address');
  try {
    return await RemoteServer.open(first, opening);
  } catch (error) {
    if (others.length === 0 || !(error instanceof UnreachableError)) throw error;
    return firstOpened(others, opening);
  }
}

interface Facts {
  /** The fields of `INFO server`. */
  readonly about: ReadonlyMap<string, string>;
  readonly masters: readonly Master[];
  readonly abilities: Abilities;
}

export class RemoteStore {
  /** The `host:port` that accepted the first connection. */
  readonly name: string;
  readonly isPiazza: boolean;
  /** The Redis version that the store reports. */
  readonly version: string;
  /** Whether it is a release that crashes at a stream with an item of certain lengths in a payload. */
  readonly misreadsStreams: boolean;
  readonly #runId: string | undefined;
  readonly masters: readonly Master[];
  /** Database 0, which every store has. */
  readonly main: RemoteDatabase;
  readonly #abilities: Abilities;
  readonly #signal: AbortSignal;
  readonly #databases = new Map<number, Promise<RemoteDatabase | undefined>>();
  /**
   * The databases that had keys when they were counted. They must exist, so a refused SELECT of one of them is an
   * error, and not a sign that the database is missing.
   */
  readonly #counted = new Set<number>();

  /** Tries `endpoints` in turn. Only the signal closes the connections, even if opening fails. */
  static async open(endpoints: readonly Endpoint[], signal: AbortSignal): Promise<RemoteStore> {
    const first = await firstOpened(endpoints, { signal });
    const about = await aboutDataServer(first);
    const isPiazza = about.has('piazza_version');
    if (isPiazza) await Promise.all([checkGateway(first), dropOrder(first)]);
    const masters = isPiazza
      ? [{ endpoint: first.endpoint, slots: undefined, replicas: [] }]
      : await mastersOf(first);
    const isSingle = masters[0]?.slots === undefined;
    const servers = isSingle ? [first] : await connectionsTo(masters, signal);
    const abilities = await abilitiesOf(first, isPiazza);
    if (!isSingle) first.close();
    return new RemoteStore(first.name, { about, masters, abilities }, servers, signal);
  }

  private constructor(name: string, facts: Facts, servers: readonly RemoteServer[], signal: AbortSignal) {
    this.name = name;
    this.isPiazza = facts.about.has('piazza_version');
    this.version = facts.about.get('redis_version') ?? '';
    this.misreadsStreams = !this.isPiazza && misreadsStreams(facts.about);
    this.#runId = facts.about.get('run_id');
    this.masters = facts.masters;
    this.#abilities = facts.abilities;
    this.#signal = signal;
    this.main = new RemoteDatabase(0, servers, facts);
  }

  /**
   * What this store shares with another, if both are Piazzas. A cluster that runs on copies of another's directories
   * cannot be told from that cluster.
   */
  async sharedWith(other: RemoteStore): Promise<'server' | 'cluster' | undefined> {
    if (!this.isPiazza || !other.isPiazza) return undefined;
    if (this.#runId !== undefined && this.#runId === other.#runId) return 'server';
    const [own, theirs] = await Promise.all([this, other].map(({ main }) => clusterIdAt(main.first)));
    return own !== undefined && own === theirs ? 'cluster' : undefined;
  }

  /** Undefined if the store has no such database. */
  database(number: number): Promise<RemoteDatabase | undefined> {
    if (number === 0) return Promise.resolve(this.main);
    const database = this.#databases.get(number) ?? this.#select(number);
    this.#databases.set(number, database);
    return database;
  }

  /** Yields every key that exists in a database throughout the scan, possibly twice. */
  async *scan(number: number, type?: string): AsyncGenerator<readonly Key[]> {
    yield* (await this.database(number))?.scan(...(type === undefined ? [] : ['TYPE', type])) ?? [];
  }

  /** Returns the given keys that a database does not have. */
  async missing(number: number, keys: readonly Key[]): Promise<readonly Key[]> {
    return (await this.database(number))?.missing(keys) ?? keys;
  }

  /** The key counts of the non-empty databases. */
  counts(): Promise<Keyspace> {
    return this.isPiazza ? this.#countsOfPiazza() : this.#countsOfRedis();
  }

  /**
   * Sums the first number of an INFO field, such as the 3 in `calls=3,…`, over all masters. `absent` is used if a
   * master returns the section, but without this field. Returns undefined if a master gives no value.
   */
  async sumOf(section: string, field: string, absent?: number): Promise<number | undefined> {
    let sum = 0;
    for (const info of await Promise.all(this.main.servers.map((server) => server.info(section)))) {
      const figure = /\d+/.exec(info.get(field) ?? '')?.[0] ?? (info.size > 0 ? absent : undefined);
      if (figure === undefined) return undefined;
      sum += Number(figure);
    }
    return sum;
  }

  libraries(): Promise<readonly string[] | undefined> {
    return librariesAt(this.main.first);
  }

  /** The search indexes and aliases of all masters. `others` is the other side's catalog. */
  async catalog(others: readonly CatalogItem[] = []): Promise<readonly CatalogItem[]> {
    if (this.isPiazza) return catalogOfPiazza(this.main.first);
    const all = await Promise.all(this.main.servers.map((server) => catalogOfRedis(server, others)));
    return distinct(all.flat());
  }

  /** What the store may have beyond `items`, its catalog without the indexes that `skip` leaves out. */
  async unlisted(items: readonly CatalogItem[], skip: readonly string[]): Promise<string | undefined> {
    return this.isPiazza ? undefined : unlistedAt(this.main.first, items, skip);
  }

  /**
   * Uses every connection, so that no server closes one for being idle.
   *
   * @throws ConnectionError if a connection has closed; RefusedError with the code MOVED if a slot's master has
   * changed.
   */
  async check(): Promise<void> {
    const databases = [this.main, ...(await Promise.all(this.#databases.values()))];
    const servers = databases.flatMap((database) => database?.servers ?? []);
    await Promise.all(servers.map((server) => server.demand(['PING'])));
    if (this.masters[0]?.slots === undefined) return;
    const textOf = (masters: readonly Master[]): string =>
      JSON.stringify(masters.map(({ endpoint, slots }) => [endpoint.host, endpoint.port, slots]));
    if (textOf(await mastersOf(this.main.first)) !== textOf(this.masters))
      throw new RefusedError('MOVED', `slots of ${this.name} have another master`);
  }

  async #select(number: number): Promise<RemoteDatabase | undefined> {
    const servers = await connectionsTo(this.masters, this.#signal);
    for (const server of servers) {
      if (this.isPiazza) await dropOrder(server);
      const reply = await server.ask(['SELECT', `${number}`]);
      if (!(reply instanceof Failure)) continue;
      for (const one of servers) one.close();
      if (reply.text.startsWith('ERR') && !this.#counted.has(number)) return undefined;
      throw refusalOf(server.endpoint, 'SELECT', reply.text);
    }
    return new RemoteDatabase(number, servers, { masters: this.masters, abilities: this.#abilities });
  }

  async #countsOfRedis(): Promise<Keyspace> {
    const counts = sumOfKeyspaces(await Promise.all(this.main.servers.map(keyspaceOf)));
    for (const number of counts.keys()) this.#counted.add(number);
    return counts;
  }

  /** Uses DBSIZE, since a gateway's INFO has only what the slaves last reported. */
  async #countsOfPiazza(): Promise<Keyspace> {
    const { first } = this.main;
    const counts = new Map<number, KeyCount>();
    for await (const numbers of databasesOf(first)) {
      const replies = await Promise.all(
        numbers.map((number) =>
          first.ask(number === 0 ? ['DBSIZE'] : ['PIAZZA', 'IN', `${number}`, 'DBSIZE']),
        ),
      );
      for (const [index, keys] of replies.entries()) {
        const number = numbers[index] ?? 0;
        if (number > 0 && (await endsDatabases(first, keys))) return counts;
        if (keys instanceof Failure) throw refusalOf(first.endpoint, 'DBSIZE', keys.text);
        if (keys !== 0) counts.set(number, { keys: Number(keys), expiring: undefined });
      }
    }
    return counts;
  }
}

/** A server that does not know its cluster's id yet shows zeros. */
async function clusterIdAt(gateway: RemoteServer): Promise<string | undefined> {
  const id = (await gateway.info('replication')).get('master_replid') ?? '';
  return /[^0]/.test(id) ? id : undefined;
}

/** Whether this reply to DBSIZE is an error which implies that no higher database has keys. */
async function endsDatabases(gateway: RemoteServer, reply: Reply): Promise<boolean> {
  if (!(reply instanceof Failure) || !reply.text.startsWith('ERR')) return false;
  return (
    !isDisabled(reply.text) || [...(await gateway.info('keyspace')).keys()].every((name) => name === 'db0')
  );
}

/**
 * Yields the databases that may have keys, in groups. If the gateway refuses to list them, these are all possible
 * databases, and the caller stops at the first that does not exist.
 */
async function* databasesOf(gateway: RemoteServer): AsyncGenerator<readonly number[]> {
  const listed = await gateway.ask(['PIAZZA', 'KEYSPACE']);
  const numbers = isList(listed) ? [...new Set([0, ...listed.map(Number)])] : allDatabases();
  for (let from = 0; from < numbers.length; from += COUNTED_TOGETHER)
    yield numbers.slice(from, from + COUNTED_TOGETHER);
}

const connectionsTo = (masters: readonly Master[], signal: AbortSignal): Promise<readonly RemoteServer[]> =>
  Promise.all(masters.map(({ endpoint }) => RemoteServer.open(endpoint, { signal })));

/**
 * Lets a ring's gateway keep this connection's order only within a partition, which is several times cheaper. Callers
 * await a reply before they send a command that depends on it. A refusal does no harm.
 */
const dropOrder = (gateway: RemoteServer): Promise<unknown> => gateway.ask(['PIAZZA', 'ONCE']);

/**
 * Throws if the server is a single slave of a partitioned cluster rather than its gateway, since a slave shows only its
 * own keys.
 */
async function checkGateway(server: RemoteServer): Promise<void> {
  const reply = await server.ask(['PIAZZA', 'WHERE', NO_KEY]);
  if (reply instanceof Failure && reply.text === askTheGateway.text)
    throw new RefusedError('ERR', `${server.name} is a slave, which has only some keys: name the gateway`);
}

async function abilitiesOf(server: RemoteServer, isPiazza: boolean): Promise<Abilities> {
  const has = async (...args: readonly string[]): Promise<boolean> => {
    const reply = await server.ask(args);
    return !(reply instanceof Failure && /^(ERR|NOPERM)/.test(reply.text));
  };
  return {
    hasSizes: await has('MEMORY', 'USAGE', NO_KEY),
    hasSparseStrings: isPiazza,
    hasSlowDumps: isPiazza,
    hasInstants: await has('PEXPIRETIME', NO_KEY),
    hasFieldTimes: await has('HPEXPIRETIME', NO_KEY, 'FIELDS', '1', NO_KEY),
  };
}
