/**
 * The compression of a chunk of samples, after Pelkonen et al., "Gorilla" (2015), with the widths of RedisTimeSeries.
 * The first sample is kept apart. Each further one is a timestamp and a value, in bits that fill a byte from its
 * lowest:
 *
 *     timestamp   n ones │ 0, unless n is 6 │ the change of the distance to the previous one, in `WIDTHS[n]` bits
 *     value       0                                      it is the previous value
 *                 1 0 │ bits                             its XOR with the previous value fits into the previous window
 *                 1 1 │ u5 leading zeros │ u6 length - 1 │ bits of the XOR, which are the new window
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import type { Sample } from '../layout.ts';

const WIDTHS = [0, 5, 8, 11, 15, 32, 64];
const ONES_MAX = WIDTHS.length - 1;
const LEADING_MAX = 31;

/** An upper bound for a compressed sample. */
const SAMPLE_BYTES_MAX = 19;

const word = new DataView(new ArrayBuffer(8));

export function bitsOfValue(value: number): bigint {
  word.setFloat64(0, value);
  return word.getBigUint64(0);
}

export function valueOfBits(bits: bigint): number {
  word.setBigUint64(0, bits);
  return word.getFloat64(0);
}

/** What the next sample is compared with. A dump has it, so that Redis can append to the chunk. */
export interface Tail {
  timestamp: bigint;
  distance: bigint;
  bits: bigint;
  /** The window: the zeros before and after the XOR's bits that are written. */
  leading: number;
  trailing: number;
}

const tailOf = ({ timestamp, value }: Sample): Tail => ({
  timestamp,
  distance: 0n,
  bits: bitsOfValue(value),
  leading: 32,
  trailing: 32,
});

class Bits {
  readonly bytes: Buffer;
  at = 0;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
  }

  /** Reads zeros beyond the end. */
  read(width: number): bigint {
    if (width > 24) return this.read(24) | (this.read(width - 24) << 24n);
    let number = 0;
    for (let index = 3; index >= 0; index -= 1)
      number = (number << 8) | (this.bytes[(this.at >>> 3) + index] ?? 0);
    const value = (number >>> (this.at % 8)) & ((1 << width) - 1);
    this.at += width;
    return BigInt(value);
  }

  write(value: bigint, width: number): void {
    for (let done = 0; done < width; done += 24) {
      const count = Math.min(24, width - done);
      const number = Number(BigInt.asUintN(count, value >> BigInt(done))) << (this.at % 8);
      this.bytes.writeInt32LE(this.bytes.readInt32LE(this.at >>> 3) | number, this.at >>> 3);
      this.at += count;
    }
  }
}

export interface Compressed {
  /** Whole words of eight bytes, with at least one bit to spare. */
  readonly bytes: Buffer;
  readonly bitCount: number;
  readonly tail: Tail;
}

export function compressed(first: Sample, others: readonly Sample[]): Compressed {
  const bits = new Bits(Buffer.alloc(SAMPLE_BYTES_MAX * others.length + 8));
  const tail = tailOf(first);
  for (const { timestamp, value } of others) {
    noteWork();
    writeTimestamp(bits, tail, timestamp);
    writeValue(bits, tail, bitsOfValue(value));
  }
  return { bytes: bits.bytes.subarray(0, 8 * (1 + Math.floor(bits.at / 64))), bitCount: bits.at, tail };
}

function writeTimestamp(bits: Bits, tail: Tail, timestamp: bigint): void {
  const distance = timestamp - tail.timestamp;
  const change = distance - tail.distance;
  const ones = WIDTHS.findIndex((width) => BigInt.asIntN(width, change) === change);
  bits.write(BigInt(2 ** ones - 1), Math.min(ones + 1, ONES_MAX));
  bits.write(change, WIDTHS[ones] ?? 0);
  tail.timestamp = timestamp;
  tail.distance = distance;
}

function writeValue(bits: Bits, tail: Tail, value: bigint): void {
  const xor = value ^ tail.bits;
  tail.bits = value;
  if (xor === 0n) return bits.write(0n, 1);
  const digits = xor.toString(2);
  const leading = Math.min(LEADING_MAX, 64 - digits.length);
  const trailing = digits.length - 1 - digits.lastIndexOf('1');
  if (leading >= tail.leading && trailing >= tail.trailing) bits.write(0b01n, 2);
  else {
    bits.write(BigInt(0b11 | (leading << 2) | ((63 - leading - trailing) << 7)), 13);
    tail.leading = leading;
    tail.trailing = trailing;
  }
  bits.write(xor >> BigInt(tail.trailing), 64 - tail.leading - tail.trailing);
}

/** Passes `count` samples to `goesOn`, until it returns false. Returns false if the bytes do not hold that many. */
export function decompress(
  bytes: Buffer,
  first: Sample,
  count: number,
  goesOn: (sample: Sample) => boolean,
): boolean {
  const bits = new Bits(bytes);
  const tail = tailOf(first);
  for (let left = count, sample = first; left > 0 && goesOn(sample) && (left -= 1) > 0;) {
    readTimestamp(bits, tail);
    if (!readValue(bits, tail) || bits.at > 8 * bytes.length) return false;
    sample = { timestamp: tail.timestamp, value: valueOfBits(tail.bits) };
  }
  return true;
}

function readTimestamp(bits: Bits, tail: Tail): void {
  let ones = 0;
  while (ones < ONES_MAX && bits.read(1) === 1n) ones += 1;
  const width = WIDTHS[ones] ?? 0;
  tail.distance += BigInt.asIntN(width, bits.read(width));
  tail.timestamp += tail.distance;
}

function readValue(bits: Bits, tail: Tail): boolean {
  if (bits.read(1) === 0n) return true;
  if (bits.read(1) === 1n) {
    tail.leading = Number(bits.read(5));
    tail.trailing = 63 - tail.leading - Number(bits.read(6));
  }
  if (tail.trailing < 0) return false;
  tail.bits ^= bits.read(64 - tail.leading - tail.trailing) << BigInt(tail.trailing);
  return true;
}
