/** When `save` lines ask for a dump. It knows neither files nor clocks. */

/** A dump is due once `seconds` have passed since the last dump, with at least `changes` changes. */
export interface SavePoint {
  readonly seconds: number;
  readonly changes: number;
}

/** Redis' save points if there is no `save` line. */
export const DEFAULT_POINTS = '3600 1 300 100 60 10000';

/** Whoever copies append-only files expects them to be current. */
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
 * The pause in scheduled dumps after a dump that took `tookMs`. All machines read from the owner, so they share one
 * time budget.
 */
export const restMsAfter = (tookMs: number, machines: number, isDone: boolean): number =>
  Math.max(isDone ? 0 : RETRY_MS, tookMs * (TIME_PARTS * machines - 1));
