/**
 * Stores the dedup table entries that have long cached replies. A dedup entry holds the completed writes of one writer
 * (a gateway or client) and their replies, so that retries are recognized.
 *
 * Short entries are part of the table's checkpoint record (its sum), which every checkpoint rewrites. Each long entry
 * has its own record, which a checkpoint writes only if it has changed. Its key and value are:
 *
 *     the key of the sum │ writer          u32 checksum │ dedup entry (`log/dedup-lines.ts`)
 */
import { checksum } from '../../common/util/checksum.ts';
import { allocate } from '../../common/util/large-buffers.ts';
import type { Change, OrderedStore } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import type { Stamp } from '../../common/time.ts';
import { DedupChanges, ID_BYTES, type Lines, type WriterId } from '../log/dedup-lines.ts';
import type { DedupTable } from '../log/dedup-table.ts';
import { type Span, sumKey, type TableId, partitionOfTable } from '../log/store-layout.ts';

/** The version of each long dedup entry that the store has, or gets with the current checkpoint. */
export type StoredDedupEntries = ReadonlyMap<WriterId, string>;

/** The fields of `Table` that this file uses. */
interface DedupEntries {
  readonly id: TableId;
  readonly stamp: Stamp;
  readonly dedupTable: DedupTable;
  longDedupEntries: StoredDedupEntries;
}

const CHECKSUM_BYTES = 4;

const keyOf = (id: TableId, writer: string): Buffer =>
  Buffer.concat([sumKey(id), Buffer.from(writer, 'latin1')]);

export const longDedupEntriesSpan = (id: TableId): Span => ({
  from: keyOf(id, '\x00'),
  to: keyOf(id, '\xff'.repeat(ID_BYTES + 1)),
});

/**
 * A text that changes whenever the dedup entry does. It includes the number of cached replies, because a replica that
 * is receiving a snapshot may gain older replies while `start` and `done` stay the same.
 */
const versionOf = ({ start, done, numbers }: Lines): string => `${start} ${done} ${numbers.length}`;

const versionsOf = (dedupEntries: readonly Lines[]): StoredDedupEntries =>
  new Map(dedupEntries.map((dedupEntry) => [dedupEntry.writer, versionOf(dedupEntry)]));

/** Adds the puts and deletes for changed long dedup entries to a checkpoint's `changes`. */
export function storeLongDedupEntries(table: DedupEntries, changes: Change[]): void {
  const { id, longDedupEntries: before } = table;
  const dedupEntries = table.dedupTable.longDedupEntries;
  table.longDedupEntries = versionsOf(dedupEntries);
  for (const writer of before.keys())
    if (!table.longDedupEntries.has(writer)) changes.push({ kind: 'delete', key: keyOf(id, writer) });
  for (const dedupEntry of dedupEntries)
    if (before.get(dedupEntry.writer) !== versionOf(dedupEntry))
      changes.push({ kind: 'put', key: keyOf(id, dedupEntry.writer), value: recordOf(dedupEntry) });
}

function recordOf(dedupEntry: Lines): Buffer {
  const lines = new DedupChanges([dedupEntry]);
  const record = allocate(CHECKSUM_BYTES + lines.length);
  lines.putInto(record, CHECKSUM_BYTES);
  record.writeUInt32BE(checksum(record.subarray(CHECKSUM_BYTES)), 0);
  return record;
}

/** @throws BrokenStore when the checksum does not match. */
export function checkLongDedupEntry(id: TableId, value: Buffer): void {
  if (value.length < CHECKSUM_BYTES || checksum(value.subarray(CHECKSUM_BYTES)) !== value.readUInt32BE(0))
    throw new BrokenStore(
      `a dedup table entry of partition ${partitionOfTable(id)} does not match its checksum`,
    );
}

/** @throws BrokenStore when a checksum does not match. */
export function recoverLongDedupEntries(store: OrderedStore, table: DedupEntries): void {
  const { from, to } = longDedupEntriesSpan(table.id);
  // An unlimited read is safe, since the reply cache is bounded (`slave/serving/writes/reply-cache-admission.ts`).
  for (const { value } of store.range(from, to, { records: Infinity, bytes: Infinity })) {
    checkLongDedupEntry(table.id, value);
    table.dedupTable.take(value, CHECKSUM_BYTES, value.length, table.stamp);
  }
  table.longDedupEntries = versionsOf(table.dedupTable.longDedupEntries);
}
