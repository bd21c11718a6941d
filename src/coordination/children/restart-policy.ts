/**
 * Decides when a child process that exited is started again, and when to give up.
 *
 * A child that ran for a while is restarted almost at once. If it keeps exiting early, the delay doubles each time. If
 * it exits five times in a row because it was started wrongly, it is given up.
 */
import { doublingPauseMs } from '../../common/util/doubling-pause.ts';

const DELAY = { firstMs: 100, maxMs: 5_000 };

/** A child that has run this long has started successfully, so its exit resets the backoff. */
const YOUNG_MS = 10_000;

/** The exit statuses for wrong usage and for an unreachable server. Another try would not change either. */
const HOPELESS_STATUSES: readonly number[] = [2, 3];
const HOPELESS_MAX = 5;

/** What is remembered of a child from one run to the next. */
export interface History {
  readonly restarts: number;
  readonly hopeless: number;
}

export const newborn: History = { restarts: 0, hopeless: 0 };

export interface Death {
  readonly livedMs: number;
  /** The exit status. Undefined if a signal ended the child, or if it never started. */
  readonly status: number | undefined;
}

export type RestartDecision =
  | { readonly kind: 'restart'; readonly afterMs: number; readonly history: History }
  | { readonly kind: 'give up' };

export function afterDeath(before: History, { livedMs, status }: Death): RestartDecision {
  const { restarts, hopeless } = livedMs >= YOUNG_MS ? newborn : before;
  const isHopeless = status !== undefined && HOPELESS_STATUSES.includes(status) && livedMs < YOUNG_MS;
  const count = isHopeless ? hopeless + 1 : 0;
  if (count >= HOPELESS_MAX) return { kind: 'give up' };
  const history = { restarts: restarts + 1, hopeless: count };
  return { kind: 'restart', afterMs: doublingPauseMs(DELAY, restarts), history };
}
