/**
 * Counts the bytes that the work on results reads and builds. The count says when to yield, and bounds the time and the memory
 * for a single result, during which a query cannot pause.
 */
import { noteProgress } from '../../../common/progress.ts';
import { searchError } from '../errors.ts';
import type { MemoryAccount } from '../memory.ts';
import { type Value, weightOf } from './value.ts';

/** The largest JSON document fits, and no string reaches the length at which V8 throws. */
const RESULT_MIB_MAX = 256;

/** The bytes handled between two yields: about a tenth of a millisecond of work. */
const BYTES_PER_STEP = 65_536;

/** The cost, in bytes, charged for one operation on numbers or short strings. */
export const OPERATION_BYTES = 32;

/** The cost, in bytes, charged for finding a value in a document, which takes a microsecond or two. */
const LOADING_BYTES = 1024;

export class Budget {
  readonly #memory: MemoryAccount | undefined;
  #stepBytes = 0;
  #resultBytes = 0;
  /** The peak memory of any result so far. The next result reuses this reservation. */
  #takenBytes = 0;

  constructor(memory: MemoryAccount | undefined) {
    this.#memory = memory;
  }

  /** @throws Refusal if the result needs too much. */
  spend(bytes: number): void {
    noteProgress();
    this.#resultBytes += bytes;
    if (this.#resultBytes > this.#takenBytes) this.#take();
  }

  #take(): void {
    if (this.#resultBytes > RESULT_MIB_MAX * 2 ** 20)
      throw searchError(`LIMIT one result reads and builds at most ${RESULT_MIB_MAX} MiB`);
    this.#memory?.take(this.#resultBytes - this.#takenBytes);
    this.#takenBytes = this.#resultBytes;
  }

  /** Brings the next yield nearer, for bytes whose memory is paid for elsewhere. */
  spendTime(bytes: number): void {
    this.#stepBytes += bytes;
  }

  /** Makes the query yield after the current result. */
  endStep(): void {
    this.#stepBytes += BYTES_PER_STEP;
  }

  /** Counts a value that comes from a document. */
  loaded(value: Value | undefined): Value | undefined {
    this.spend(LOADING_BYTES + weightOf(value));
    return value;
  }

  /** Ends the work on one result, and returns whether to yield. */
  settle(): boolean {
    this.#stepBytes += this.#resultBytes + OPERATION_BYTES;
    this.#resultBytes = 0;
    if (this.#stepBytes < BYTES_PER_STEP) return false;
    this.#stepBytes = 0;
    return true;
  }
}
