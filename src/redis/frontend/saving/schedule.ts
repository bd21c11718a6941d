/** Pure functions that decide, from Redis' `save` directives, when a dump is due. */

/** A dump is due once `seconds` have passed since the last dump, with at least `changes` changes. */
export interface SavePoint {
  readonly seconds: number;
  readonly changes: number;
}

/** Redis' save points if there is no `save` line. */
export const DEFAULT_POINTS = '3600 1 300 100 60 10000';

/**
 * The implicit save point for `appendonly yes`, because users who back up append-only files expect them to be current.
 */
export const APPEND_ONLY_POINT: SavePoint = { seconds: 60, changes: 1 };

/** The delay after a failed dump, as in Redis. */
const RETRY_MS = 5_000;

/** Scheduled dumps take at most 1 / `TIME_PARTS` of the cluster's time. */
const TIME_PARTS = 10;

/** Parses save points in the format of CONFIG GET. */
export function pointsIn(text: string): readonly SavePoint[] {
  return Array.from(text.matchAll(/(\d+) (\d+)/g), ([, seconds, changes]) => ({
    seconds: Number(seconds),
    changes: Number(changes),
  }));
}

export const isDue = (points: readonly SavePoint[], ageMs: number, changes: number): boolean =>
  points.some((point) => changes >= point.changes && ageMs >= point.seconds * 1_000);

/**
 * The pause in scheduled dumps after a dump that took `tookMs`. Every server's dump reads from the same master, so the
 * servers share one time budget.
 */
export const restMsAfter = (tookMs: number, machines: number, isDone: boolean): number =>
  Math.max(isDone ? 0 : RETRY_MS, tookMs * (TIME_PARTS * machines - 1));
