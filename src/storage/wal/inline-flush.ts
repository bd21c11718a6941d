/**
 * Decides whether to fsync the log synchronously on the main thread. For a single client with back-to-back writes, the
 * hand-off to another thread costs as much as the fsync of a fast disk. But a synchronous flush blocks all other
 * clients. So it is used only while there is no other traffic, and the disk has been consistently fast.
 */

/**
 * The socket reads that a single client causes between flushes: its command, and the acknowledgements of two replicas.
 */
const READS_MAX = 3;

/** If a flush takes longer than this, the round trip to another thread does not matter. */
const FAST_MS = 2;

/** The penalty for a slow flush: the number of fast flushes required per millisecond that it took. */
const FLUSHES_A_MS = 10;

/** The number of fast flushes required after other traffic. */
const FLUSHES_AFTER_OTHERS = 4;

export class InlineFlush {
  /** How many more flushes must be fast, without other traffic, before one may block. */
  #missing: number;
  #reads = 0;
  #isAlone = false;

  constructor(fastFlushesMin: number) {
    this.#missing = fastFlushesMin;
  }

  /**
   * Call before each flush, with the process's total count of socket reads. Returns whether the flush may be
   * synchronous.
   */
  begin(reads: number): boolean {
    this.#isAlone = reads - this.#reads <= READS_MAX;
    this.#reads = reads;
    if (!this.#isAlone) this.#missing = Math.max(this.#missing, FLUSHES_AFTER_OTHERS);
    return this.#missing === 0;
  }

  end(tookMs: number): void {
    // With other traffic, the measured time includes other work, so it is ignored.
    if (!this.#isAlone) return;
    this.#missing = Math.max(this.#missing - 1, tookMs > FAST_MS ? Math.ceil(tookMs * FLUSHES_A_MS) : 0);
  }
}
