/**
 * Rate limiting for snapshots sent to new replicas (learners). Only a few snapshot parts are in flight at a time, at no
 * more than the configured rate, so that clients' commands are not crowded out.
 *
 *     a part is due ─► room? ─► sent ─► answered ─► room for the next one that waits
 *                        └─ no ─► waits its turn, first come, first served
 *
 * The limits apply to the total that one slave sends to all its learners.
 */
import { Deque } from '../../common/util/deque.ts';
import type { RangeLimit } from '../../common/store/ordered-store.ts';
import { after, type Instant, later } from '../../common/time.ts';
import { type CopyPace, growOf, type Replica } from '../replication/replica.ts';
import type { Grow } from '../replication/role.ts';

/** The maximum number of parts in flight: enough to fill a link, few enough to let other frames through. */
const PARTS_OUT_MAX = 4;

/** The size of a snapshot part: large enough to fill a link, small enough not to stall the event loop. */
const PART: RangeLimit = { records: 2_048, bytes: 512 << 10 };

/** The extra time that a learner gets for receiving `bytes`. Anything resent meanwhile would only queue behind them. */
export const transferMsOf = (bytes: number): number => 1_000 * Math.floor(bytes / (4 << 20));

export const newPace = (bytesPerSecond: number, now: Instant, part = PART): CopyPace => ({
  bytesPerSecond,
  part,
  freeAt: now,
  out: new Map(),
  waiting: new Deque(),
});

/** Whether a part may be sent now. A resent part does not count twice towards `PARTS_OUT_MAX`. */
export function hasRoom(pace: CopyPace, grow: Grow, now: Instant): boolean {
  if (now < pace.freeAt) return false;
  if (pace.out.has(grow) || pace.out.size < PARTS_OUT_MAX) return true;
  // Forget the parts of abandoned copies, which will never be acknowledged.
  for (const [other, replica] of pace.out) if (growOf(replica) !== other) pace.out.delete(other);
  return pace.out.size < PARTS_OUT_MAX;
}

export function noteSent(pace: CopyPace, replica: Replica, bytes: number, now: Instant): void {
  const grow = growOf(replica);
  if (grow !== undefined) pace.out.set(grow, replica);
  if (pace.bytesPerSecond > 0)
    pace.freeAt = after(later(pace.freeAt, now), (bytes * 1_000) / pace.bytesPerSecond);
}

export function noteAnswered(pace: CopyPace, grow: Grow): void {
  pace.out.delete(grow);
}

export function wait(pace: CopyPace, replica: Replica, grow: Grow): void {
  if (grow.isWaiting) return;
  grow.isWaiting = true;
  pace.waiting.push(replica);
}

/** The replica that may send its part next, if there is room. */
export function nextInTurn(pace: CopyPace, now: Instant): Replica | undefined {
  for (let first = pace.waiting.at(0); first !== undefined; first = pace.waiting.at(0)) {
    const grow = growOf(first);
    if (grow?.isWaiting === true && !hasRoom(pace, grow, now)) return undefined;
    pace.waiting.shift();
    if (grow?.isWaiting !== true) continue;
    grow.isWaiting = false;
    return first;
  }
  return undefined;
}
