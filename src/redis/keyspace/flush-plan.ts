/**
 * Chooses how an owner empties databases of a partition in one atomic step: for a lone flush, one in a transaction or
 * script, and one in a round. The first way that is possible wins:
 *
 *    1. delete each key, up to `beforeTable`
 *    2. give the partition a new table, if no other database has keys
 *    3. delete each key, up to `beforeDiscard`
 *    4. discard the databases, if enough are spare (`database-map.ts`); this slows the reads of database 0 for good
 *    5. delete each key, up to `withoutSpare`
 *
 * All database numbers here are the stored ones.
 */
import { databaseOf, isHidden, type Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { RangeLimit } from '../../common/store/ordered-store.ts';
import type { DatabaseMap } from './database-map.ts';
import { DATABASES_PRESET } from './database.ts';
import type { AllKeys, Entry } from './entry.ts';

export type PartitionKeys = Pick<AllKeys, 'committed' | 'changed'>;

export interface FlushTarget {
  readonly keys: PartitionKeys;
  readonly databases: readonly number[];
  readonly map: DatabaseMap;
  /** How many databases clients may select. */
  readonly selectable: number | undefined;
}

/** A way without a limit is skipped. */
export interface FlushLimits {
  readonly beforeTable?: RangeLimit | undefined;
  readonly mayReplaceTable?: boolean;
  readonly beforeDiscard?: RangeLimit;
  readonly withoutSpare?: RangeLimit | undefined;
}

export type FlushPlan =
  | { readonly kind: 'delete'; readonly keys: readonly Key[] }
  | { readonly kind: 'replace' }
  | { readonly kind: 'discard'; readonly map: DatabaseMap };

/** Undefined if no way is possible. Counting keys may read the disk, so a few keys are found without it. */
export const flushPlanOf = (target: FlushTarget, limits: FlushLimits): FlushPlan | undefined =>
  deletionWithin(target, limits.beforeTable) ??
  (limits.mayReplaceTable === true && leavesNoKey(target) ? { kind: 'replace' } : undefined) ??
  deletionWithin(target, limits.beforeDiscard) ??
  discardOf(target) ??
  deletionWithin(target, limits.withoutSpare);

function deletionWithin(target: FlushTarget, limit: RangeLimit | undefined): FlushPlan | undefined {
  if (limit === undefined) return undefined;
  const keys: Key[] = [];
  let bytes = 0;
  for (const [key, { value }] of flushedEntries(target)) {
    noteProgress();
    bytes += key.length + value.length;
    if (keys.push(key) > limit.records || bytes > limit.bytes) return undefined;
  }
  return { kind: 'delete', keys };
}

function discardOf({
  keys,
  databases,
  map,
  selectable = DATABASES_PRESET,
}: FlushTarget): FlushPlan | undefined {
  const used = usedDatabases(keys);
  const next = databases.reduce<DatabaseMap | undefined>(
    (last, one) => last?.discarding(one, selectable, used),
    map,
  );
  return next && { kind: 'discard', map: next };
}

export const leavesNoKey = ({ keys, databases, map }: Omit<FlushTarget, 'selectable'>): boolean => {
  const flushed = new Set(databases);
  return liveDatabases(keys, map).every((one) => flushed.has(one));
};

/** The databases that may have keys, except for discarded ones. */
export const liveDatabases = (keys: PartitionKeys, map: DatabaseMap): readonly number[] =>
  [...usedDatabases(keys)].filter((one) => !map.isDiscarded(one));

function usedDatabases({ committed, changed }: PartitionKeys): ReadonlySet<number> {
  const used = new Set(committed.databases());
  for (const [key] of changed) if (!isHidden(key)) used.add(databaseOf(key));
  return used;
}

/** The entries of the databases, including expired ones. */
export function* flushedEntries({
  keys: { committed, changed },
  databases,
}: FlushTarget): Iterable<readonly [Key, Entry]> {
  const flushed = new Set(databases);
  for (const [key, entry] of changed)
    if (entry !== undefined && flushed.has(databaseOf(key))) yield [key, entry];
  for (const database of databases)
    for (const [key, entry] of committed.entriesIn(database, 0)) if (!changed.has(key)) yield [key, entry];
}
