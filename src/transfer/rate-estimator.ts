/** Measures how fast a number has been shrinking lately, and estimates when it will reach zero. */

/** The length of the sliding window: long enough to smooth out batches, short enough to notice a change. */
const MEASURED_MS = 10_000;

interface Sample {
  readonly atMs: number;
  readonly left: number;
}

export class RateEstimator {
  #samples: Sample[] = [];

  /** Records the amount of work left. An increase means that new work has begun, and resets the measurement. */
  add(atMs: number, left: number): void {
    const before = this.#samples.at(-1);
    if (before !== undefined && left > before.left) this.#samples = [];
    this.#samples = [...this.#samples.filter((sample) => atMs - sample.atMs <= MEASURED_MS), { atMs, left }];
  }

  /** The recent rate of decrease, or undefined until a decrease has been measured. */
  get perSecond(): number | undefined {
    const [first] = this.#samples;
    const last = this.#samples.at(-1);
    if (first === undefined || last === undefined || last.atMs <= first.atMs) return undefined;
    const gone = first.left - last.left;
    return gone <= 0 ? undefined : (1_000 * gone) / (last.atMs - first.atMs);
  }

  get leftMs(): number | undefined {
    const { perSecond } = this;
    const last = this.#samples.at(-1);
    return perSecond === undefined || last === undefined ? undefined : (1_000 * last.left) / perSecond;
  }
}
