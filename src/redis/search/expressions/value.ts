/**
 * The values of properties in query results, and conversions between them. A missing property is `undefined`, which is
 * distinct from `NULL`.
 */
import type { Reply } from '../../../common/reply.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { fixed, general, infinite, numberIn } from '../../../common/libc/numbers.ts';

/** JSON's null, the key of a group whose documents lack the property, or what a function gives for a wrong type. */
export const NULL = Symbol('NULL');

/**
 * The matches of a JSON path in dialect 3 and later. Computations use the first match, while replies contain the JSON
 * text of all matches.
 */
export class MultiValue {
  readonly first: Value;
  readonly text: string;
  constructor(first: Value, text: string) {
    this.first = first;
    this.text = text;
  }
}

/** Strings are binary (latin1): one character per byte. */
export type Value = number | string | typeof NULL | MultiValue | readonly Value[];

export const isArray = (value: Value | undefined): value is readonly Value[] => Array.isArray(value);

export const singleOf = (value: Value): Value => (value instanceof MultiValue ? value.first : value);

/** Formats a 64-bit integer exactly, and any other number with 12 significant digits. */
export function numberText(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  if (Number.isInteger(value) && value >= -(2 ** 63) && value < 2 ** 63) return BigInt(value).toString();
  const shortest = String(value);
  return shortest.length <= 13 && Math.abs(value) >= 1e-4 && Math.abs(value) < 1e12
    ? shortest
    : general(value, 12);
}

export function numberOf(value: Value | undefined): number | undefined {
  if (typeof value === 'number') return value;
  if (value instanceof MultiValue) return numberOf(value.first);
  return typeof value === 'string' ? parseNumber(value) : undefined;
}

/** Reads like C's `strtod`, for which the empty string is 0. */
function parseNumber(text: string): number | undefined {
  if (text === '') return 0;
  if (text.charCodeAt(text.length - 1) <= 32) return undefined;
  const number = numberIn(text);
  const isOverflow = (number === Infinity || number === -Infinity) && /\d/.test(text);
  return isOverflow ? undefined : number;
}

export function textOf(value: Value): string {
  const single = singleOf(value);
  if (typeof single === 'number') return numberText(single);
  return typeof single === 'string' ? single : '';
}

export function isTrue(value: Value): boolean {
  if (typeof value === 'number') return value !== 0;
  if (value instanceof MultiValue) return isTrue(value.first);
  return value !== NULL && value.length > 0;
}

const order = <T extends number | string>(a: T, b: T): number => (a < b ? -1 : Number(a > b));

/** The comparator of SORTBY, where `sign` is -1 for DESC. A key that is missing or NaN comes last in both directions. */
export function compareSortKeys(a: Value | undefined, b: Value | undefined, sign: number): number {
  return hasOrder(a) && hasOrder(b) ? sign * compareValues(a, b) : Number(hasOrder(b)) - Number(hasOrder(a));
}

const hasOrder = (value: Value | undefined): value is Value => value !== undefined && !Number.isNaN(value);

/** NULL is the smallest value, and arrays are compared by their first elements. */
export function compareValues(a: Value, b: Value): number {
  if (typeof a === 'number' && typeof b === 'number') return order(a, b);
  if (typeof a === 'string' && typeof b === 'string') return order(a, b);
  return compareMixed(singleOf(a), singleOf(b));
}

function compareMixed(a: Value, b: Value): number {
  if (a === NULL || b === NULL) return Number(b === NULL) - Number(a === NULL);
  if (isArray(a) && isArray(b)) return compareArrays(a, b);
  if (typeof a === 'number' || typeof b === 'number') {
    const left = numberOf(a);
    const right = numberOf(b);
    if (left !== undefined && right !== undefined) return order(left, right);
  }
  return order(comparedTextOf(a), comparedTextOf(b));
}

const compareArrays = (a: readonly Value[], b: readonly Value[]): number =>
  a[0] === undefined || b[0] === undefined ? order(a.length, b.length) : compareValues(a[0], b[0]);

function comparedTextOf(value: Value): string {
  if (typeof value !== 'number') return textOf(value);
  return Number.isFinite(value) ? fixed(value, 6) : infinite(value);
}

export function replyOf(value: Value): Reply {
  if (value === NULL) return undefined;
  if (isArray(value)) return value.map(replyOf);
  return bytesOfText(value instanceof MultiValue ? value.text : textOf(value));
}

/** The approximate memory used by a value, in bytes. */
export function weightOf(value: Value | undefined | readonly (Value | undefined)[]): number {
  if (typeof value === 'string') return 32 + value.length;
  return typeof value === 'object' ? objectWeightOf(value) : 24;
}

function objectWeightOf(value: MultiValue | readonly (Value | undefined)[]): number {
  if (value instanceof MultiValue) return 64 + value.text.length + weightOf(value.first);
  let weight = 56;
  for (const element of value) weight += weightOf(element);
  return weight;
}
