/** The doubles of Redis, in all spellings that C's `strtod` reads: `1.5`, `1e3`, `0x1p3`, `-inf`. None is not a number. */
import { numberIn } from '../../lua/numbers.ts';

const BLANK_OR_ZERO_BYTE = /[\s\0]/;
const HAS_DIGIT = /\d/;
const IS_NOT_ZERO = /^[+-]?(?:[0.]*[1-9]|0x[0.]*[1-9a-f])/i;

/** There may be a hundred thousand of these, and JavaScript reads them like C. */
const IS_USUAL = /^-?\d{1,18}(?:\.\d{1,18})?$/;

/** Smaller doubles have fewer digits. */
const NORMAL_MIN = 2 ** -1022;

/** The double that these bytes spell; undefined if they do not spell one, or one that is too large or too small. */
export function doubleOf(bytes: Buffer): number | undefined {
  const text = bytes.toString('latin1');
  if (IS_USUAL.test(text)) return Number(text);
  const value = BLANK_OR_ZERO_BYTE.test(text) ? undefined : realIn(text);
  return value === undefined || isLost(text, value) ? undefined : value;
}

const isLost = (text: string, value: number): boolean =>
  value === 0 ? IS_NOT_ZERO.test(text) : !Number.isFinite(value) && HAS_DIGIT.test(text);

/**
 * An end of a range of scores. Redis reads these more leniently: up to a zero byte, also after blanks, nothing for 0, and what is
 * too large for infinity.
 */
export function endOf(bytes: Buffer): number | undefined {
  const [text = ''] = bytes.toString('latin1').split('\0', 1);
  if (text === '') return 0;
  return /\s$/.test(text) ? undefined : realIn(text);
}

/** By which SORT sorts. Redis reads it like an end of a range, and wants a double that has all its digits. */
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
