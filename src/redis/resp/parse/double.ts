/** The doubles of Redis, in all spellings that C's `strtod` reads: `1.5`, `1e3`, `0x1p3`, `-inf`. NaN is refused. */
import { numberIn } from '../../../common/libc/numbers.ts';

const BLANK_OR_ZERO_BYTE = /[\s\0]/;
const HAS_DIGIT = /\d/;
const IS_NOT_ZERO = /^[+-]?(?:[0.]*[1-9]|0x[0.]*[1-9a-f])/i;

/** Plain decimals, which JavaScript and C parse alike. They get a fast path, as one command may contain very many. */
const IS_USUAL = /^-?\d{1,18}(?:\.\d{1,18})?$/;

/** The smallest normal double. Smaller ones (subnormals) lose precision. */
const NORMAL_MIN = 2 ** -1022;

/** Parses a double. Returns undefined if the text is invalid, overflows or underflows. */
export function doubleOf(bytes: Buffer): number | undefined {
  const text = bytes.toString('latin1');
  if (IS_USUAL.test(text)) return Number(text);
  const value = BLANK_OR_ZERO_BYTE.test(text) ? undefined : realIn(text);
  return value === undefined || isLost(text, value) ? undefined : value;
}

const isLost = (text: string, value: number): boolean =>
  value === 0 ? IS_NOT_ZERO.test(text) : !Number.isFinite(value) && HAS_DIGIT.test(text);

/**
 * Parses a bound of a score range. Redis is more lenient here: it stops at a zero byte, skips leading blanks, reads an
 * empty string as 0, and an overflow as infinity.
 */
export function endOf(bytes: Buffer): number | undefined {
  const [text = ''] = bytes.toString('latin1').split('\0', 1);
  if (text === '') return 0;
  return /\s$/.test(text) ? undefined : realIn(text);
}

/** Parses a weight for SORT. Redis reads it like a range bound, but refuses overflow, underflow and subnormals. */
export function weightOf(bytes: Buffer): number | undefined {
  const text = bytes.toString('latin1');
  if (IS_USUAL.test(text)) return Number(text);
  const value = endOf(bytes);
  if (value === undefined || isLost(text, value)) return undefined;
  return value === 0 || Math.abs(value) >= NORMAL_MIN ? value : undefined;
}

function realIn(text: string): number | undefined {
  const value = numberIn(text);
  return Number.isNaN(value) ? undefined : value;
}
