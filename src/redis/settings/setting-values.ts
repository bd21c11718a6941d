/**
 * Parsers for the values of Redis settings. Each returns the normal form that CONFIG GET shows, or Redis' error text.
 * The normal form is never longer than the input.
 */
import { memoryValueOf } from '../../common/maxmemory.ts';
import { type Integer, INTEGER_MAX, integerOf } from '../resp/parse/integer.ts';
import { isKeyword } from '../resp/parse/keyword.ts';

export type ParsedValue = { readonly value: string } | { readonly why: string };
export type Reader = (bytes: Buffer) => ParsedValue;

export const INT_MAX = 2 ** 31 - 1;

const within = (value: Integer, min: Integer, max: Integer): ParsedValue =>
  value < min || value > max
    ? { why: `argument must be between ${min} and ${max} inclusive` }
    : { value: `${value}` };

export const integer =
  (min: Integer = 0, max: Integer = INTEGER_MAX): Reader =>
  (bytes) => {
    const found = integerOf(bytes);
    return found === undefined
      ? { why: "argument couldn't be parsed into an integer" }
      : within(found, min, max);
  };

/** Bytes, such as `100mb`. */
export const size =
  (min: Integer = 0, max: Integer = INTEGER_MAX): Reader =>
  (bytes) => {
    const found = memoryValueOf(bytes.toString('latin1'));
    return found === undefined ? { why: 'argument must be a memory value' } : within(found, min, max);
  };

const wordIn = (words: readonly string[], bytes: Buffer, why: string): ParsedValue => {
  const value = words.find((word) => isKeyword(bytes, word));
  return value === undefined ? { why } : { value };
};

export const yesOrNo: Reader = (bytes) => wordIn(['yes', 'no'], bytes, "argument must be 'yes' or 'no'");

export const oneOf =
  (...words: readonly string[]): Reader =>
  (bytes) =>
    wordIn(words, bytes, `argument(s) must be one of the following: ${words.join(', ')}`);

const SAVE_POINTS_BYTES_MAX = 1_024;

/** When to save: `seconds changes`, any number of times. */
export const savePoints: Reader = (bytes) => {
  const text = bytes.length > SAVE_POINTS_BYTES_MAX ? '?' : bytes.toString('latin1');
  const value = text.replaceAll(/\b0+(?=\d)/g, '');
  return /^([1-9]\d* \d+( (?!$)|$))*$/.test(value) ? { value } : { why: 'Invalid save parameters' };
};

/** The keyspace event classes that the flag `A` stands for, in the order in which Redis shows them. */
const ALL_EVENTS = 'g$lshzxetd';

/** The classes that `A` leaves out, and the kinds of channels. */
const OTHER_FLAGS = 'nocKEmSTIV';

/**
 * Parses `notify-keyspace-events`, and normalises the order of its flags: `KEA` becomes `AKE`. The class `a` is dropped,
 * because it is that of arrays, which Piazza lacks. The error is Valkey's.
 */
export const events: Reader = (bytes) => {
  const letters = new Set(bytes.toString('latin1'));
  if ([...letters].some((letter) => !`Aa${ALL_EVENTS}${OTHER_FLAGS}`.includes(letter)))
    return { why: "Invalid event class character. Use 'Ag$lshzxeKEtmdn'." };
  const chosen = (among: string): string =>
    among.replaceAll(/./g, (letter) => (letters.has(letter) ? letter : ''));
  const hasAll = letters.has('A') || chosen(ALL_EVENTS) === ALL_EVENTS;
  return { value: `${hasAll ? 'A' : chosen(ALL_EVENTS)}${chosen(OTHER_FLAGS)}` };
};
