/**
 * A slave begins to delete a table only when no start would take it any more: its disk has a later table of the
 * partition, or the hard state of a later wipe (I17).
 */
import { invariant } from '../../src/common/invariant.ts';
import {
  hardStateKey,
  partitionOfTable,
  sumKey,
  type TableId,
  tableIdsOf,
  tableOfKey,
} from '../../src/slave/log/store-layout.ts';
import { decodeHardState } from '../../src/slave/replication/hard-state.ts';
import type { ClearingPlan } from '../../src/slave/tables/clearing.ts';
import { decodeSum, type TableSum } from '../../src/slave/tables/table-sum.ts';
import type { TableChange } from '../../src/storage/table-store.ts';
import type { Directory } from './disk.ts';

/** A slave hands these changes to the store of its tables. */
export function checkClearing(directory: Directory, changes: readonly TableChange[]): void {
  // A disk that is about to lose power may report false flushes, and a damaged one misleads its slave.
  if (directory.isHeld || (directory.damaged ?? directory.damagedRecord) !== undefined) return;
  for (const change of changes) {
    const id = clearedBy(change);
    if (id !== undefined)
      invariant(isObsolete(directory, id), `I17: a start needs table ${id}, which is cleared`);
  }
}

function clearedBy(change: TableChange): TableId | undefined {
  if (change.kind === 'job') return (change.plan as Partial<ClearingPlan>).clears; // Other plans lack the field.
  if (change.kind !== 'delete-range') return undefined;
  const id = tableOfKey(change.from);
  return change.from.equals(sumKey(id)) ? id : undefined;
}

function isObsolete(directory: Directory, id: TableId): boolean {
  const sum = sumOf(directory, id);
  if (sum === undefined) return true;
  const partition = partitionOfTable(id);
  const hardState = directory.log.get(hardStateKey(partition));
  if (hardState !== undefined && decodeHardState(hardState).incarnation > sum.incarnation) return true;
  return tableIdsOf(partition).some((other) => other !== id && replaces(sumOf(directory, other), sum));
}

const replaces = (next: TableSum | undefined, { incarnation, checkpointed }: TableSum): boolean =>
  next !== undefined && (next.incarnation - incarnation || next.checkpointed.seq - checkpointed.seq) >= 0;

function sumOf({ tables }: Directory, id: TableId): TableSum | undefined {
  const bytes = tables.get(sumKey(id));
  return bytes && decodeSum(bytes);
}
