/** An owner's part in the flushes and swaps of a round (protocol, W10 and W11; `redis/keyspace/flush-plan.ts`). */
import { fault } from '../../../common/fault.ts';
import { databaseOf, type Key } from '../../../common/ids.ts';
import { WRITTEN_BYTES_MAX } from '../../../common/limits.ts';
import type { RangeLimit } from '../../../common/store/ordered-store.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import { DATABASE_MAP_KEY, DatabaseMap, UNSWAPPED } from '../../../redis/keyspace/database-map.ts';
import type { Effect } from '../../../redis/keyspace/entry.ts';
import { flushPlanOf, liveDatabases, type PartitionKeys } from '../../../redis/keyspace/flush-plan.ts';
import { NEVER } from '../../../redis/keyspace/time.ts';
import { type DatabaseChanges, isFlushed } from '../../../redis/rounds/databases.ts';
import { catalogOf, outlastsFlushOfRing } from '../../../redis/search/catalog.ts';
import { exceedsPages } from '../../persistence/page-budget.ts';
import type { Doing } from './doing.ts';

/** The partition as the round's other effects find it. */
export interface FlushedPartition {
  /** Whether the partition gets a new table. */
  readonly isReplaced: boolean;
  readonly map: DatabaseMap;
  readonly effects: readonly Effect[];
}

/** What is deleted key by key in the whole ring, and in one partition in any case. */
const FEW = { records: 10_000, bytes: 32 << 20 };
const FEW_RECORDS_MIN = 32;

/** What is deleted key by key if no database is spare. Keys of the greatest length still fit into a seal. */
const MANY = { records: 100_000, bytes: WRITTEN_BYTES_MAX };

const NO_SPARE = new CommandError(
  fault('LIMIT', 'a flush of so many keys beside other databases needs a spare one: lower --databases'),
);

export function flushingOf(doing: Doing, changes: DatabaseChanges): FlushedPartition {
  const { databaseMap: before } = doing.base;
  const keys = doing.base.partitionKeys();
  const emptied = emptiedOf(doing, keys, changes);
  const map = emptied.map.after(new DatabaseMap(changes.swaps));
  const catalog = changes.dropsIndexes ? catalogOf(keys).map(([key]) => key) : [];
  const effects = [...emptied.effects, ...catalog.filter((key) => !outlastsFlushOfRing(key)).map(deletion)];
  if (emptied.isReplaced) return { ...emptied, effects };
  return {
    isReplaced: false,
    map,
    effects: map.record.equals(before.record) ? effects : [...effects, writeOf(map)],
  };
}

function emptiedOf(
  { base, hold, state }: Doing,
  keys: PartitionKeys,
  changes: DatabaseChanges,
): FlushedPartition {
  const { databaseMap: map, databases: selectable } = base;
  const live = liveDatabases(keys, map);
  const databases = live.filter((stored) => isFlushed(changes, map.selected(stored)));
  const count = databases.reduce((sum, one) => sum + keys.committed.countIn(one), 0);
  const added = [...keys.changed].filter(
    ([key, entry]) => entry && databases.includes(databaseOf(key)),
  ).length;
  const unlessOver = (limit: RangeLimit): RangeLimit | undefined =>
    count > limit.records ? undefined : limit;
  // A new table would lack the pages that the round has stored ahead. It needs no map, which makes reads faster again.
  const mayReplaceTable = databases.length === live.length && hold.seal === undefined;
  const prefersTable = mayReplaceTable && map.isSwapped && changes.dropsIndexes;
  // A flush is the cure for a full disk, so it must not need a page for each key there.
  const lacksPages = exceedsPages(state.host, count + added, false);
  const beforeTable = prefersTable || lacksPages ? undefined : unlessOver(fewIn(state));
  const plan = flushPlanOf(
    { keys, databases, map, selectable },
    { beforeTable, mayReplaceTable, withoutSpare: unlessOver(MANY) },
  );
  if (plan === undefined) throw NO_SPARE;
  if (plan.kind === 'delete') return { isReplaced: false, map, effects: plan.keys.map(deletion) };
  return {
    isReplaced: plan.kind === 'replace',
    map: plan.kind === 'replace' ? UNSWAPPED : plan.map,
    effects: [],
  };
}

function fewIn({ view, host }: Doing['state']): RangeLimit {
  const partitions = view?.settings.partitions ?? 1;
  return {
    records: Math.max(FEW_RECORDS_MIN, FEW.records / partitions),
    bytes: Math.min(host.limits.entryBytes, FEW.bytes / partitions),
  };
}

const deletion = (key: Key): Effect => ({ kind: 'delete', key });

const writeOf = ({ isSwapped, record }: DatabaseMap): Effect =>
  isSwapped
    ? { kind: 'put', key: DATABASE_MAP_KEY, value: record, isCollection: false, expiresAt: NEVER }
    : deletion(DATABASE_MAP_KEY);
