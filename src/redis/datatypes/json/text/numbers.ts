/**
 * Normalizes JSON numbers to the form in which RedisJSON stores and prints them: signed or unsigned 64-bit integers,
 * and doubles.
 *
 * A double always has a point or an exponent, so `1.0` stays a different text from `1`.
 */
import { INTEGER_MIN } from '../../../resp/parse/integer.ts';

const UNSIGNED_MAX = 2n ** 64n - 1n;

/** Any integer with at most this many characters is exact as a double. */
export const EXACT_DIGITS_MAX = 15;

/** The shortest text that reads back as this finite double. */
export function doubleText(value: number): string {
  const size = Math.abs(value);
  if (size === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  if (size < 1e-5 || size >= 1e16) return value.toExponential().replace('+', '');
  return Number.isInteger(value) ? `${value}.0` : String(value);
}

export const isIntegerText = (text: string): boolean => !/[.eE]/.test(text);

/** The compact form of a valid JSON number, or undefined if the number overflows a double. */
export function compactNumber(text: string): string | undefined {
  if (text.length <= 20 && text !== '-0' && isIntegerText(text)) {
    const integer = BigInt(text);
    if (integer >= INTEGER_MIN && integer <= UNSIGNED_MAX) return text;
  }
  const value = Number(text);
  return Number.isFinite(value) ? doubleText(value) : undefined;
}

/** The exact value of a compact number. */
export const numberOf = (text: string): number | bigint =>
  text.length > EXACT_DIGITS_MAX && isIntegerText(text) ? BigInt(text) : Number(text);
