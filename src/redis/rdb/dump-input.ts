/**
 * The input buffer for parsing an RDB dump chunk by chunk. It tracks the offset and the checksum.
 *
 * Readers are generators that pause when they have consumed the current chunk, and continue after the next `push`. So
 * memory use is bounded by the largest single read.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { Crc64 } from './crc64.ts';

/** A parser that yields whenever it needs more input. */
export type Reading<Result> = Generator<undefined, Result, undefined>;

export class DumpInput {
  /** The length of the longest string skipped since the caller last set this to 0. */
  longestSkipped = 0;
  #chunk = EMPTY;
  /** How many bytes of the current chunk have been consumed, and how many have been added to the checksum. */
  #taken = 0;
  #summed = 0;
  /** The length of all chunks before this one. */
  #before = 0;
  readonly #checksum = new Crc64();

  /** Adds the next chunk. The previous one must have been consumed completely. */
  push(chunk: Buffer): void {
    this.#sum();
    this.#before += this.#chunk.length;
    this.#chunk = chunk;
    this.#taken = 0;
    this.#summed = 0;
  }

  /** The offset in the dump: the total number of bytes consumed. */
  get place(): number {
    return this.#before + this.#taken;
  }

  get isEmpty(): boolean {
    return this.#taken === this.#chunk.length;
  }

  /** The checksum of all bytes taken so far, encoded as in a dump. */
  get checksum(): Buffer {
    this.#sum();
    return this.#checksum.bytes;
  }

  /** The unconsumed part of the current chunk. */
  get rest(): Buffer {
    return this.#chunk.subarray(this.#taken);
  }

  /** Takes `count` bytes without pausing. They must have arrived already. */
  takeNow(count: number): Buffer {
    return this.#next(count);
  }

  *byte(): Reading<number> {
    noteWork();
    while (this.isEmpty) yield;
    this.#taken += 1;
    return this.#chunk[this.#taken - 1] as number; // The loop has waited for a byte.
  }

  /** Consumes `count` bytes; the caller must bound `count`. The result may share memory with the chunk. */
  *take(count: number): Reading<Buffer> {
    const pieces: Buffer[] = [];
    for (let missing = count; missing > 0;) {
      while (this.isEmpty) yield;
      const piece = this.#next(missing);
      pieces.push(piece);
      missing -= piece.length;
    }
    const [first = EMPTY] = pieces;
    return pieces.length < 2 ? first : Buffer.concat(pieces, count);
  }

  *skip(count: number): Reading<void> {
    for (let missing = count; missing > 0;) {
      while (this.isEmpty) yield;
      missing -= this.#next(missing).length;
    }
  }

  #next(countMax: number): Buffer {
    const piece = this.#chunk.subarray(this.#taken, this.#taken + countMax);
    this.#taken += piece.length;
    return piece;
  }

  #sum(): void {
    if (this.#summed < this.#taken) this.#checksum.update(this.#chunk.subarray(this.#summed, this.#taken));
    this.#summed = this.#taken;
  }
}
