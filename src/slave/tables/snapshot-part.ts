/** Reads a table in parts, in store order and merged with the memtables, for snapshots and scans. */
import type { Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import {
  bytesOfRecords,
  keyAbove,
  type RangeLimit,
  type StoredRecord,
} from '../../common/store/ordered-store.ts';
import type { Memtables, RowView } from './memtables.ts';
import { decodeRecord, keyOfRecord, type StoredValue } from './record.ts';
import { dataSpan, placeInTable, type Span } from '../log/store-layout.ts';
import { completeRange, type Table } from './tables.ts';
import type { TableStore } from '../../storage/table-store.ts';

/** The limits on one part of a snapshot. */
export interface PartLimit extends RangeLimit {
  /** Restricts the read to this key range, such as one database. The default is the whole table. */
  readonly within?: Span;
}

export interface SnapshotPart {
  readonly records: readonly { readonly key: Key; readonly stored: StoredValue }[];
  /** The store key after which the next part begins, or undefined if this is the last part. */
  readonly next: Buffer | undefined;
  /** The key at `next`. It may be deleted. */
  readonly last: Key | undefined;
}

/**
 * Reads committed records in store order, up to about `limit`. Reading begins after the store key `after`, or at the
 * start if that is undefined. `after` remains valid if the partition's table has been replaced since the previous part.
 */
export function snapshotPart(
  store: TableStore,
  table: Table,
  after: Buffer | undefined,
  limit: PartLimit,
): SnapshotPart {
  const span = limit.within ?? dataSpan(table.id);
  const from = after === undefined ? span.from : keyAbove(placeInTable(table.id, after));
  const stored = completeRange(store, table, { from, to: span.to }, limit);
  const isWhole = stored.length < limit.records && bytesOfRecords(stored) < limit.bytes;
  const end = isWhole ? undefined : stored.at(-1)?.key;
  const inMemtables = table.memtables.within({ from, to: end === undefined ? span.to : keyAbove(end) });
  return partOf(merged(stored, inMemtables), limit, end);
}

/**
 * Collects records up to `limit`. Deleted keys count too, since skipping them also takes time. `end` is the last store
 * key read, if the store may have more.
 */
function partOf(found: Iterable<KeyedValue>, limit: RangeLimit, end: Buffer | undefined): SnapshotPart {
  const records: SnapshotPart['records'][number][] = [];
  let count = 0;
  let bytes = 0;
  for (const { key, stored: value, place } of found) {
    noteProgress();
    if (value !== undefined) records.push({ key, stored: value });
    count += 1;
    bytes += key.length + (value?.value.length ?? 0);
    if (count >= limit.records || bytes > limit.bytes || place === end)
      return { records, next: typeof place === 'string' ? Buffer.from(place, 'latin1') : place, last: key };
  }
  return { records, next: undefined, last: undefined };
}

interface KeyedValue {
  readonly key: Key;
  /** Undefined if the key is deleted. */
  readonly stored: StoredValue | undefined;
  /** The key's position in the store: its record's own key, or in latin1 if only the memtables have it. */
  readonly place: Buffer | string;
}

/** Merges stored records and memtable rows in store order. If both have a key, the memtables win. */
function* merged(
  records: readonly StoredRecord[],
  inMemtables: ReturnType<Memtables['within']>,
): Iterable<KeyedValue> {
  let held = inMemtables.next().value;
  for (const record of records) {
    const text = held === undefined ? '' : record.key.toString('latin1');
    for (; held !== undefined && held[0] < text; held = inMemtables.next().value)
      yield heldAt(held[0], held[1]);
    if (held?.[0] !== text) yield foundIn(record);
    else {
      yield heldAt(record.key, held[1]);
      held = inMemtables.next().value;
    }
  }
  for (; held !== undefined; held = inMemtables.next().value) yield heldAt(held[0], held[1]);
}

const heldAt = (place: KeyedValue['place'], { key, stored }: RowView): KeyedValue => ({ key, stored, place });

function foundIn(record: StoredRecord): KeyedValue {
  const stored = decodeRecord(record.key, record.value);
  return { key: keyOfRecord(record), stored, place: record.key };
}
