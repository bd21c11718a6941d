/**
 * The lag behind one source: the time since the latest moment whose writes are all committed here. Never an
 * underestimate.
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

  /** Until a sample is reached, the lag counts from a second before `startMs`, so that it never looks caught up. */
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
