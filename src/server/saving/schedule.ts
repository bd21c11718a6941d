/** When `save` lines ask for a dump. It knows neither files nor clocks. */

/** A dump is due when so many seconds have passed since the last one, with at least so many changes. */
export interface SavePoint {
  readonly seconds: number;
  readonly changes: number;
}

/** Redis goes by these if it has no `save` line. */
export const DEFAULT_POINTS = '3600 1 300 100 60 10000';

/** Whoever copies append-only files expects them to be current. */
export const APPEND_ONLY_POINT: SavePoint = { seconds: 60, changes: 1 };

/** After a failure, as in Redis. */
const RETRY_MS = 5_000;

/** Dumps that nobody has asked for take one part in so many of the cluster's time. */
const TIME_PARTS = 10;

/** `text`: as CONFIG GET shows it. */
export function pointsIn(text: string): readonly SavePoint[] {
  return Array.from(text.matchAll(/(\d+) (\d+)/g), ([, seconds, changes]) => ({
    seconds: Number(seconds),
    changes: Number(changes),
  }));
}

export const isDue = (points: readonly SavePoint[], ageMs: number, changes: number): boolean =>
  points.some((point) => changes >= point.changes && ageMs >= point.seconds * 1_000);

/** How long no dump begins by itself after one that took so long. Each machine reads from the owner, so they share the time. */
export const restMsAfter = (tookMs: number, machines: number, isDone: boolean): number =>
  Math.max(isDone ? 0 : RETRY_MS, tookMs * (TIME_PARTS * machines - 1));
