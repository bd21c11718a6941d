/**
 * Detects a dump that was corrupted by a text-mode copy (Windows or FTP), which inserts a carriage return before every
 * line feed. The test is whether the checksum is correct once those carriage returns are removed.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { Crc64 } from '../rdb/crc64.ts';

const CR = 0x0d;
const LF = 0x0a;
const CHECKSUM_BYTES = 8;

export class TextMode {
  readonly #checksum = new Crc64();
  /** The last bytes, which may be the checksum. */
  #last = EMPTY;
  /** A carriage return at the end of a chunk, held back until it is known whether a line feed follows. */
  #rest = EMPTY;
  #isPossible = true;

  /** Returns false once the file cannot be a dump copied as text. No more bytes are needed then. */
  push(chunk: Buffer): boolean {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const end = bytes.at(-1) === CR ? bytes.length - 1 : bytes.length;
    this.#rest = Buffer.from(bytes.subarray(end));
    const pieces = [this.#last];
    let from = 0;
    for (let at = bytes.indexOf(LF); at !== -1; at = bytes.indexOf(LF, at + 1)) {
      this.#isPossible &&= bytes[at - 1] === CR;
      if (!this.#isPossible) return false;
      pieces.push(bytes.subarray(from, at - 1));
      from = at;
    }
    this.#sum(Buffer.concat([...pieces, bytes.subarray(from, end)]));
    return true;
  }

  /** Whether the bytes pushed were a complete dump that was copied as text. */
  end(): boolean {
    this.#sum(Buffer.concat([this.#last, this.#rest]));
    return this.#isPossible && this.#last.equals(this.#checksum.bytes);
  }

  #sum(bytes: Buffer): void {
    const end = Math.max(0, bytes.length - CHECKSUM_BYTES);
    this.#checksum.update(bytes.subarray(0, end));
    this.#last = Buffer.from(bytes.subarray(end));
  }
}
