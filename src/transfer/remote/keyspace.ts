/**
 * Which databases of one Redis have keys, and how many.
 *
 * Hosted services omit sections of INFO. So if INFO does not list database 0, that is verified with DBSIZE. If INFO's
 * list is empty or wrong, each database is counted with SELECT and DBSIZE.
 */
import { DATABASES_MAX } from '../../common/ids.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { moveError } from '../move-error.ts';
import type { RemoteServer } from './server.ts';

/**
 * The number of databases counted in one pipeline. It exceeds Redis' default of 16, so one pipeline usually finds the
 * last database.
 */
export const COUNTED_TOGETHER = 17;

export interface KeyCount {
  readonly keys: number;
  /** The number of keys that can expire. Undefined if the server does not say. */
  readonly expiring: number | undefined;
}

/** Key counts by database. Empty databases are left out. */
export type Keyspace = ReadonlyMap<number, KeyCount>;

type Counted = Pick<RemoteServer, 'name' | 'ask' | 'info'>;

export const keysInAll = (keyspace: Keyspace): number =>
  [...keyspace.values()].reduce((sum, { keys }) => sum + keys, 0);

/**
 * The connection must be in database 0, and is left there.
 * @throws RefusedError if the server does not reveal its key counts.
 */
export async function keyspaceOf(server: Counted): Promise<Keyspace> {
  const listed = listedIn(await server.info('keyspace'));
  if (listed.has(0)) return listed;
  const size = await server.ask(['DBSIZE']);
  if (listed.size > 0 && (size === 0 || size instanceof Failure)) return listed;
  const counts = new Map([[0, countIn(size, server)]]);
  let isAll = false;
  for (let from = 1; from < DATABASES_MAX && !isAll; from += COUNTED_TOGETHER) {
    const some = await countsFrom(from, server);
    for (const [index, count] of some.entries()) counts.set(from + index, count);
    isAll = some.length < COUNTED_TOGETHER;
  }
  return new Map([...counts, ...listed].filter(([, { keys }]) => keys > 0));
}

/** Adds up the key counts of a Redis Cluster's masters. */
export function sumOfKeyspaces(keyspaces: readonly Keyspace[]): Keyspace {
  const sums = new Map<number, KeyCount>();
  for (const [database, { keys, expiring }] of keyspaces.flatMap((keyspace) => [...keyspace])) {
    const before = sums.get(database) ?? { keys: 0, expiring: 0 };
    const isKnown = expiring !== undefined && before.expiring !== undefined;
    sums.set(database, {
      keys: before.keys + keys,
      expiring: isKnown ? before.expiring + expiring : undefined,
    });
  }
  return sums;
}

function listedIn(info: ReadonlyMap<string, string>): Keyspace {
  const counts = new Map<number, KeyCount>();
  for (const [name, text] of info) {
    const figure = (field: string): number => Number(new RegExp(`\\b${field}=(\\d+)`).exec(text)?.[1] ?? 0);
    const timed = figure('expires') + figure('subexpiry') + figure('keys_with_volatile_items');
    const expiring = text.includes('expires=') ? timed : undefined;
    if (/^db\d+$/.test(name) && figure('keys') > 0)
      counts.set(Number(name.slice('db'.length)), { keys: figure('keys'), expiring });
  }
  return counts;
}

/**
 * Counts a group of databases, up to the first that does not exist. Everything is sent at once, so no other command
 * runs in the wrong database.
 */
async function countsFrom(first: number, server: Counted): Promise<readonly KeyCount[]> {
  const asked = Array.from({ length: COUNTED_TOGETHER }, (_, index) =>
    Promise.all([server.ask(['SELECT', `${first + index}`]), server.ask(['DBSIZE'])]),
  );
  const [replies] = await Promise.all([Promise.all(asked), server.ask(['SELECT', '0'])]);
  const counts: KeyCount[] = [];
  for (const [selected, size] of replies) {
    if (selected instanceof Failure && selected.text.startsWith('ERR')) break;
    counts.push(countIn(selected instanceof Failure ? selected : size, server));
  }
  return counts;
}

function countIn(reply: Reply, { name }: Counted): KeyCount {
  if (typeof reply === 'number') return { keys: reply, expiring: undefined };
  const why = reply instanceof Failure ? reply.text : 'its answer is not a number';
  throw moveError(`${name} does not tell which databases have keys, by INFO or by SELECT and DBSIZE: ${why}`);
}
