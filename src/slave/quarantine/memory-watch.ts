/**
 * Decides which work is to blame if the process now dies for lack of memory (protocol, B4). It runs in the heartbeat
 * thread, since V8's abort and the kernel's OOM killer run no handler.
 *
 * That thread cannot measure the main thread's heap. So it takes the heap's size when the main loop last turned, and adds
 * all that the process has grown since.
 */
import { isDocument, NO_WORK, type Work } from './crash-record.ts';

export interface MemoryStats {
  /** The anonymous memory of the process. */
  readonly bytes: number;
  /** The part of it that is V8's old generation. */
  readonly heapBytes: number;
}

/** What the main thread has measured when its timer last ran. */
export interface Baseline extends MemoryStats {
  /** Counts these measurements. */
  readonly number: number;
  readonly isCrashLoop: boolean;
}

export interface MemorySample {
  readonly work: Work;
  readonly bytes: number;
  readonly baseline: Baseline;
}

/**
 * Memory is nearly exhausted if less than these shares of its limits are free, which is less than the memory account
 * keeps free (`common/memory/root.ts`). As there, the share of the process is one of at most `baseBytesMax`.
 */
const FREE = { heap: 0.2, process: 0.1, baseBytesMax: 5 * 2 ** 30 };

/** Work is to blame only if it has itself added this share of the heap's limit. */
const GROWTH_SHARE_MIN = 1 / 16;

interface Growth {
  readonly work: Work;
  readonly bytes: number;
}

const NO_GROWTH: Growth = { work: NO_WORK, bytes: 0 };

export class MemoryWatch {
  /** The work to blame. The blame stays until the main loop turns, since a reply and a log entry need memory, too. */
  culprit: Work = NO_WORK;
  readonly #limits: MemoryStats;
  #number: number | undefined;
  /** The first sample of the running work. Growth before it may be that of any other work, or of none. */
  #first: MemorySample | undefined;
  /** The work under which memory has grown most since the baseline. */
  #heaviest = NO_GROWTH;

  constructor(limits: MemoryStats) {
    this.#limits = limits;
  }

  look(sample: MemorySample): void {
    const { work, bytes, baseline } = sample;
    if (baseline.number !== this.#number) this.#beginTurn(baseline);
    if (this.#first?.work !== work) this.#first = sample;
    const grown = bytes - this.#first.bytes;
    if (work !== NO_WORK && grown > this.#heaviest.bytes) this.#heaviest = { work, bytes: grown };
    if (this.#isExhausted(sample)) this.culprit = this.#causeOf(sample) ?? this.culprit;
  }

  #beginTurn({ number }: Baseline): void {
    this.#number = number;
    this.#first = undefined;
    this.#heaviest = NO_GROWTH;
    this.culprit = NO_WORK;
  }

  #isExhausted({ bytes, baseline }: MemorySample): boolean {
    const limits = this.#limits;
    return (
      baseline.heapBytes + bytes - baseline.bytes >= (1 - FREE.heap) * limits.heapBytes ||
      bytes >= limits.bytes - FREE.process * Math.min(limits.bytes, FREE.baseBytesMax)
    );
  }

  /** A build can exhaust the memory with many small documents. In a crash loop, the last of them takes the blame. */
  #causeOf({ work, bytes, baseline }: MemorySample): Work | undefined {
    if (this.#heaviest.bytes >= GROWTH_SHARE_MIN * this.#limits.heapBytes) return this.#heaviest.work;
    return baseline.isCrashLoop && isDocument(work) && bytes > baseline.bytes ? work : undefined;
  }
}
