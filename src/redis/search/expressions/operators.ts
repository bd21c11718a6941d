/** The binary operators of expressions. True is 1, and false is 0. */
import { power } from '../../../common/libc/power.ts';
import { EvaluationError } from './evaluation-error.ts';
import type { Operator } from './parser.ts';
import { compareValues, isTrue, NULL, numberOf, type Value } from './value.ts';

type Binary = (a: Value, b: Value) => number;

export const OPERATORS: Readonly<Record<Operator, Binary>> = {
  '&&': (a, b) => Number(isTrue(a) && isTrue(b)),
  '||': (a, b) => Number(isTrue(a) || isTrue(b)),
  '==': (a, b) => Number(isEqual(a, b)),
  '!=': (a, b) => Number(!isEqual(a, b)),
  '<': (a, b) => Number(compare(a, b) < 0),
  '<=': (a, b) => Number(compare(a, b) <= 0),
  '>': (a, b) => Number(compare(a, b) > 0),
  '>=': (a, b) => Number(compare(a, b) >= 0),
  '+': (a, b) => operandOf(a) + operandOf(b),
  '-': (a, b) => operandOf(a) - operandOf(b),
  '*': (a, b) => operandOf(a) * operandOf(b),
  '/': (a, b) => operandOf(a) / (operandOf(b) || NaN),
  '%': (a, b) => remainderOf(operandOf(a), operandOf(b)),
  '^': (a, b) => power(operandOf(a), operandOf(b)),
};

function operandOf(value: Value): number {
  const number = numberOf(value);
  if (number === undefined) throw new EvaluationError('Could not convert value to a number');
  return number;
}

const remainderOf = (a: number, b: number): number => (Math.trunc(a) % Math.trunc(b)) + 0;

/** If one operand is a number and the other cannot be converted to a number, returns that other operand. */
function inconvertibleOf(a: Value, b: Value): Value | undefined {
  if (typeof a !== 'number' && typeof b !== 'number') return undefined;
  const other = typeof a === 'number' ? b : a;
  return other !== NULL && numberOf(other) === undefined ? other : undefined;
}

const isEqual = (a: Value, b: Value): boolean =>
  inconvertibleOf(a, b) === undefined && compareValues(a, b) === 0;

function compare(a: Value, b: Value): number {
  const other = inconvertibleOf(a, b);
  if (other === undefined) return compareValues(a, b);
  throw new EvaluationError(
    `Error converting string '${typeof other === 'string' ? other : '(null)'}' to number`,
  );
}
