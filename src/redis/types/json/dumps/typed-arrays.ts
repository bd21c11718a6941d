/** CBOR typed arrays (RFC 8746), and the text of each number as RedisJSON prints it. */
import { doubleText } from '../text/numbers.ts';

export interface NumberType {
  readonly bytes: number;
  readonly textAt: (bytes: Buffer, at: number) => string;
}

/** JSON has no infinity or NaN, so these become `null`. */
export const floatText = (value: number): string => (Number.isFinite(value) ? doubleText(value) : 'null');

/** Rounds to more and more digits, until the result reads back as the same 16-bit or 32-bit float (`isSame`). */
function shortest(value: number, digitsMin: number, isSame: (rounded: number) => boolean): number {
  if (value === 0 || !Number.isFinite(value)) return value;
  for (let digits = digitsMin; ; digits += 1) {
    const rounded = Number(value.toPrecision(digits));
    if (isSame(rounded)) return rounded;
  }
}

/**
 * The smallest normal 32-bit float. Normal floats preserve any six decimal digits, so the search for their shortest
 * text can start at six digits without missing a shorter text.
 */
const NORMAL_SINGLE_MIN = 2 ** -126;

function singleText(value: number): string {
  const digitsMin = Math.abs(value) < NORMAL_SINGLE_MIN ? 1 : 6;
  return floatText(shortest(value, digitsMin, (rounded) => Math.fround(rounded) === value));
}

const SIGN = 0x80_00;

/**
 * A 16-bit float: a sign, an exponent, and a fraction of `fractionBits` bits. Whole numbers are printed with all their
 * digits.
 */
function halfType(fractionBits: number): NumberType {
  const unit = 2 ** fractionBits;
  const exponentMax = SIGN / unit - 1;
  const sizeOf = (bits: number): number => {
    const exponent = Math.floor(bits / unit);
    const fraction = (bits % unit) / unit;
    if (exponent === exponentMax) return Infinity;
    return (exponent === 0 ? 2 * fraction : 1 + fraction) * 2 ** (exponent - (exponentMax >> 1));
  };
  const printedOf = (bits: number): number => {
    const size = sizeOf(bits);
    if (Number.isInteger(size)) return size;
    const lowest = (sizeOf(bits - 1) + size) / 2;
    const highest = (size + sizeOf(bits + 1)) / 2;
    return shortest(size, 1, (rounded) => rounded > lowest && rounded < highest);
  };
  return {
    bytes: 2,
    textAt(bytes, at) {
      const bits = bytes.readUInt16LE(at);
      return floatText(bits < SIGN ? printedOf(bits) : -printedOf(bits - SIGN));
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
  [85, { bytes: 4, textAt: (bytes, at) => singleText(bytes.readFloatLE(at)) }],
  [86, { bytes: 8, textAt: (bytes, at) => floatText(bytes.readDoubleLE(at)) }],
  [0x1_00_00, halfType(7)],
]);
