/**
 * The integers of Redis: 64 bits, signed, and in the only spelling that Redis accepts. That is without leading zeros, a
 * plus sign or blanks, and not `-0`.
 *
 * Integers that a double holds exactly are plain numbers, and only larger ones are bigints. So ordinary counters need
 * no allocation.
 *
 * Invariant: an `Integer` is a bigint only if it is not safe as a number.
 */

/** A 64-bit integer. */
export type Integer = number | bigint;

export const INTEGER_MAX = 2n ** 63n - 1n;
export const INTEGER_MIN = -(2n ** 63n);

/** A number holds every integer of up to this many digits exactly. */
const SAFE_DIGITS = 15;
const DIGITS_MAX = 19;

const MINUS = 0x2d;
const ZERO = 0x30;

/** Parses an integer; undefined if the text is invalid. */
export function integerOf(bytes: Buffer): Integer | undefined {
  return integerIn(bytes, 0, bytes.length);
}

/** Reads a part of these bytes as `integerOf` does, without making a Buffer of it. */
export function integerIn(bytes: Buffer, start: number, end: number): Integer | undefined {
  const negative = bytes[start] === MINUS;
  const from = negative ? start + 1 : start;
  const digits = end - from;
  if (digits < 1 || digits > DIGITS_MAX) return undefined;
  if (bytes[from] === ZERO) return end - start === 1 ? 0 : undefined;
  let value = 0;
  for (let index = from; index < end; index += 1) {
    const digit = (bytes[index] ?? 0) - ZERO;
    if (digit < 0 || digit > 9) return undefined;
    value = value * 10 + digit;
  }
  if (digits <= SAFE_DIGITS) return negative ? -value : value;
  return inRange(BigInt(bytes.toString('latin1', start, end)));
}

/** The sum; undefined if it needs more than 64 bits. */
export function add(a: Integer, b: Integer): Integer | undefined {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Number.isSafeInteger(sum)) return sum;
  }
  return inRange(BigInt(a) + BigInt(b));
}

/** Returns undefined for the smallest integer, whose negation overflows. */
export function negate(a: Integer): Integer | undefined {
  if (typeof a === 'number') return a === 0 ? 0 : -a;
  return inRange(-a);
}

/** Converts a bigint to an `Integer`; undefined if it needs more than 64 bits. */
export function inRange(value: bigint): Integer | undefined {
  if (value > INTEGER_MAX || value < INTEGER_MIN) return undefined;
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}
