/**
 * Listpacks, in which Redis keeps small collections from 7.0 on. Numbers are little-endian.
 *
 *     u32 bytes │ u16 items │ item … │ 255
 *     item = encoding and length │ data │ back length (the size of the first two parts, as a varint)
 *
 *     0nnnnnnn             the integer n         1110nnnn nnnnnnnn  n bytes follow
 *     10nnnnnn             n bytes follow        11110000 u32 n     n bytes follow
 *     110nnnnn nnnnnnnn    the integer n         11110001 and up    an integer of 2, 3, 4 or 8 bytes follows
 */
import { putBytes, roomFor } from '../../../common/util/short-copy.ts';
import { integerIn } from '../../resp/parse/integer.ts';
import { COUNT_UNKNOWN, digitsOf, END, packed, type ReadPosition, takeInteger, takeText } from './unpack.ts';

const HEAD_BYTES = 6;

const LONG = 0xf0;
const INTEGERS = 0xf1;
const INTEGER_BYTES = [2, 3, 4, 8];

/**
 * The least back lengths that take two, three, four and five bytes, at seven bits per byte. All but the first would fit
 * into a byte less, and so begin with a zero byte. Redis skips that many bytes without looking at them.
 */
const LENGTHS_MIN = [128, 16_383, 2_097_151, 268_435_455];

function lengthBytes(length: number): number {
  let bytes = 1;
  while (length >= (LENGTHS_MIN[bytes - 1] ?? Infinity)) bytes += 1;
  return bytes;
}

/**
 * The size of a back length that is being read, whose first byte is `first`. The first releases of Redis 8.8 and 8.10,
 * of Valkey 9.1 and of Piazza leave out the leading zero byte, and a dump's version does not say who wrote it.
 */
function foundLengthBytes(length: number, first: number | undefined): number {
  const bytes = lengthBytes(length);
  return bytes > 2 && length === LENGTHS_MIN[bytes - 2] && first !== 0 ? bytes - 1 : bytes;
}

export const listpack = packed(HEAD_BYTES, (bytes, place) => {
  const from = place.at;
  const text = withoutLength(bytes, place);
  place.at += foundLengthBytes(place.at - from, bytes[place.at]);
  return text;
});

function withoutLength(bytes: Buffer, place: ReadPosition): Buffer | undefined {
  const { at } = place;
  const head = bytes[at] ?? 0;
  const next = bytes[at + 1] ?? 0;
  if (head < 0x80) {
    place.at += 1;
    return digitsOf(head);
  }
  if (head < 0xc0) return takeText(bytes, place, at + 1, head & 0x3f);
  if (head < 0xe0) {
    place.at += 2;
    // Sign-extend the 13-bit integer.
    return digitsOf(((head << 27) >> 19) | next);
  }
  if (head < LONG) return takeText(bytes, place, at + 2, ((head & 0x0f) << 8) | next);
  if (head === LONG)
    return at + 5 > bytes.length ? undefined : takeText(bytes, place, at + 5, bytes.readUInt32LE(at + 1));
  const size = INTEGER_BYTES[head - INTEGERS];
  return size === undefined ? undefined : takeInteger(bytes, place, at + 1, size);
}

/** An item to be written to a listpack. Integers are truncated to 64 bits. */
export type ListpackItem = Buffer | number | bigint;

/** The maximum size of an item, not counting string data: 1 + 8 + 1 bytes for an integer, or 5 + 5 for a string. */
const ITEM_BYTES_MAX = 10;

export function listpackOf(items: readonly ListpackItem[]): Buffer {
  const textBytes = items.reduce((sum: number, item) => sum + (Buffer.isBuffer(item) ? item.length : 0), 0);
  const bytes = roomFor(HEAD_BYTES + ITEM_BYTES_MAX * items.length + textBytes + 1);
  let at = HEAD_BYTES;
  for (const item of items) {
    const end = Buffer.isBuffer(item) ? putText(bytes, at, item) : putInteger(bytes, at, item);
    at = putItemLength(bytes, end, end - at);
  }
  at = bytes.writeUInt8(END, at);
  bytes.writeUInt16LE(Math.min(items.length, COUNT_UNKNOWN), bytes.writeUInt32LE(at));
  return bytes.subarray(0, at);
}

export const EMPTY_LISTPACK_BYTES = HEAD_BYTES + 1;

const withLength = (bytes: number): number => bytes + lengthBytes(bytes);

/** The size of a string in a listpack of Redis, which stores strings that spell integers as integers. */
export function packedTextBytes(bytes: Buffer, from: number, to: number): number {
  const integer = integerIn(bytes, from, to);
  if (integer !== undefined) return packedIntegerBytes(Number(integer));
  const length = to - from;
  return withLength(length + (length < 0x40 ? 1 : length < 0x1000 ? 2 : 5));
}

/** The size of an integer in a listpack written by Redis, which also uses a 13-bit form that `putInteger` lacks. */
export const packedIntegerBytes = (integer: number): number =>
  withLength(isOneByte(integer) ? 1 : fits(integer, 13) ? 2 : 1 + widthOf(integer));

const isOneByte = (integer: number | bigint): boolean => integer >= 0 && integer < 0x80;

const fits = (integer: number, bits: number): boolean => (integer << (32 - bits)) >> (32 - bits) === integer;

const widthOf = (integer: number): number =>
  INTEGER_BYTES.find((size) => size < 8 && fits(integer, 8 * size)) ?? 8;

function putText(bytes: Buffer, at: number, text: Buffer): number {
  const { length } = text;
  if (length < 0x40) return putBytes(bytes, bytes.writeUInt8(0x80 | length, at), text);
  if (length < 0x1000) return putBytes(bytes, bytes.writeUInt16BE(0xe000 | length, at), text);
  return putBytes(bytes, bytes.writeUInt32LE(length, bytes.writeUInt8(LONG, at)), text);
}

function putInteger(bytes: Buffer, at: number, integer: number | bigint): number {
  if (isOneByte(integer)) return bytes.writeUInt8(Number(integer), at);
  const size = widthOf(Number(integer));
  bytes[at] = INTEGERS + INTEGER_BYTES.indexOf(size);
  return size === 8
    ? bytes.writeBigInt64LE(BigInt.asIntN(64, BigInt(integer)), at + 1)
    : bytes.writeIntLE(Number(integer), at + 1, size);
}

/**
 * Writes the length at the end of an item. It is read backwards: seven bits per byte, and the eighth says that more
 * bytes precede.
 */
function putItemLength(bytes: Buffer, at: number, length: number): number {
  const size = lengthBytes(length);
  for (let index = 0; index < size; index += 1)
    bytes[at + index] = ((length >> (7 * (size - 1 - index))) & 0x7f) | (index > 0 ? 0x80 : 0);
  return at + size;
}
