/**
 * The checksum at the end of a Redis dump: CRC-64 with the Jones polynomial, reflected, with an initial value of zero.
 *
 * JavaScript numbers cannot hold 64 bits, so the checksum is kept in two halves. Eight tables process eight bytes at a
 * time.
 */
import { noteProgress } from '../../common/progress.ts';

const POLYNOMIAL = { high: 0x95ac9329, low: 0xac4bc9b5 };
const TABLES = 8;

/** The lookup tables. Entry `256 * n + b` is for the byte `b` followed by `n` others. */
const high = new Uint32Array(256 * TABLES);
const low = new Uint32Array(256 * TABLES);

for (let byte = 0; byte < 256; byte += 1) {
  let h = 0;
  let l = byte;
  for (let bit = 0; bit < 8; bit += 1) {
    const isOdd = (l & 1) === 1;
    l = (l >>> 1) | ((h & 1) << 31);
    h >>>= 1;
    if (isOdd) {
      h = h ^ POLYNOMIAL.high;
      l = l ^ POLYNOMIAL.low;
    }
  }
  high[byte] = h;
  low[byte] = l;
}
for (let entry = 256; entry < 256 * TABLES; entry += 1) {
  const h = at(high, entry - 256);
  const l = at(low, entry - 256);
  high[entry] = at(high, l & 0xff) ^ (h >>> 8);
  low[entry] = at(low, l & 0xff) ^ ((l >>> 8) | (h << 24));
}

/** Reads a table entry without a bounds check, since all callers pass valid indices. */
function at(table: Uint32Array, index: number): number {
  return table[index] as number;
}

export class Crc64 {
  #high = 0;
  #low = 0;

  /**
   * Updates the checksum after earlier input has been overwritten: the bytes `before`, which end `followed` bytes back,
   * become `after`. This works because the CRCs of equally long inputs combine by XOR.
   */
  replace(before: Buffer, after: Buffer, followed: number): void {
    const change = new Crc64().update(Buffer.from(before.map((byte, index) => byte ^ (after[index] ?? 0))));
    const zeros = Buffer.alloc(1 << 16);
    for (let left = followed; left > 0; left -= zeros.length) change.update(zeros.subarray(0, left));
    this.#high = (this.#high ^ change.#high) >>> 0;
    this.#low = (this.#low ^ change.#low) >>> 0;
  }

  update(bytes: Buffer): this {
    let h = this.#high;
    let l = this.#low;
    const { length } = bytes;
    const whole = length - (length % TABLES);
    let place = 0;
    for (; place < whole; place += TABLES) {
      noteProgress();
      const a = l ^ bytes.readUInt32LE(place);
      const b = h ^ bytes.readUInt32LE(place + 4);
      const p = 1792 + (a & 0xff);
      const q = 1536 + ((a >>> 8) & 0xff);
      const r = 1280 + ((a >>> 16) & 0xff);
      const s = 1024 + (a >>> 24);
      const t = 768 + (b & 0xff);
      const u = 512 + ((b >>> 8) & 0xff);
      const v = 256 + ((b >>> 16) & 0xff);
      const w = b >>> 24;
      h =
        at(high, p) ^
        at(high, q) ^
        at(high, r) ^
        at(high, s) ^
        at(high, t) ^
        at(high, u) ^
        at(high, v) ^
        at(high, w);
      l =
        at(low, p) ^ at(low, q) ^ at(low, r) ^ at(low, s) ^ at(low, t) ^ at(low, u) ^ at(low, v) ^ at(low, w);
    }
    for (; place < length; place += 1) {
      const entry = (l ^ (bytes[place] as number)) & 0xff;
      [h, l] = [at(high, entry) ^ (h >>> 8), at(low, entry) ^ ((l >>> 8) | (h << 24))];
    }
    this.#high = h;
    this.#low = l;
    return this;
  }

  copy(): Crc64 {
    const copy = new Crc64();
    copy.#high = this.#high;
    copy.#low = this.#low;
    return copy;
  }

  /** The checksum, encoded as in a dump. */
  get bytes(): Buffer {
    const bytes = Buffer.alloc(8);
    bytes.writeUInt32LE(this.#low >>> 0, 0);
    bytes.writeUInt32LE(this.#high >>> 0, 4);
    return bytes;
  }
}
