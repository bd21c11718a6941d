/** A latency histogram for one command. Each power of two has 16 buckets, so the relative error is at most 1/16. */
const STEP_BITS = 4;
const STEPS = 1 << STEP_BITS;

/** Times are counted in sixteenths of a microsecond, up to two minutes. */
const UNITS_A_MICRO = 16;
const UNITS_MAX = 2 ** 31 - 1;

function bucketOf(units: number): number {
  const shift = Math.max(0, 31 - STEP_BITS - Math.clz32(units));
  return shift * STEPS + (units >>> shift);
}

/** The upper bound of a bucket, in microseconds. */
function endOf(bucket: number): number {
  const shift = Math.max(0, (bucket >>> STEP_BITS) - 1);
  return ((bucket - shift * STEPS + 1) * 2 ** shift) / UNITS_A_MICRO;
}

/** The non-empty buckets of a histogram. */
export type Buckets = readonly (readonly [bucket: number, calls: number])[];

export class LatencyHistogram {
  readonly #counts = new Float64Array(bucketOf(UNITS_MAX) + 1);
  calls = 0;

  /** Records `calls` calls that took `ms` each. */
  add(ms: number, calls: number): void {
    const bucket = bucketOf(Math.min(UNITS_MAX, Math.max(0, ms) * 1_000 * UNITS_A_MICRO) | 0);
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + calls;
    this.calls += calls;
  }

  get buckets(): Buckets {
    return [...this.#counts.entries()].filter(([, calls]) => calls > 0);
  }

  addAll(buckets: Buckets): void {
    for (const [bucket, calls] of buckets) {
      this.#counts[bucket] = (this.#counts[bucket] ?? 0) + calls;
      this.calls += calls;
    }
  }

  /** The latency at this percentile, in microseconds. */
  percentile(percent: number): number {
    let left = Math.max(1, Math.round((this.calls * percent) / 100));
    return endOf(this.#counts.findIndex((count) => (left -= count) <= 0));
  }

  /** The cumulative number of calls for each power of two of microseconds. Powers that add no call are left out. */
  cumulated(): ReadonlyMap<number, number> {
    const found = new Map<number, number>();
    let calls = 0;
    for (const [bucket, count] of this.#counts.entries())
      if (count > 0) found.set(2 ** Math.max(0, Math.ceil(Math.log2(endOf(bucket)))), (calls += count));
    return found;
  }
}

/** Sums the histograms of each command. */
export function mergedHistograms(
  all: readonly (readonly [command: string, buckets: Buckets])[],
): ReadonlyMap<string, LatencyHistogram> {
  const merged = new Map<string, LatencyHistogram>();
  for (const [command, buckets] of all) {
    const histogram = merged.get(command) ?? new LatencyHistogram();
    histogram.addAll(buckets);
    merged.set(command, histogram);
  }
  return merged;
}
