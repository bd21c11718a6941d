/**
 * Builds a page of a backup. A partition's first page includes the search catalog, if any, so that index definitions
 * and documents are from the same instant (protocol, Q3).
 */
import { type Key, keyBytes, keyIn, LOW_DATABASES } from '../../../common/ids.ts';
import { Failure, isList, type Reply, Simple } from '../../../common/reply.ts';
import { keyAbove, type RangeLimit, type StoredRecord } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { typeOfRecord } from '../../../redis/datatypes/table.ts';
import type { ScanPosition } from '../../../redis/keyspace/cursor-table.ts';
import { isGone } from '../../../redis/keyspace/field-times.ts';
import { partOfEntry } from '../../../redis/keyspace/pages/whole-collection.ts';
import { isPagedString } from '../../../redis/keyspace/strings/pieces.ts';
import type { Time } from '../../../redis/keyspace/time.ts';
import type { StoreSnapshot } from '../../../storage/table-store.ts';
import {
  databaseSpan,
  dataKey,
  partitionOfTable,
  slotSpan,
  type Span,
  type TableId,
} from '../../log/store-layout.ts';
import { bytesReadFor } from '../../tables/pinned-memtables.ts';
import { decodeRecord, keyOfRecord, type StoredValue } from '../../tables/record.ts';
import type { SnapshotCheck } from '../../tables/snapshot-check.ts';
import { PAGE_BYTES, storedAt, toldEntry, unreadable } from '../scans/scan.ts';
import type { NextEntries } from './collection-probe.ts';
import type { StoredDatabases } from './stored-databases.ts';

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

export function backupPageOf(part: StoredPart, place: StoredPlace): Reply {
  const isFirst = part.database === 0 && place.slot === 0 && place.after === undefined;
  const catalog = isFirst ? part.databases.catalog() : [];
  const page = storedPageOf(part, place);
  if (catalog.length === 0 || !isList(page)) return page;
  const [next, records, others = []] = page;
  return [next, records, others, catalog];
}

/**
 * Returns `[key to continue after, or nil at the end, [key, value, expires at, …]]`. The last page of database 0 also
 * lists any other non-empty databases. A large collection ends its page, and may continue on the next. The end of the
 * partition is reported only after the whole partition is verified, so empty pages may precede it.
 */
function storedPageOf(part: StoredPart, place: StoredPlace): Reply {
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

/** @throws BrokenStore if the page is missing, since an intact collection has all its pages. */
export function storedPageAt(part: Pick<StoredPart, 'store' | 'id'>, page: Key): StoredValue {
  const stored = storedAt(part, page);
  if (stored === undefined)
    throw new BrokenStore(`a collection of partition ${partitionOfTable(part.id)} lacks a page`);
  return stored;
}
