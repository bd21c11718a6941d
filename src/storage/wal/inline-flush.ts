/**
 * Whether the log is flushed in the main thread. For one client that writes again as soon as it is answered, the way to another
 * thread and back takes as long as a fast disk. But nobody is served meanwhile. So it is done only while nobody else wants anything,
 * and while the disk has been fast for long.
 */

/** A client's command, and the acknowledgements of two replicas. */
const READS_MAX = 3;

/** Above this, the way to another thread does not matter. */
const FAST_MS = 2;

/** After a slow flush, so many must be fast for each millisecond that it took. */
const FLUSHES_A_MS = 10;

/** This many flushes must be fast after others have wanted anything. */
const FLUSHES_AFTER_OTHERS = 4;

export class InlineFlush {
  /** How many more must be fast, with nobody else there. */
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
    // Otherwise its time is also that of other work.
    if (!this.#isAlone) return;
    this.#missing = Math.max(this.#missing - 1, tookMs > FAST_MS ? Math.ceil(tookMs * FLUSHES_A_MS) : 0);
  }
}
