/** Helpers shared by all stores: validation of changes and range bounds, and size limits for range reads. */
import { invariant } from '../common/invariant.ts';
import { noteProgress } from '../common/progress.ts';
import {
  type Change,
  type RangeLimit,
  STORE_KEY_BYTES_MAX,
  type StoredRecord,
} from '../common/store/ordered-store.ts';
import type { TableChange } from './table-store.ts';

/** The first records of an iteration in key order, up to the limit. */
export function takeStored(all: Iterable<StoredRecord>, limit: RangeLimit): readonly StoredRecord[] {
  return take(all, (record) => record, limit);
}

/** Like `takeStored`, for entries whose keys are latin1 strings. */
export function takeRecords(
  entries: Iterable<readonly [string, Buffer]>,
  limit: RangeLimit,
): readonly StoredRecord[] {
  return take(entries, ([name, value]) => ({ key: Buffer.from(name, 'latin1'), value }), limit);
}

function take<Item>(
  items: Iterable<Item>,
  recordOf: (item: Item) => StoredRecord,
  limit: RangeLimit,
): readonly StoredRecord[] {
  const records: StoredRecord[] = [];
  let bytes = 0;
  if (limit.records < 1) return records;
  for (const item of items) {
    noteProgress();
    const record = recordOf(item);
    records.push(record);
    bytes += record.key.length + record.value.length;
    if (records.length >= limit.records || bytes > limit.bytes) break;
  }
  return records;
}

/** The caller must check the length of clients' keys. A key that is too long here is a bug. */
export function checkChange(change: TableChange): void {
  noteProgress();
  invariant(change.kind !== 'job', 'a job is a commit by itself, for a store that runs jobs');
  if (change.kind === 'delete-range') {
    checkBounds(change.from, change.to);
    return;
  }
  const { length } = change.key;
  invariant(
    length >= 1 && length <= STORE_KEY_BYTES_MAX,
    () => `a key has 1 to ${STORE_KEY_BYTES_MAX} bytes, not ${length}`,
  );
}

export function checkedChanges(changes: readonly TableChange[]): readonly Change[] {
  changes.forEach(checkChange);
  return changes as readonly Change[]; // `checkChange` has ruled out jobs.
}

/** A bound need not be a valid key: it may be empty. */
export function checkBounds(from: Buffer, to: Buffer): void {
  const length = Math.max(from.length, to.length);
  invariant(
    length <= STORE_KEY_BYTES_MAX,
    () => `a bound has at most ${STORE_KEY_BYTES_MAX} bytes, not ${length}`,
  );
}
