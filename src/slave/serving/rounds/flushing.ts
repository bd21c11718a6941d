/**
 * An owner's part in the flushes and swaps of a round (protocol, W10 and W11). It deletes a few keys one by one. For
 * more, the partition gets a new table if no key is left, and otherwise the flushed databases are discarded.
 */
import { fault } from '../../../common/fault.ts';
import { databaseOf, isHidden, type Key } from '../../../common/ids.ts';
import { WRITTEN_BYTES_MAX } from '../../../common/limits.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import type { RangeLimit } from '../../../common/store/ordered-store.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import { DATABASE_MAP_KEY, DatabaseMap, UNSWAPPED } from '../../../redis/keyspace/database-map.ts';
import { DATABASES_PRESET } from '../../../redis/keyspace/database.ts';
import type { AllKeys, Effect } from '../../../redis/keyspace/entry.ts';
import { NEVER } from '../../../redis/keyspace/time.ts';
import { type DatabaseChanges, isFlushed } from '../../../redis/rounds/databases.ts';
import { catalogOf, outlastsFlushOfRing } from '../../../redis/search/catalog.ts';
import { exceedsPages } from '../../persistence/page-budget.ts';
import type { Doing } from './doing.ts';

/** The partition as the round's other effects find it. */
export interface Flushing {
  /** Whether the partition gets a new table. */
  readonly isReplaced: boolean;
  readonly map: DatabaseMap;
  readonly effects: readonly Effect[];
}

type Keys = Pick<AllKeys, 'committed' | 'changed'>;

/** What is deleted key by key in the whole ring, and in one partition in any case. */
const FEW = { records: 10_000, bytes: 32 << 20 };
const FEW_RECORDS_MIN = 32;

/** What is deleted key by key if no database is spare. Keys of the greatest length still fit into a seal. */
const MANY = { records: 100_000, bytes: WRITTEN_BYTES_MAX };

const NO_SPARE = new CommandError(
  fault('LIMIT', 'a flush of so many keys beside other databases needs a spare one: lower --databases'),
);

export function flushingOf(doing: Doing, changes: DatabaseChanges): Flushing {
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

function emptiedOf({ base, hold, state }: Doing, keys: Keys, changes: DatabaseChanges): Flushing {
  const { databaseMap: map } = base;
  const used = usedIn(keys);
  const live = [...used].filter((stored) => !map.isDiscarded(stored));
  const flushed = live.filter((stored) => isFlushed(changes, map.selected(stored)));
  const few = affordable(state, deletionsIn(keys, flushed, fewIn(state)));
  // A new table would lack the pages that the round has stored ahead. It needs no map, which makes reads faster again.
  const mayReplace = flushed.length === live.length && hold.seal === undefined;
  if (mayReplace && (few === undefined || (map.isSwapped && changes.dropsIndexes)))
    return { isReplaced: true, map: UNSWAPPED, effects: [] };
  if (few !== undefined) return { isReplaced: false, map, effects: few };
  const selectable = base.databases ?? DATABASES_PRESET;
  const discarding = flushed.reduce<DatabaseMap | undefined>(
    (last, stored) => last?.discarding(stored, selectable, used),
    map,
  );
  const effects = discarding === undefined ? deletionsIn(keys, flushed, MANY) : [];
  if (effects === undefined) throw NO_SPARE;
  return { isReplaced: false, map: discarding ?? map, effects };
}

/** A flush is the cure for a full disk, so it must not need a page for each key there. */
const affordable = ({ host }: Doing['state'], deletions?: readonly Effect[]): readonly Effect[] | undefined =>
  deletions !== undefined && exceedsPages(host, deletions.length, false) ? undefined : deletions;

function fewIn({ view, host }: Doing['state']): RangeLimit {
  const partitions = view?.settings.partitions ?? 1;
  return {
    records: Math.max(FEW_RECORDS_MIN, FEW.records / partitions),
    bytes: Math.min(host.limits.entryBytes, FEW.bytes / partitions),
  };
}

/** The stored databases that may have keys. */
function usedIn({ committed, changed }: Keys): ReadonlySet<number> {
  const used = new Set(committed.databases());
  for (const [key] of changed) if (!isHidden(key)) used.add(databaseOf(key));
  return used;
}

/** Undefined if the databases have more than `limit`. */
function deletionsIn(
  { committed, changed }: Keys,
  databases: readonly number[],
  limit: RangeLimit,
): readonly Effect[] | undefined {
  if (databases.reduce((sum, one) => sum + committed.countIn(one), 0) > limit.records) return undefined;
  const keys: Key[] = [];
  let bytes = 0;
  for (const [key, entry] of changed)
    if (entry !== undefined && databases.includes(databaseOf(key))) keys.push(key);
  for (const database of databases)
    for (const [key, { value }] of committed.entriesIn(database, 0)) {
      noteWork();
      if ((bytes += key.length + value.length) > limit.bytes) return undefined;
      if (!changed.has(key)) keys.push(key);
    }
  return keys.map(deletion);
}

const deletion = (key: Key): Effect => ({ kind: 'delete', key });

const writeOf = ({ isSwapped, record }: DatabaseMap): Effect =>
  isSwapped
    ? { kind: 'put', key: DATABASE_MAP_KEY, value: record, isCollection: false, expiresAt: NEVER }
    : deletion(DATABASE_MAP_KEY);
