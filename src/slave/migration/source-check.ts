/**
 * Verifies the owner's table at the end of a full sync (K5). If damage hides a record, the copy lacks it too, yet the
 * new replica's own count and digest are consistent. So after the last snapshot part the owner scrubs (rereads and
 * verifies) its table, and only then makes the new replica a member.
 *
 * A hidden record shows as a mismatch in the table's count, even if its key is written again. The scrub reads the table
 * in slices, but without pauses, since the partition lacks a replica meanwhile. The first slice is read at once, so a
 * small table adds no delay.
 */
import { advanceScrub } from '../replication/table-damage.ts';
import { growOf, type Host, type Replica } from '../replication/replica.ts';
import type { Grow } from '../replication/role.ts';
import { TableScrub } from '../tables/table-scrub.ts';

/** The factor by which slices grow while a checkpoint waits for the check. */
const CATCH_UP_FACTOR = 4;

/**
 * Whether the next checkpoint must wait for the check, which can read only between checkpoints. The wait lasts a
 * bounded number of slices, and writes stall if the memtables grow too large meanwhile.
 */
export const isCheckBehind = (replica: Replica, { checked }: Host): boolean =>
  checked.has(replica) && replica.table.scrub?.isBehind === true;

/** Whether the source has passed its check, or needs none. */
export const isSourceSound = ({ check }: Grow): boolean => check === undefined || check.isDone;

/** Starts or restarts the check. Call it each time the last snapshot part has been read. */
export function beginCheck(replica: Replica, grow: Grow, host: Host): void {
  const { table } = replica;
  if (!table.isStored) return;
  grow.check = table.scrub = new TableScrub(table.id);
  host.checked.add(replica);
  advanceCheck(replica, host);
}

/** Reads one slice, unless a checkpoint is under way. Returns whether the check is over. */
export function advanceCheck(replica: Replica, host: Host): boolean {
  const { table } = replica;
  const grow = growOf(replica);
  // Abandoning a checkpoint also drops the scrub pass. The full sync then stalls, and times out.
  const isWanted = (): boolean => grow?.check !== undefined && grow.check === table.scrub && !table.isDamaged;
  if (grow !== undefined && isWanted() && table.checkpointing === undefined) {
    const factor = isCheckBehind(replica, host) ? CATCH_UP_FACTOR : 1;
    advanceScrub(table, factor * host.limits.scrubRecords, host);
    grow.checkedAt = host.now;
  }
  return !isWanted() && host.checked.delete(replica);
}

/** Whether a check could go on now. */
export function isAnyChecked({ checked }: Host): boolean {
  for (const { table } of checked) if (table.checkpointing === undefined) return true;
  return false;
}
