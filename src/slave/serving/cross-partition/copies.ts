/**
 * Converts values for their way between partitions (protocol, Y10). A copy is one record without pages, and has its
 * times by the wall clock, since the partitions' own clocks may be far apart (W4).
 */
import type { Key } from '../../../common/ids.ts';
import { shiftedRecord } from '../../../redis/datatypes/collection.ts';
import type { Copy } from '../../../redis/keyspace/locks/steps.ts';
import { isHeavier } from '../../../redis/keyspace/pages/items.ts';
import { isLargeEntry, largeIn } from '../../../redis/keyspace/pages/large.ts';
import { pagedStringIn } from '../../../redis/keyspace/strings/paged-string.ts';
import { isPagedString } from '../../../redis/keyspace/strings/pieces.ts';
import type { Entry, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { isPast, NEVER, type Time } from '../../../redis/keyspace/time.ts';

/** How many more bytes may be copied. */
export interface CopyBudget {
  bytes: number;
}

export const shiftedEntry = ({ value, isCollection, expiresAt }: Entry, ms: number): Entry => ({
  value: isCollection ? shiftedRecord(value, ms) : value,
  isCollection,
  expiresAt: expiresAt === NEVER ? NEVER : expiresAt + ms,
});

/** Returns undefined, without reading all of it, if the value exceeds the budget or `bytesMax`. */
export function exported(
  entry: Entry,
  writeSet: WriteSet,
  budget: CopyBudget,
  bytesMax = Infinity,
): Entry | undefined {
  const limit = Math.min(budget.bytes, bytesMax);
  if (isLargeEntry(entry) && hasPagesBeyond(entry, writeSet, limit)) return undefined;
  const whole = writeSet.whole(entry);
  if (whole.value.length > limit) return undefined;
  budget.bytes -= whole.value.length;
  return shiftedEntry(whole, -writeSet.aheadMs);
}

function hasPagesBeyond(entry: Entry, { pages, typeOfRecord }: WriteSet, bytes: number): boolean {
  if (isPagedString(entry)) return pagedStringIn(entry, pages).length > bytes;
  const { elements } = largeIn(typeOfRecord(entry.value), entry.value, pages);
  return elements.size > bytes || isHeavier(elements, { from: 0, to: elements.size }, bytes);
}

/** A copy arrives alive, since only the key's own partition may find that it has expired. */
export function imported(copy: Entry, { now, aheadMs }: Time): Entry {
  const entry = shiftedEntry(copy, aheadMs);
  return isPast(entry.expiresAt, now) ? { ...entry, expiresAt: Math.floor(now) + 1 } : entry;
}

export function copyOfKey(key: Key, writeSet: WriteSet, budget: CopyBudget, bytesMax: number): Copy {
  const entry = writeSet.find(key);
  if (entry === undefined) return { kind: 'absent', key };
  const value = exported(entry, writeSet, budget, bytesMax);
  return value === undefined ? { kind: 'withheld', key } : { kind: 'value', key, ...value };
}
