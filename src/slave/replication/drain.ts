/** An owner's wait for its requests in flight, before it fences itself for a leadership transfer (F7). */
import type { Instant } from '../../common/time.ts';

export interface Drain {
  readonly until: Instant;
  /** The replies of the step in which the last request ended. Each step that answers has a new list. */
  lastReplies?: readonly unknown[];
}

/**
 * Whether the fence must wait for the next step, although no request is left. Reads are checked against the leases after
 * their step (P4), so a fence in that step would refuse them, and yet acknowledge the writes behind them.
 */
export function isAnswering(drain: Drain, replies: readonly unknown[]): boolean {
  drain.lastReplies ??= replies;
  return replies.length > 0 && drain.lastReplies === replies;
}
