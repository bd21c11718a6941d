/**
 * Reads of a whole partition: pages of a scan, and key counts.
 *
 * These functions read only committed data. As for every read, the caller checks before and after that this slave may
 * serve the partition.
 */
import { isPagedString } from '../../../redis/keyspace/strings/pieces.ts';
import { typeOfRecord } from '../../../redis/datatypes/table.ts';
import { isListed, isNameListed } from '../../replication/locks.ts';
import { matcherOf } from '../../../common/glob/glob.ts';
import type { ScanPosition } from '../../../redis/keyspace/cursor-table.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { DatabaseCounts, type Keyspace } from '../../../common/database-counts.ts';
import {
  INDEXES,
  type Key,
  keyBytes,
  keyIn,
  LABELS,
  nameOf,
  type Partition,
  slot as slotAt,
} from '../../../common/ids.ts';
import { fault } from '../../../common/fault.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { RangeLimit } from '../../../common/store/ordered-store.ts';
import type { Instant } from '../../../common/time.ts';
import { selectedCounts } from './mapped-counts.ts';
import { isOwnerNow } from '../guards/authority.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { CLUSTERDOWN } from '../../replication/history.ts';
import { isFenced, type Replica } from '../../replication/replica.ts';
import { type State } from '../../state.ts';
import {
  DATA_KEY_BYTES_MAX,
  databaseSpan,
  dataKey,
  firstIdOf,
  placeInTable,
  slotSpan,
  type Span,
  type TableId,
} from '../../log/store-layout.ts';
import { decodeRecord, type StoredValue } from '../../tables/record.ts';
import {
  checkComplete,
  countKeys,
  databaseMapOf,
  isSlowToCount,
  lookup,
  type Table,
} from '../../tables/tables.ts';
import { snapshotPart } from '../../tables/snapshot-part.ts';
import { VALUE_BYTES_MAX, withSpare } from '../../../common/limits.ts';
import { scaledToMemory } from '../../../common/memory/limits.ts';
import { shiftedRecord, typeOf } from '../../../redis/datatypes/collection.ts';
import { toldInstant } from '../../../redis/datatypes/expiry-time.ts';
import { withoutExpired } from '../../../redis/keyspace/field-times.ts';
import type { Time } from '../../../redis/keyspace/time.ts';
import type { Committed } from '../../../redis/keyspace/entry.ts';
import { type EntryPart, partOfEntry } from '../../../redis/keyspace/pages/whole-collection.ts';
import { checksum } from '../../../common/util/checksum.ts';
import type { StoreSnapshot } from '../../../storage/table-store.ts';
import { indexedPartOf } from '../../search/indexed-keys.ts';
import { scanStartOf } from '../../../common/slot.ts';
import { LabelIndex } from '../../../redis/datatypes/time-series/labels/label-index.ts';

/** The most keys in one page. More would hold up all other clients. */
export const PAGE_KEYS_MAX = 10_000;

export const PAGE_BYTES = 1 << 20;

export const badPlace = new Failure('ERR invalid position in the partition');

export interface Page {
  readonly partition: Partition;
  readonly database: number;
  /** Where the page before ended, in base64. Empty: begin at the start. */
  readonly after: string;
  readonly count: number;
}

export const storedIn = ({ table }: Replica, selected: number): number =>
  databaseMapOf(table).stored(selected);

export const limitOfPage = (count: number): RangeLimit => ({
  records: Math.min(count, PAGE_KEYS_MAX),
  bytes: PAGE_BYTES,
});

/** The store key after which a page begins. `database` is the physical number, after any SWAPDB mapping. */
export function placeOf({ partition, after }: Page, database: number): Buffer | Failure | undefined {
  if (after === '') return undefined;
  const place = Buffer.from(after, 'base64');
  return isInside(place, databaseSpan(firstIdOf(partition), database)) ? place : badPlace;
}

/** Returns `[next place in base64, or "" at the end, [key, value, expires at, …]]`, without expired keys. */
export function pageOf(state: State, page: Page, time: Time): Reply {
  const { partition, database: selected, count } = page;
  const replica = state.replicas[partition];
  if (replica === undefined) return CLUSTERDOWN;
  const database = storedIn(replica, selected);
  const place = placeOf(page, database);
  if (place instanceof Failure) return place;
  // A position is a store key, which contains a table id. Ids differ between replicas, and another replica may serve
  // the next page, so clients always get positions with the partition's first id.
  const told = firstIdOf(partition);
  const within = databaseSpan(replica.table.id, database);
  const limit = { ...limitOfPage(count), within };
  const { tables } = state.host;
  const { records, next } = snapshotPart(tables, replica.table, place, limit);
  const find = (name: Key): StoredValue | undefined => lookup(tables, replica.table, name);
  const items: Reply[] = [];
  const pageTo = (end: Buffer | undefined): Reply => [Buffer.from(end?.toString('base64') ?? ''), items];
  let left = PAGE_BYTES;
  for (const { key: name, stored } of records) {
    if (!isListed(replica, name, stored, time.now)) continue;
    // A collection must reflect a single moment, so it is read whole.
    const whole = partOfEntry(
      stored,
      { from: 0, bytes: WHOLE_BYTES_MAX, valueBytes: withSpare(VALUE_BYTES_MAX) },
      find,
      typeOfRecord,
    );
    if (whole instanceof Failure) return unreadable(name, whole);
    if (whole.next > 0 || isPagedString(whole.entry)) return tooLarge(name);
    addAll(items, [keyBytes(name), ...toldEntry(whole, time)]);
    left -= whole.entry.value.length - stored.value.length;
    if (left <= 0) return pageTo(dataKey(told, name));
  }
  return pageTo(next && placeInTable(told, next));
}

/** The largest collection that is read whole. That takes a third of a second, in which nobody else is served. */
const WHOLE_BYTES_MAX = 32 << 20;

const tooLarge = (name: Key): Failure =>
  fault(
    'LIMIT',
    `${nameOf(name).slice(0, SHOWN_MAX)} is too large for a scan of keys with values: use a backup instead`,
  );

export const unreadable = (name: Key, { text }: Failure): Failure =>
  new Failure(`${text} (${JSON.stringify(nameOf(name).slice(0, SHOWN_MAX))})`);

const SHOWN_MAX = 100;

/**
 * Encodes an entry for a reply. A collection's record is wrapped in a list, which tells it from a string. If the
 * collection continues, the list also has the index of the next element.
 */
export const toldEntry = ({ entry, next }: EntryPart, time: Time): readonly Reply[] => [
  entry.isCollection
    ? [shiftedRecord(withoutExpired(entry.value, time.now), -time.aheadMs), ...(next > 0 ? [next] : [])]
    : entry.value,
  toldInstant(entry.expiresAt, time),
];

export interface KeysPage {
  readonly partition: Partition;
  readonly database: number;
  readonly place: ScanPosition;
  readonly count: number;
  /** A glob pattern. */
  readonly match: string;
  /** If set, only keys of this type are returned. */
  readonly type: string | undefined;
  /** Whether to include expired keys. */
  readonly hasExpired?: boolean | undefined;
}

/**
 * Returns `[key to continue after, or nil at the end, number of keys examined, matching keys]`. FLUSHDB and FLUSHALL
 * list keys with `hasExpired`. If SWAPDB has remapped databases, they also get a checksum of that mapping.
 */
export function keysPageOf(
  state: State,
  { partition, database, place, count, match, type, hasExpired = false }: KeysPage,
  { now }: Pick<Time, 'now'>,
): Reply {
  const replica = state.replicas[partition];
  if (replica === undefined) return CLUSTERDOWN;
  const { records, last } = candidatesOf(state, replica, { database, place, count, match });
  const matches = matcherOf(match);
  const keys: Reply[] = [];
  for (const { key: name, stored } of records) {
    noteProgress();
    const isWanted = type === undefined || typeOf(stored) === type;
    if (isWanted && (hasExpired || isNameListed(replica, name, stored, now)) && matches(nameOf(name)))
      keys.push(keyBytes(name));
  }
  const page = [last === undefined ? undefined : keyBytes(last), records.length, keys];
  const { isSwapped, record } = databaseMapOf(replica.table);
  return hasExpired && isSwapped ? [...page, checksum(record)] : page;
}

/** The records to filter for a page. They come from a search index if it covers the pattern (Q17). */
function candidatesOf(
  state: State,
  replica: Replica,
  { database: selected, place, count, match }: Omit<KeysPage, 'partition' | 'type'>,
): Pick<ReturnType<typeof snapshotPart>, 'records' | 'last'> {
  const database = storedIn(replica, selected);
  const within = databaseSpan(replica.table.id, database);
  const limit = { ...limitOfPage(count), within };
  const from = before(replica.table.id, database, place, state.view?.settings.partitions);
  const indexed =
    selected === 0 && from === undefined
      ? indexedPartOf(state.host.tables, replica.table, match, limit.records)
      : undefined;
  return indexed ?? snapshotPart(state.host.tables, replica.table, from, limit);
}

/** A view of all committed data of a partition, for transactions and scripts. */
export function committedOf(state: State, replica: Replica): Committed {
  const { tables } = state.host;
  const { table } = replica;
  const committed: Committed = {
    databases: () => countStored(state, [replica]).map(([database]) => database),
    countIn: (database) => keysOfDatabase(countStored(state, [replica]), database),
    has: (name) => lookup(tables, table, name) !== undefined,
    cursorTable: state.cursorTable,
    notesWith: (database, wanted) =>
      labelIndexOf(table, committed, state.view?.settings.partitions ?? 1)?.notesWith(database, wanted),
    placeOf: (database, position) =>
      (before(table.id, database, position) ?? databaseSpan(table.id, database).from).toString('latin1'),
    *entriesIn(database, first, after) {
      if (database === INDEXES && (table.search !== undefined || !table.hasCatalog)) {
        checkComplete(table);
        return yield* table.search?.catalog ?? [];
      }
      const within = databaseSpan(table.id, database);
      let from = before(table.id, database, { slot: slotAt(first), after });
      let count = ENTRIES_AT_ONCE.first;
      do {
        const { records, next } = snapshotPart(tables, table, from, {
          records: count,
          bytes: PAGE_BYTES,
          within,
        });
        count = Math.min(4 * count, ENTRIES_AT_ONCE.most);
        for (const { key: name, stored } of records) yield [name, stored];
        from = next;
      } while (from !== undefined);
    },
  };
  return committed;
}

/** The batch size grows, since a SCAN in a script or transaction may want few keys, or all. */
const ENTRIES_AT_ONCE = { first: 16, most: 1_024 };

/** A key's value in a store snapshot, even if it has expired. */
export function storedAt(
  { store, id }: { readonly store: Pick<StoreSnapshot, 'get'>; readonly id: TableId },
  name: Key,
): StoredValue | undefined {
  const storeKey = dataKey(id, name);
  const record = store.get(storeKey);
  return record && decodeRecord(storeKey, record);
}

/** The place in the store after which a page begins. Undefined: the start of the partition's database. */
export function before(
  id: TableId,
  database: number,
  { slot, after }: ScanPosition,
  partitions = 1,
): Buffer | undefined {
  if (after !== undefined) return dataKey(id, keyIn(database, after));
  return scanStartOf(slot, partitions) === 0 ? undefined : slotSpan(id, slot, database).from;
}

const isInside = (place: Buffer, { from, to }: Span): boolean =>
  place.length <= DATA_KEY_BYTES_MAX && place.compare(from) >= 0 && place.compare(to) < 0;

/**
 * The number of a database's keys in the owned partitions. Returns CLUSTERDOWN if this slave cannot serve them all, or
 * may own others without knowing. `since` is when the request arrived.
 */
export function countOwned(state: State, database: number, now: Instant, since = now): number | Failure {
  const { view, host, replicas } = state;
  if (view === undefined) return CLUSTERDOWN;
  const owned: Replica[] = [];
  for (const [index, { members }] of view.configurations.entries()) {
    const replica = replicas[index];
    if (members[0]?.slave !== host.self.slave && !mayBeOurs(replica)) continue;
    if (replica === undefined || !isOwnerNow(replica, now, since)) return CLUSTERDOWN;
    owned.push(replica);
  }
  return keysOfDatabase(countIn(state, owned), database);
}

const keysOfDatabase = (counts: Keyspace, database: number): number =>
  counts.find(([number]) => number === database)?.[1].keys ?? 0;

/**
 * Whether this slave may be the partition's owner. That includes a follower during a failover (it is "fenced"): it may
 * have been promoted without knowing yet, while the previous owner no longer counts the keys.
 */
const mayBeOurs = (replica: Replica | undefined): boolean =>
  replica?.role.kind === 'owner' || (replica?.role.kind === 'follower' && isFenced(replica));

/**
 * The key counts of these replicas by database, for INFO, whether or not this slave may serve them now. The counts of
 * expiring keys are as of the last checkpoint.
 */
export function keysOfReplicas(state: State, replicas: readonly Replica[]): Keyspace {
  const exact = isSlowToCount(state.host.tables, replicas)
    ? undefined
    : unlessBroken(state.host, undefined, () => countIn(state, replicas));
  return exact ?? selectedCounts(replicas, storedCountsOf);
}

/** The replicas' key counts as of their last checkpoints. */
function storedCountsOf(replicas: readonly Replica[]): Keyspace {
  const elsewhere = new DatabaseCounts();
  const all = { keys: 0, expiring: 0 };
  for (const { table } of replicas) {
    elsewhere.add(table.elsewhere);
    all.keys += table.count;
    all.expiring += table.expiring;
  }
  return elsewhere.in(all);
}

/** The databases in which a partition has keys, including expired keys. Each item is `[database, key count]`. */
export function databasesIn(state: State, partition: Partition): Reply {
  const counts = countIn(state, [state.replicas[partition]]);
  return counts.map(([database, { keys }]) => [database, keys]);
}

export const countIn = (state: State, replicas: readonly (Replica | undefined)[]): Keyspace =>
  selectedCounts(replicas, (some) => countStored(state, some));

function countStored({ host }: State, replicas: readonly (Replica | undefined)[]): Keyspace {
  const elsewhere = new DatabaseCounts();
  let keys = 0;
  let expiring = 0;
  for (const replica of replicas) {
    if (replica === undefined) continue;
    checkComplete(replica.table);
    keys += countKeys(host.tables, replica.table, elsewhere);
    expiring += replica.table.expiring;
  }
  return elsewhere.in({ keys, expiring });
}

/**
 * The memory of the label indexes, of which each partition gets an equal share. A partition that needs more has none,
 * and each query reads all its notes.
 */
const LABEL_BYTES_MAX = 64 << 20;

/**
 * A table's label index, or undefined if it would be too large. The first query by labels builds it from the notes, and
 * `tables.ts` then passes it every committed write of a note (protocol, X10).
 *
 * @throws BrokenStore
 */
function labelIndexOf(
  table: Table,
  committed: Pick<Committed, 'entriesIn'>,
  partitions: number,
): LabelIndex | undefined {
  checkComplete(table);
  table.labels ??= builtLabelIndex(committed, scaledToMemory(LABEL_BYTES_MAX) / partitions);
  return table.labels.isDropped ? undefined : table.labels;
}

function builtLabelIndex(committed: Pick<Committed, 'entriesIn'>, bytesMax: number): LabelIndex {
  const index = new LabelIndex(bytesMax);
  for (const [key, { value }] of committed.entriesIn(LABELS, 0)) {
    index.note(key, value);
    if (index.isDropped) break;
  }
  return index;
}
