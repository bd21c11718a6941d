/**
 * The checksum at the end of a Redis dump: CRC-64 with the polynomial of Jones, least significant bit first, from zero.
 *
 * Numbers have no 64 bits, so there are two halves. Eight tables take eight bytes at a time.
 */
import { noteProgress } from '../../common/progress.ts';

const POLYNOMIAL = { high: 0x95ac9329, low: 0xac4bc9b5 };
const TABLES = 8;

/** For the byte `b` that is followed by `n` others: entry `256 * n + b`. */
const high = new Uint32Array(256 * TABLES);
const low = new Uint32Array(256 * TABLES);

for (let byte = 0; byte < 256; byte += 1) {
  let [h, l] = [0, byte];
  for (let bit = 0; bit < 8; bit += 1) {
    const isOdd = (l & 1) === 1;
    l = (l >>> 1) | ((h & 1) << 31);
    h >>>= 1;
    if (isOdd) [h, l] = [h ^ POLYNOMIAL.high, l ^ POLYNOMIAL.low];
  }
  [high[byte], low[byte]] = [h, l];
}
for (let entry = 256; entry < 256 * TABLES; entry += 1) {
  const [h, l] = [at(high, entry - 256), at(low, entry - 256)];
  high[entry] = at(high, l & 0xff) ^ (h >>> 8);
  low[entry] = at(low, l & 0xff) ^ ((l >>> 8) | (h << 24));
}

/** Every index is within the tables. */
function at(table: Uint32Array, index: number): number {
  return table[index] as number;
}

export class Crc64 {
  #high = 0;
  #low = 0;

  /** As if it had got other bytes in the place of these, which so many have followed. Sums of equal length add up bit by bit. */
  replace(before: Buffer, after: Buffer, followed: number): void {
    const change = new Crc64().update(Buffer.from(before.map((byte, index) => byte ^ (after[index] ?? 0))));
    const zeros = Buffer.alloc(1 << 16);
    for (let left = followed; left > 0; left -= zeros.length) change.update(zeros.subarray(0, left));
    this.#high = (this.#high ^ change.#high) >>> 0;
    this.#low = (this.#low ^ change.#low) >>> 0;
  }

  update(bytes: Buffer): this {
    let [h, l] = [this.#high, this.#low];
    const { length } = bytes;
    const whole = length - (length % TABLES);
    let place = 0;
    for (; place < whole; place += TABLES) {
      noteProgress();
      const a = l ^ bytes.readUInt32LE(place);
      const b = h ^ bytes.readUInt32LE(place + 4);
      const [p, q, r, s] = [
        1792 + (a & 0xff),
        1536 + ((a >>> 8) & 0xff),
        1280 + ((a >>> 16) & 0xff),
        1024 + (a >>> 24),
      ];
      const [t, u, v, w] = [768 + (b & 0xff), 512 + ((b >>> 8) & 0xff), 256 + ((b >>> 16) & 0xff), b >>> 24];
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
    [this.#high, this.#low] = [h, l];
    return this;
  }

  copy(): Crc64 {
    const copy = new Crc64();
    [copy.#high, copy.#low] = [this.#high, this.#low];
    return copy;
  }

  /** As it stands in a dump. */
  get bytes(): Buffer {
    const bytes = Buffer.alloc(8);
    bytes.writeUInt32LE(this.#low >>> 0, 0);
    bytes.writeUInt32LE(this.#high >>> 0, 4);
    return bytes;
  }
}
