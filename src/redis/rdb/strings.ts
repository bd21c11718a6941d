/**
 * Reads lengths and strings, the basic elements of an RDB dump. The first two bits select the encoding:
 *
 *     00nnnnnn           6 bits                   11000000  an 8-bit integer, which stands for its decimal string
 *     01nnnnnn nnnnnnnn  14 bits                  11000001  a 16-bit integer
 *     10000000           32 bits follow           11000010  a 32-bit integer
 *     10000001           64 bits follow           11000011  a string that is compressed with LZF
 *
 * The forms on the right occur only for strings. Lengths are big-endian, and integers little-endian.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import type { DumpInput, Reading } from './dump-input.ts';
import { damaged, type DumpError } from './dump-error.ts';
import { expanded, expandInPieces, PIECE_BYTES, type TakePiece } from './lzf.ts';

/** A length below this takes one byte. */
export const SHORT = 0x40;
const BITS_32 = 0x80;
const BITS_64 = 0x81;
const INTEGERS: ReadonlyMap<number, number> = new Map([
  [0xc0, 1],
  [0xc1, 2],
  [0xc2, 4],
]);
export const PACKED = 0xc3;

/**
 * Reads a length as a double, which is exact up to 2^53. That covers any real length. For 64-bit values such as ids,
 * use `readExactLength`.
 */
export function* readLength(bytes: DumpInput): Reading<number> {
  return yield* lengthAfter(yield* bytes.byte(), bytes);
}

export function* readExactLength(bytes: DumpInput): Reading<bigint> {
  const head = yield* bytes.byte();
  return head === BITS_64
    ? (yield* bytes.take(8)).readBigUInt64BE()
    : BigInt(yield* lengthAfter(head, bytes));
}

function* lengthAfter(head: number, bytes: DumpInput): Reading<number> {
  if (head < SHORT) return head;
  if (head < BITS_32) return ((head & 0x3f) << 8) | (yield* bytes.byte());
  if (head === BITS_32) return (yield* bytes.take(4)).readUInt32BE();
  if (head === BITS_64) return Number((yield* bytes.take(8)).readBigUInt64BE());
  throw nonsense(bytes);
}

/** Reads a string. If it is longer than `bytesMax`, skips it and returns its length instead. */
export function* readString(bytes: DumpInput, bytesMax: number): Reading<Buffer | number> {
  const head = yield* bytes.byte();
  const integerBytes = INTEGERS.get(head);
  if (integerBytes !== undefined) {
    const digits = (yield* bytes.take(integerBytes)).readIntLE(0, integerBytes);
    return Buffer.from(String(digits), 'latin1');
  }
  if (head === PACKED) return yield* readPacked(bytes, bytesMax);
  const length = yield* lengthAfter(head, bytes);
  if (length <= bytesMax) return yield* bytes.take(length);
  bytes.longestSkipped = Math.max(bytes.longestSkipped, length);
  yield* bytes.skip(length);
  return length;
}

/**
 * Takes up to `most` consecutive strings of under 64 bytes, still encoded with their length bytes. Takes only strings
 * that have fully arrived.
 */
export function shortStrings(
  bytes: DumpInput,
  most: number,
): { readonly run: Buffer; readonly count: number } {
  const { rest } = bytes;
  let end = 0;
  let count = 0;
  while (count < most) {
    const length = rest[end] ?? BITS_64;
    if (length >= SHORT || end + length >= rest.length) break;
    noteWork();
    end += 1 + length;
    count += 1;
  }
  return { run: bytes.takeNow(end), count };
}

function* readPacked(bytes: DumpInput, bytesMax: number): Reading<Buffer | number> {
  const packedLength = yield* readLength(bytes);
  const length = yield* readLength(bytes);
  // Redis stores a string compressed only if that makes it shorter.
  if (packedLength > length) throw nonsense(bytes);
  if (length > bytesMax) {
    bytes.longestSkipped = Math.max(bytes.longestSkipped, length);
    yield* bytes.skip(packedLength);
    return length;
  }
  const string = expanded(yield* bytes.take(packedLength), length);
  if (string === undefined) throw nonsense(bytes);
  return string;
}

/**
 * Reads a string that must have `length` bytes, in pieces of `PIECE_BYTES`, so that it is never expanded as a whole.
 */
export function* readStringInPieces(bytes: DumpInput, length: number, take: TakePiece): Reading<void> {
  if (length <= PIECE_BYTES) {
    const string = yield* readString(bytes, length);
    if (typeof string === 'number' || string.length !== length) throw nonsense(bytes);
    return take(string, 0);
  }
  const head = yield* bytes.byte();
  if (head === PACKED) return yield* readPackedInPieces(bytes, length, take);
  if ((yield* lengthAfter(head, bytes)) !== length) throw nonsense(bytes);
  for (let offset = 0; offset < length; offset += PIECE_BYTES)
    take(yield* bytes.take(Math.min(PIECE_BYTES, length - offset)), offset);
}

function* readPackedInPieces(bytes: DumpInput, length: number, take: TakePiece): Reading<void> {
  const packedLength = yield* readLength(bytes);
  if ((yield* readLength(bytes)) !== length || packedLength > length) throw nonsense(bytes);
  if (!expandInPieces(yield* bytes.take(packedLength), length, take)) throw nonsense(bytes);
}

/** Skips a string of any length. */
export function* skipString(bytes: DumpInput): Reading<void> {
  yield* readString(bytes, -1);
}

/** The error for bytes that no Redis writes at this position. */
export const nonsense = (bytes: DumpInput): DumpError =>
  damaged(`is damaged: what is written at byte ${bytes.place} makes no sense`);
