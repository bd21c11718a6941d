/**
 * The bytes of a dump as they arrive, with their offset and checksum.
 *
 * Readers are generators that pause when they have consumed everything, and continue after the next `push`. So memory
 * use is limited to what is taken at once.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { noteProgress } from '../../common/progress.ts';
import { Crc64 } from './crc64.ts';

/** Reads something, and pauses while bytes are missing. */
export type Reading<Result> = Generator<undefined, Result, undefined>;

export class Arrivals {
  /** The length of the longest string skipped since the caller last set this to 0. */
  longestSkipped = 0;
  #chunk = EMPTY;
  /** What was taken of the chunk, and how far the checksum goes. */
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

  /** The number of bytes that were taken. */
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

  /** What has come, and was not taken. */
  get rest(): Buffer {
    return this.#chunk.subarray(this.#taken);
  }

  /** Takes `count` bytes without pausing. They must have arrived already. */
  takeNow(count: number): Buffer {
    return this.#next(count);
  }

  *byte(): Reading<number> {
    noteProgress();
    while (this.isEmpty) yield;
    this.#taken += 1;
    return this.#chunk[this.#taken - 1] as number; // The loop has waited for a byte.
  }

  /** The bytes may share their memory with the chunk. The caller limits their number. */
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
