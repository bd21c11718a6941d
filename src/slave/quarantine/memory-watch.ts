/**
 * Decides which work is to blame if the process now dies for lack of memory (protocol, B4). It runs in the heartbeat
 * thread, since V8's abort and the kernel's OOM killer run no handler.
 *
 * That thread cannot measure the main thread's heap. So it takes the heap's size when the main loop last turned, and adds
 * all that the process has grown since.
 */
import { isDocument, NO_WORK, type Work } from './crash-record.ts';

export interface MemoryFigures {
  /** The anonymous memory of the process. */
  readonly bytes: number;
  /** The part of it that is V8's old generation. */
  readonly heapBytes: number;
}

/** What the main thread has measured when its timer last ran. */
export interface Baseline extends MemoryFigures {
  /** Counts these measurements. */
  readonly number: number;
  readonly isCrashLoop: boolean;
}

export interface MemorySample {
  readonly work: Work;
  readonly bytes: number;
  readonly isLate: boolean;
  readonly baseline: Baseline;
}

/** Memory is nearly exhausted from these shares of its limits on. They are above what the memory account grants. */
const EXHAUSTED = { heap: 0.8, process: 0.85 };

/** In memory that was nearly exhausted before, work must stall the loop, or add this share of the heap's limit. */
const GROWTH_SHARE_MIN = 1 / 16;

interface Growth {
  readonly work: Work;
  readonly bytes: number;
}

const NO_GROWTH: Growth = { work: NO_WORK, bytes: -Infinity };

export class MemoryWatch {
  /** It stays until the main loop turns, since the work's reply and log entry need memory, too. */
  culprit: Work = NO_WORK;
  readonly #limits: MemoryFigures;
  #number: number | undefined;
  #lastBytes = 0;
  #last = NO_GROWTH;
  /** The work under which memory has grown most since the baseline. */
  #heaviest = NO_GROWTH;

  constructor(limits: MemoryFigures) {
    this.#limits = limits;
  }

  look(sample: MemorySample): void {
    const { work, bytes, baseline } = sample;
    if (baseline.number !== this.#number) this.#beginTurn(baseline);
    this.#last = { work, bytes: bytes - this.#lastBytes + (work === this.#last.work ? this.#last.bytes : 0) };
    this.#lastBytes = bytes;
    if (work !== NO_WORK && this.#last.bytes > this.#heaviest.bytes) this.#heaviest = this.#last;
    if (this.#isExhausted(sample) && this.#isCause(sample)) this.culprit = this.#heaviest.work;
  }

  #beginTurn({ number, bytes }: Baseline): void {
    this.#number = number;
    this.#lastBytes = bytes;
    this.#last = this.#heaviest = NO_GROWTH;
    this.culprit = NO_WORK;
  }

  #isExhausted({ bytes, baseline }: MemorySample): boolean {
    return (
      baseline.heapBytes + bytes - baseline.bytes >= EXHAUSTED.heap * this.#limits.heapBytes ||
      bytes >= EXHAUSTED.process * this.#limits.bytes
    );
  }

  /** A build can exhaust the memory with many small documents. In a crash loop, the last of them takes the blame. */
  #isCause({ bytes, baseline, isLate }: MemorySample): boolean {
    return (
      isLate ||
      bytes - baseline.bytes >= GROWTH_SHARE_MIN * this.#limits.heapBytes ||
      (baseline.isCrashLoop && isDocument(this.#heaviest.work))
    );
  }
}
