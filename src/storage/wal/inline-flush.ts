/**
 * Decides whether the log is flushed in the main thread. For one client that writes again as soon as it is answered,
 * the round trip to another thread takes as long as a fast disk. But a blocking flush serves nobody meanwhile. So it is
 * used only while there is no other traffic, and the disk has been fast for long.
 */

/**
 * The socket reads that a single client causes between flushes: its command, and the acknowledgements of two replicas.
 */
const READS_MAX = 3;

/** If a flush takes longer than this, the round trip to another thread does not matter. */
const FAST_MS = 2;

/** After a slow flush, this many must be fast for each millisecond that it took. */
const FLUSHES_A_MS = 10;

/** This many flushes must be fast after there was other traffic. */
const FLUSHES_AFTER_OTHERS = 4;

export class InlineFlush {
  /** How many more flushes must be fast, without other traffic, before one may block. */
  #missing: number;
  #reads = 0;
  #isAlone = false;

  constructor(fastFlushesMin: number) {
    this.#missing = fastFlushesMin;
  }

  /** A flush begins. `reads`: how often the process has read from a socket so far. Returns whether it may block. */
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
