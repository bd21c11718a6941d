/** The mean of a histogram's values over the last minute. `of` must be called every few seconds. */
import { countOf, type Histogram } from '../../common/histogram.ts';
import { after, type Instant } from '../../common/time.ts';

const RECENT_MS = 60_000;
const SAMPLED_EVERY_MS = 1_000;

interface Sample {
  readonly at: Instant;
  readonly count: number;
  readonly sumMs: number;
}

export class RecentMean {
  /** Oldest first. Only the first is older than a minute. */
  readonly #samples: Sample[];

  constructor(startedAt: Instant) {
    this.#samples = [{ at: startedAt, count: 0, sumMs: 0 }];
  }

  /** The recent mean, or undefined if nothing was counted. */
  of(histogram: Histogram, now: Instant): number | undefined {
    const samples = this.#samples;
    const present = { at: now, count: countOf(histogram), sumMs: histogram.sumMs };
    if (now >= after(samples.at(-1)?.at ?? now, SAMPLED_EVERY_MS)) samples.push(present);
    while (now >= after(samples[1]?.at ?? now, RECENT_MS)) samples.shift();
    const [first = present] = samples;
    const count = present.count - first.count;
    return count === 0 ? undefined : (present.sumMs - first.sumMs) / count;
  }
}
