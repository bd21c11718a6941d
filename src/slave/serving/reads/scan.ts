/**
 * Reads of a whole partition: pages of a scan, and key counts.
 *
 * These functions read only committed data. As for every read, the caller checks before and after that this slave may
 * serve the partition.
 */
import { isPagedString } from '../../../redis/keyspace/strings/pieces.ts';
import { typeOfRecord } from '../../../redis/datatypes/table.ts';
import { isListed, isNameListed } from '../../replication/locks.ts';
import type { NextEntries } from '../backup/collection-probe.ts';
import type { StoredDatabases } from '../backup/stored-databases.ts';
import { matcherOf } from '../../../common/glob/glob.ts';
import type { ScanPosition } from '../../../redis/keyspace/cursor-table.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { DatabaseCounts, type Keyspace } from '../../../common/database-counts.ts';
import {
  LOW_DATABASES,
  type Key,
  keyBytes,
  keyIn,
  nameOf,
  type Partition,
  slot as slotAt,
  INDEXES,
} from '../../../common/ids.ts';
import { fault } from '../../../common/fault.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, type Reply, Simple } from '../../../common/reply.ts';
import { keyAbove, type RangeLimit, type StoredRecord } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import type { Instant } from '../../../common/time.ts';
import { labelIndexOf } from './labelled-series.ts';
import { selectedCounts } from './mapped-counts.ts';
import { isOwnerNow } from '../requests/authority.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { CLUSTERDOWN } from '../../replication/history.ts';
import { isFenced, type Replica } from '../../replication/replica.ts';
import { type State } from '../../state.ts';
import {
  DATA_KEY_BYTES_MAX,
  databaseSpan,
  dataKey,
  firstIdOf,
  partitionOfTable,
  placeInTable,
  slotSpan,
  type Span,
  type TableId,
} from '../../log/store-layout.ts';
import { decodeRecord, keyOfRecord, type StoredValue } from '../../tables/record.ts';
import { checkComplete, countKeys, databaseMapOf, isSlowToCount, lookup } from '../../tables/tables.ts';
import { bytesReadFor } from '../../tables/pinned-memtables.ts';
import { snapshotPart } from '../../tables/snapshot-part.ts';
import { VALUE_BYTES_MAX, withSpare } from '../../../common/limits.ts';
import { shiftedRecord, typeOf } from '../../../redis/datatypes/collection.ts';
import { toldInstant } from '../../../redis/datatypes/expiry-time.ts';
import { isGone, withoutExpired } from '../../../redis/keyspace/field-times.ts';
import type { Time } from '../../../redis/keyspace/time.ts';
import type { Committed } from '../../../redis/keyspace/entry.ts';
import { type EntryPart, partOfEntry } from '../../../redis/keyspace/pages/whole-collection.ts';
import type { SnapshotCheck } from '../../tables/snapshot-check.ts';
import { checksum } from '../../../common/util/checksum.ts';
import type { StoreSnapshot } from '../../../storage/table-store.ts';
import { indexedPartOf } from '../../search/indexed-keys.ts';
import { scanStartOf } from '../../../common/slot.ts';

/** The most keys in one page. More would hold up all other clients. */
export const PAGE_KEYS_MAX = 10_000;

const PAGE_BYTES = 1 << 20;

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

const unreadable = (name: Key, { text }: Failure): Failure =>
  new Failure(`${text} (${JSON.stringify(nameOf(name).slice(0, SHOWN_MAX))})`);

const SHOWN_MAX = 100;

/**
 * Encodes an entry for a reply. A collection's record is wrapped in a list, which tells it from a string. If the
 * collection continues, the list also has the index of the next element.
 */
const toldEntry = ({ entry, next }: EntryPart, time: Time): readonly Reply[] => [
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

/** One database of a partition in a store snapshot, as a backup reads it. */
export interface StoredPart {
  readonly store: Pick<StoreSnapshot, 'get' | 'range'>;
  readonly id: TableId;
  /** The database number as clients select it. */
  readonly database: number;
  readonly databases: StoredDatabases;
  /** The snapshot's time. Keys that have expired by then are left out. */
  readonly time: Time;
  /** Verifies that the snapshot is complete. Undefined when salvaging a damaged store. */
  readonly check: SnapshotCheck | undefined;
  /**
   * Shortens a range read to the records in the OS page cache (`cold-ranges.ts`). Returns undefined if none is cached
   * yet, and the reader must wait.
   */
  readonly limitFor?: (span: Span, limit: RangeLimit) => RangeLimit | undefined;
  /** Whether pages of these collections are still on their way from the disk. */
  readonly isAwaited?: (next: NextEntries) => boolean;
}

/** The reply if the page is not ready yet, and the reader should retry. */
export const WAIT = new Simple('WAIT');

/** The reply if this snapshot cannot serve the read, and the reader must open a new one. */
export const GONE = new Simple('GONE');

/** The cost factor for the bytes of a large collection, whose elements are assembled one by one. */
const PAGED_TIMES = 4;

const STORED_PAGE = { records: 2_048, bytes: PAGE_BYTES };

export interface StoredPlace extends ScanPosition {
  /** If above 0, the page begins within the key `after`, at this element. */
  readonly element: number;
}

/**
 * Returns `[key to continue after, or nil at the end, [key, value, expires at, …]]`. The last page of database 0 also
 * lists any other non-empty databases. A large collection ends its page, and may continue on the next. The end of the
 * partition is reported only after the whole partition is verified, so empty pages may precede it.
 */
export function storedPageOf(part: StoredPart, place: StoredPlace): Reply {
  const { store, id } = part;
  const database = part.databases.map.stored(part.database);
  const from = startOf(id, database, place);
  if (part.check?.hasGivenUp(from) === true) return GONE;
  const { to } = databaseSpan(id, database);
  const limit = limitOf(part, { from, to });
  if (limit === undefined) return WAIT;
  beginCheck(part, from);
  const found = store.range(from, to, limit);
  const isLarge = bytesReadFor(found) > PAGE_BYTES;
  // The last record may itself be large, so it is left for the next page.
  const records = isLarge && found.length > 1 ? found.slice(0, -1) : found;
  const isWhole = !isLarge && found.length < limit.records;
  return isAwaited(part, records, place) ? WAIT : pageWith(part, { records, isWhole }, place);
}

/** Builds a page from `records`. `isWhole` means that they reach the end of the database. */
function pageWith(
  part: StoredPart,
  { records, isWhole }: { readonly records: readonly StoredRecord[]; readonly isWhole: boolean },
  place: StoredPlace,
): Reply {
  const told = toldStored(part, records, place.element);
  if (told instanceof Failure) return told;
  const { items, end } = told;
  const next = end ?? (isWhole ? undefined : records.at(-1));
  if (next !== undefined) return [keyBytes(keyOfRecord(next)), items];
  const last = records.at(-1);
  return lastPageOf(part, items, last === undefined ? place.after : keyOfRecord(last));
}

function isAwaited(part: StoredPart, records: readonly StoredRecord[], { element }: StoredPlace): boolean {
  const entries = liveEntriesOf(records, part.time);
  return part.isAwaited?.({ entries, element, bytes: PAGE_BYTES / PAGED_TIMES }) === true;
}

function* liveEntriesOf(records: readonly StoredRecord[], { now }: Time): Iterable<StoredValue> {
  for (const { key, value } of records) {
    const stored = decodeRecord(key, value);
    if (!isGone(stored, now)) yield stored;
  }
}

const limitOf = ({ limitFor }: StoredPart, span: Span): RangeLimit | undefined =>
  limitFor === undefined ? STORED_PAGE : limitFor(span, STORED_PAGE);

function beginCheck({ check, databases, database }: StoredPart, from: Buffer): void {
  if (databases.map.isSwapped || database >= LOW_DATABASES) check?.leaveReader();
  check?.beginAt(from);
}

/** The last page of a database, whose last key is `last`. */
function lastPageOf(part: StoredPart, items: readonly Reply[], last: Key | undefined): Reply {
  const others = part.databases.above(part.database);
  if (others.length > 0) return part.database === 0 ? [undefined, items, others] : [undefined, items];
  if (part.check?.finish() !== false) return [undefined, items];
  return last === undefined ? WAIT : [keyBytes(last), items];
}

function startOf(id: TableId, database: number, { slot, after, element }: StoredPlace): Buffer {
  if (after === undefined) return slotSpan(id, slot, database).from;
  const place = dataKey(id, keyIn(database, after));
  return element > 0 ? place : keyAbove(place);
}

/** Encodes records for a page, starting at `element` of the first. `end` is the record that filled the page, if any. */
function toldStored(
  part: StoredPart,
  records: readonly StoredRecord[],
  element: number,
): { readonly items: readonly Reply[]; readonly end?: StoredRecord } | Failure {
  const items: Reply[] = [];
  let from = element;
  let left = PAGE_BYTES;
  for (const record of records) {
    const stored = decodeRecord(record.key, record.value);
    part.check?.take(record);
    if (isGone(stored, part.time.now)) continue;
    const some = partOfEntry(
      stored,
      { from, bytes: left / PAGED_TIMES },
      (page) => storedPageAt(part, page),
      typeOfRecord,
    );
    if (some instanceof Failure) return unreadable(keyOfRecord(record), some);
    addAll(items, [keyBytes(keyOfRecord(record)), ...toldEntry(some, part.time)]);
    from = 0;
    left -= PAGED_TIMES * (some.entry.value.length - stored.value.length);
    // End the reply after a long string that is stored in pieces. It may be sparse, so that a few pieces expand to 512
    // MiB in the client.
    if (some.next > 0 || left <= 0 || isPagedString(some.entry)) return { items, end: record };
  }
  return { items };
}

/** A key's value in a store snapshot, even if it has expired. */
export function storedAt(
  { store, id }: Pick<StoredPart, 'store' | 'id'>,
  name: Key,
): StoredValue | undefined {
  const storeKey = dataKey(id, name);
  const record = store.get(storeKey);
  return record && decodeRecord(storeKey, record);
}

/** @throws BrokenStore if the page is missing, since an intact collection has all its pages. */
export function storedPageAt(part: Pick<StoredPart, 'store' | 'id'>, page: Key): StoredValue {
  const stored = storedAt(part, page);
  if (stored === undefined)
    throw new BrokenStore(`a collection of partition ${partitionOfTable(part.id)} lacks a page`);
  return stored;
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
