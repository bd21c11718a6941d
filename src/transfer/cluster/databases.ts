/** Finds the databases of a cluster that have keys, for commands that process all databases. */
import { DATABASES_MAX } from '../../common/ids.ts';
import { isList } from '../../common/reply.ts';
import { RefusedError } from '../../client/errors.ts';
import { HIDDEN_BY } from '../../redis/frontend/session/renamed-commands.ts';
import type { Context } from '../context.ts';

const FIRST = '0';

/** The most keys in a page of `findsKeys`. Its pages grow while they are empty, since deleted keys count toward a page. */
const PAGE_KEYS_MAX = 4_096;

type Asking = Pick<Context, 'cluster' | 'call'>;

/** Runs a request, possibly with retries. */
type Attempting = <Answer>(question: () => Promise<Answer>) => Promise<Answer>;

/** The result always includes database 0. */
export async function databasesWithKeys(context: Asking): Promise<readonly number[]> {
  const found = new Set([0]);
  for await (const database of usedDatabases(context)) found.add(database);
  return [...found];
}

/**
 * Whether any database has keys. Asks the partitions' owners, since the counts in the cluster's status date from the
 * last heartbeats.
 */
export async function hasKeys(context: Asking, attempt?: Attempting): Promise<boolean> {
  return (await usedDatabases(context, attempt).next()).done !== true;
}

/**
 * Scans all partitions until a key is found. Safer than DBSIZE if the address is a single slave's: a slave refuses this
 * scan, but would answer DBSIZE with only its own keys.
 */
export async function findsKeys({ cluster, call }: Asking): Promise<boolean> {
  let cursor = FIRST;
  let count = 1;
  do {
    const page = await cluster.scan(cursor, count, call);
    if (page.records.length > 0) return true;
    ({ cursor } = page);
    count = Math.min(2 * count, PAGE_KEYS_MAX);
  } while (cursor !== FIRST);
  return false;
}

async function* usedDatabases(context: Asking, attempt: Attempting = (ask) => ask()): AsyncGenerator<number> {
  for (const database of await attempt(() => databasesToCount(context))) {
    const keys = await attempt(() => keysIn(context, database));
    // Database 0 always exists, so for it undefined only means that the reply was not a number.
    if (keys === undefined && database > 0) return;
    if (keys !== 0) yield database;
  }
}

/**
 * The databases that may have keys, in order. If the server refuses to list them, as a Redis does, these are all
 * possible databases, and the caller stops at the first that does not exist.
 */
async function databasesToCount({ cluster, call }: Asking): Promise<readonly number[]> {
  try {
    const reply = await cluster.command(['PIAZZA', 'KEYSPACE'], { ...call, purpose: 'read' });
    if (isList(reply)) return [...new Set([0, ...reply.map(Number)])];
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
  }
  return allDatabases();
}

export const allDatabases = (): readonly number[] =>
  Array.from({ length: DATABASES_MAX }, (_, database) => database);

/** Whether the error says that `rename-command` has disabled the command. */
export const isDisabled = (error: string): boolean => error.includes(HIDDEN_BY);

export async function isWritable({ cluster, call }: Asking, database: number): Promise<boolean> {
  try {
    await cluster.command(['DBSIZE'], { ...call, database, purpose: 'read' });
    return true;
  } catch (error) {
    if (!(error instanceof RefusedError) || !['ERR', 'NOPERM'].includes(error.code)) throw error;
    return error.code === 'NOPERM';
  }
}

/** The number of keys in a database, or undefined if the database does not exist. */
export async function keysIn({ cluster, call }: Asking, database: number): Promise<number | undefined> {
  try {
    const keys = await cluster.command(['DBSIZE'], { ...call, database, purpose: 'read' });
    return typeof keys === 'number' ? keys : undefined;
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    if (error.code === 'ERR' && database > 0 && !isDisabled(error.message)) return undefined;
    if (error.code !== 'NOPERM' && !isDisabled(error.message)) throw error;
    // DBSIZE is forbidden or disabled, so fall back to the counts that the slaves last reported.
    const { slaves } = await cluster.status(call);
    const counts = slaves.flatMap(({ ownElsewhere = [] }) => ownElsewhere);
    return counts.reduce((sum, one) => sum + (one.database === database ? one.keys : 0), 0);
  }
}

/** How many keys there are, for a progress bar; undefined if it is not known. */
export async function totalOf({ cluster, call }: Asking): Promise<number | undefined> {
  try {
    const { slaves } = await cluster.status(call);
    return slaves.reduce((sum, { own }) => sum + own.keys, 0);
  } catch (error) {
    if (error instanceof RefusedError) return undefined;
    throw error;
  }
}
