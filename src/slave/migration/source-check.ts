/**
 * The check of a full sync's source (K5). A record that damage has hidden is in no part of the copy, and the learner would make a
 * sum of its own that matches. So the owner scrubs its table once more behind the last part, and adopts the learner only then.
 *
 * What was hidden stays missing from the table's count, also if it is written again. The pass has no rests, since a replica is
 * missing meanwhile. Its first slice is read at once, so a small table takes no longer.
 */
import { advanceScrub } from '../replication/table-damage.ts';
import { growOf, type Host, type Replica } from '../replication/replica.ts';
import type { Grow } from '../replication/role.ts';
import { TableScrub } from '../tables/table-scrub.ts';

/** While a checkpoint waits for the check, a slice is so many times as large as usual. */
const CATCH_UP_FACTOR = 4;

/**
 * Whether the next checkpoint must wait, because the check reads only between checkpoints. It waits for a bounded number of slices, and
 * writes stop if too much is held meanwhile.
 */
export const isCheckBehind = (replica: Replica, { checked }: Host): boolean =>
  checked.has(replica) && replica.table.scrub?.isBehind === true;

/** Whether nothing speaks against what the learner was sent. */
export const isSourceSound = ({ check }: Grow): boolean => check === undefined || check.isDone;

/** To be called whenever the last part was read. */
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
  // A checkpoint that was abandoned has taken the pass with it. Then the grow makes no progress, and is given up.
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
