/** The values of FILTER expressions, and the operators on them. Strings have one character for each byte. */
import { numberIn } from '../../../../common/libc/numbers.ts';
import { draw } from '../../../../common/memory/drawing.ts';
import { occurrencesOf } from '../../../../common/util/occurrences.ts';

export const NULL = Symbol('null');

/** JSON's `true` and `false` are the numbers 1 and 0. */
export type Value = number | string | typeof NULL | readonly Value[];

/** A longer string never counts as a number. */
export const NUMERAL_LENGTH_MAX = 255;

export const isTrue = (value: Value): boolean => value !== 0 && value !== '' && value !== NULL;

/** Whatever is neither a number nor a string that spells one counts as 0. */
function numberOf(value: Value): number {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string' || value.length > NUMERAL_LENGTH_MAX || /\s$/.test(value)) return 0;
  return numberIn(value) ?? 0;
}

function areEqual(one: Value, other: Value): boolean {
  if (one === NULL || other === NULL || (typeof one === 'string' && typeof other === 'string'))
    return one === other;
  return numberOf(one) === numberOf(other);
}

function isIn(part: Value, whole: Value): boolean {
  if (typeof whole === 'object') return whole.some((element) => areEqual(part, element));
  if (typeof part !== 'string' || typeof whole !== 'string' || part.length > whole.length) return false;
  draw(part.length * Uint32Array.BYTES_PER_ELEMENT);
  return occurrencesOf(whole, part) > 0;
}

/** In C, unlike JavaScript, any power of 1 is 1, and so is an infinite power of -1. */
const powerOf = (base: number, exponent: number): number =>
  base === 1 || (base === -1 && Math.abs(exponent) === Infinity) ? 1 : base ** exponent;

export interface Operator {
  /** An operator with a higher precedence binds more tightly. */
  readonly precedence: number;
  readonly apply: (left: Value, right: Value) => number | boolean;
}

const onNumbers = (
  precedence: number,
  apply: (left: number, right: number) => number | boolean,
): Operator => ({
  precedence,
  apply: (left, right) => apply(numberOf(left), numberOf(right)),
});

const OR: Operator = { precedence: 1, apply: (left, right) => isTrue(left) || isTrue(right) };
const AND: Operator = { precedence: 2, apply: (left, right) => isTrue(left) && isTrue(right) };

/** The only operator that groups from the right. */
export const POWER = onNumbers(6, powerOf);

/** The only operator with one operand, which is its right one. */
export const NOT: Operator = { precedence: 7, apply: (_, right) => !isTrue(right) };

export const OPERATORS: ReadonlyMap<string, Operator> = new Map([
  ['or', OR],
  ['||', OR],
  ['and', AND],
  ['&&', AND],
  ['==', { precedence: 3, apply: areEqual }],
  ['!=', { precedence: 3, apply: (left, right) => !areEqual(left, right) }],
  ['in', { precedence: 3, apply: isIn }],
  ['<', onNumbers(3, (left, right) => left < right)],
  ['<=', onNumbers(3, (left, right) => left <= right)],
  ['>', onNumbers(3, (left, right) => left > right)],
  ['>=', onNumbers(3, (left, right) => left >= right)],
  ['+', onNumbers(4, (left, right) => left + right)],
  ['-', onNumbers(4, (left, right) => left - right)],
  ['*', onNumbers(5, (left, right) => left * right)],
  ['/', onNumbers(5, (left, right) => left / right)],
  ['%', onNumbers(5, (left, right) => left % right)],
  ['**', POWER],
  ['not', NOT],
  ['!', NOT],
]);
