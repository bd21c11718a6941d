/**
 * CBOR typed arrays (RFC 8746), and the text of each number.
 *
 * RedisJSON stores an array of floats in the narrowest type that holds all of them exactly. So each float is read as the
 * double with the same value: a shorter text that gives the same 16 or 32 bits would be another number.
 */
import { doubleText } from '../text/numbers.ts';

export interface NumberType {
  readonly bytes: number;
  readonly textAt: (bytes: Buffer, at: number) => string;
}

/** JSON has no infinity or NaN, so these become `null`. */
export const floatText = (value: number): string => (Number.isFinite(value) ? doubleText(value) : 'null');

const SIGN = 0x80_00;

/** A 16-bit float: a sign, an exponent, and a fraction of `fractionBits` bits. */
function halfType(fractionBits: number): NumberType {
  const unit = 2 ** fractionBits;
  const exponentMax = SIGN / unit - 1;
  const sizeOf = (bits: number): number => {
    const exponent = Math.floor(bits / unit);
    const fraction = (bits % unit) / unit;
    if (exponent === exponentMax) return Infinity;
    return (exponent === 0 ? 2 * fraction : 1 + fraction) * 2 ** (exponent - (exponentMax >> 1));
  };
  return {
    bytes: 2,
    textAt(bytes, at) {
      const bits = bytes.readUInt16LE(at);
      return floatText(bits < SIGN ? sizeOf(bits) : -sizeOf(bits - SIGN));
    },
  };
}

const unsigned = (size: number): NumberType => ({
  bytes: size,
  textAt: (bytes, at) => String(size === 8 ? bytes.readBigUInt64LE(at) : bytes.readUIntLE(at, size)),
});

const signed = (size: number): NumberType => ({
  bytes: size,
  textAt: (bytes, at) => String(size === 8 ? bytes.readBigInt64LE(at) : bytes.readIntLE(at, size)),
});

/** The number types by CBOR tag. RedisJSON writes little-endian, and has a tag of its own for bfloat16. */
export const NUMBER_TYPES: ReadonlyMap<unknown, NumberType> = new Map<number, NumberType>([
  [64, unsigned(1)],
  [69, unsigned(2)],
  [70, unsigned(4)],
  [71, unsigned(8)],
  [72, signed(1)],
  [77, signed(2)],
  [78, signed(4)],
  [79, signed(8)],
  [84, halfType(10)],
  [85, { bytes: 4, textAt: (bytes, at) => floatText(bytes.readFloatLE(at)) }],
  [86, { bytes: 8, textAt: (bytes, at) => floatText(bytes.readDoubleLE(at)) }],
  [0x1_00_00, halfType(7)],
]);
