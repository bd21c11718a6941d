/** Histograms of durations. Servers of different versions exchange them, so the bucket bounds must never change. */

/** The upper bound of each bucket, inclusive. One more bucket has everything above. */
export const BOUNDS_MS = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000] as const;

export const BUCKETS = BOUNDS_MS.length + 1;

export interface Histogram {
  /** The count of each bucket; not cumulative. */
  readonly counts: number[];
  sumMs: number;
}

export const emptyHistogram = (): Histogram => ({ counts: new Array<number>(BUCKETS).fill(0), sumMs: 0 });

export function observe(histogram: Histogram, ms: number): void {
  let bucket = 0;
  while (ms > (BOUNDS_MS[bucket] ?? Infinity)) bucket += 1;
  histogram.counts[bucket] = (histogram.counts[bucket] ?? 0) + 1;
  histogram.sumMs += Math.max(0, ms);
}

export const countOf = ({ counts }: Histogram): number => counts.reduce((sum, count) => sum + count, 0);
