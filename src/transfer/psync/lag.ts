/**
 * Measures the replication lag behind one source: the age of the newest sampled offset that the cluster has committed.
 * The result is an upper bound.
 */

/** At this limit, every other sample is dropped. */
const SAMPLES_MAX = 2_048;

interface Sample {
  readonly atMs: number;
  readonly offset: number;
}

export class Lag {
  #samples: Sample[] = [];
  #reachedMs: number;

  /**
   * Until a sampled offset is committed, the lag is counted from a second before `startMs`, so that the move does not
   * look caught up.
   */
  constructor(startMs: number) {
    this.#reachedMs = startMs - 1_000;
  }

  /** Records the replication offset that the source returned to a request sent at `atMs`. */
  add(atMs: number, offset: number): void {
    if (this.#samples.length >= SAMPLES_MAX)
      this.#samples = this.#samples.filter((_, index) => index % 2 === 0);
    this.#samples.push({ atMs, offset });
  }

  at(nowMs: number, committed: number): number {
    const reached = this.#samples.findLastIndex(({ offset }) => offset <= committed);
    this.#reachedMs = this.#samples.splice(0, reached + 1).at(-1)?.atMs ?? this.#reachedMs;
    return nowMs - this.#reachedMs;
  }
}
