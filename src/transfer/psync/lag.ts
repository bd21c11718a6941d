/** The lag behind one source: the age of the last moment of which all writes are committed here. It is never too small. */

/** With more, every other sample is dropped. */
const SAMPLES_MAX = 2_048;

interface Sample {
  readonly atMs: number;
  readonly offset: number;
}

export class Lag {
  #samples: Sample[] = [];
  #reachedMs: number;

  /** Until a sample is reached, the lag counts from this moment, but never as caught up. */
  constructor(startMs: number) {
    this.#reachedMs = startMs - 1_000;
  }

  /** The source had this replication offset when it was asked at that time, or later. */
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
