/**
 * Counts the bytes that a query reads and allocates while it processes results. The count decides when the query
 * yields. It also limits the time and memory spent on a single result, during which the query cannot pause.
 */
import { searchLimit } from '../errors.ts';
import { Meter } from '../../../common/memory/meter.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { type Value, weightOf } from './value.ts';

/** The limit per result: enough for the largest JSON document, but below V8's maximum string length. */
const RESULT_MIB_MAX = 256;

/** The bytes handled between two yields: about a tenth of a millisecond of work. */
const BYTES_PER_STEP = 65_536;

/** The cost, in bytes, charged for one operation on numbers or short strings. */
export const OPERATION_BYTES = 32;

/** The cost, in bytes, charged for finding a value in a document, which takes a microsecond or two. */
const LOADING_BYTES = 1024;

export class Pacer {
  readonly #reserve: ((bytes: number) => void) | undefined;
  /** The meter of the current result. */
  readonly #result: Meter;
  #stepBytes = 0;

  constructor(memory: MemoryAccount | undefined, resultMibMax = RESULT_MIB_MAX) {
    this.#reserve = memory?.peakMeter();
    const tooMuch = `computing one result may read and allocate at most ${resultMibMax} MiB`;
    this.#result = new Meter({
      bytes: resultMibMax * 2 ** 20,
      errorOf: () => searchLimit(tooMuch),
    });
  }

  /**
   * Charges bytes to the current result.
   * @throws CommandError if the result exceeds its limit or the query runs out of memory.
   */
  spend(bytes: number): void {
    this.#result.take(0, bytes);
    this.#reserve?.(this.#result.bytes);
  }

  /** Counts bytes towards the next yield only. Their memory is accounted for elsewhere. */
  spendTime(bytes: number): void {
    this.#stepBytes += bytes;
  }

  /** Makes the query yield after the current result. */
  endStep(): void {
    this.#stepBytes += BYTES_PER_STEP;
  }

  /** Charges for loading a value from a document, and returns the value. */
  loaded(value: Value | undefined): Value | undefined {
    this.spend(LOADING_BYTES + weightOf(value));
    return value;
  }

  /** Ends the work on one result, and returns whether to yield. */
  settle(): boolean {
    this.#stepBytes += this.#result.bytes + OPERATION_BYTES;
    this.#result.releaseAll();
    if (this.#stepBytes < BYTES_PER_STEP) return false;
    this.#stepBytes = 0;
    return true;
  }
}
