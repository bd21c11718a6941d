/**
 * Compiles an APPLY or FILTER expression into a function that evaluates it for one result row. The caller's `Scope`
 * says how to read a row's properties.
 */
import { unreachable } from '../../../common/invariant.ts';
import { type Pacer, OPERATION_BYTES } from './pacer.ts';
import { EvaluationError } from './evaluation-error.ts';
import { FUNCTIONS } from './functions/table.ts';
import { OPERATORS } from './operators.ts';
import type { Expression, Operation } from './parser.ts';
import { isArray, isTrue, NULL, numberOf, singleOf, type Value } from './value.ts';

export interface Scope<Result> {
  readonly pacer: Pacer;
  /** @throws CommandError if no result can have the property. */
  readerOf(name: string): (result: Result) => Value | undefined;
  /** Returns a function that lists the query terms found in a result's document. */
  termsReader(): (result: Result) => readonly string[];
}

/** @throws EvaluationError */
type Evaluator<Result> = (result: Result) => Value;

const MATCHED_TERMS_MAX = 100;

export function evaluatorOf<Result>(expression: Expression, scope: Scope<Result>): Evaluator<Result> {
  switch (expression.kind) {
    case 'literal':
      return () => expression.value;
    case 'property': {
      const read = scope.readerOf(expression.name);
      const missing = failing(
        `Could not find the value for a parameter name, consider using EXISTS if applicable for ${expression.name}`,
        true,
      );
      return (result) => read(result) ?? missing();
    }
    case 'not': {
      const operand = operandOf(expression.operand, scope);
      return (result) => Number(!isTrue(operand(result)));
    }
    case 'call':
      return callOf(expression.name, expression.args, scope);
    case 'chain':
      return (expression.operations[0]?.operator === '^' ? powerOf : chainOf)(
        expression.first,
        expression.operations,
        scope,
      );
    default:
      return unreachable(expression);
  }
}

const failing =
  (message: string, isMissingValue = false) =>
  (): never => {
    throw new EvaluationError(message, isMissingValue);
  };

/**
 * Compiles an operand, and charges its size to the pacer on each evaluation, because operators and functions take time
 * proportional to that size.
 */
function operandOf<Result>(expression: Expression, scope: Scope<Result>): Evaluator<Result> {
  const evaluate = evaluatorOf(expression, scope);
  return (result) => {
    const value = singleOf(evaluate(result));
    scope.pacer.spend(OPERATION_BYTES + comparedBytesOf(value));
    return value;
  };
}

function comparedBytesOf(value: Value): number {
  if (typeof value === 'string') return value.length;
  return isArray(value) ? comparedBytesOf(singleOf(value[0] ?? NULL)) : 0;
}

function chainOf<Result>(
  first: Expression,
  operations: readonly Operation[],
  scope: Scope<Result>,
): Evaluator<Result> {
  const start = operandOf(first, scope);
  const links = operations.map(({ operator, operand }) => ({
    operator,
    compute: OPERATORS[operator],
    right: operandOf(operand, scope),
  }));
  return (result) => {
    let value = start(result);
    scope.pacer.spendTime(links.length * OPERATION_BYTES);
    for (const { operator, compute, right } of links) {
      if (operator === '||' && isTrue(value)) value = 1;
      else if (operator === '&&' && !isTrue(value)) value = 0;
      else value = compute(value, right(result));
    }
    return value;
  };
}

function powerOf<Result>(
  first: Expression,
  operations: readonly Operation[],
  scope: Scope<Result>,
): Evaluator<Result> {
  const operands = [first, ...operations.map(({ operand }) => operand)].map((each) => operandOf(each, scope));
  return (result) =>
    operands
      .map((operand) => operand(result))
      .reduceRight((exponent, base) => OPERATORS['^'](base, exponent));
}

function callOf<Result>(name: string, args: readonly Expression[], scope: Scope<Result>): Evaluator<Result> {
  if (name === 'exists' && args.length === 1 && args[0]?.kind === 'property') {
    const read = scope.readerOf(args[0].name);
    return (result) => Number(read(result) !== undefined);
  }
  const operands = args.map((arg) => operandOf(arg, scope));
  const valuesOf = (result: Result): Value[] => operands.map((operand) => operand(result));
  const call = FUNCTIONS.get(name);
  if (call !== undefined) return (result) => call(valuesOf(result), scope.pacer);
  if (name === 'case') return caseOf(operands);
  const termsOf = scope.termsReader();
  return (result) => matchedTerms(valuesOf(result), termsOf(result));
}

function caseOf<Result>([
  condition,
  then,
  otherwise,
  excess,
]: readonly Evaluator<Result>[]): Evaluator<Result> {
  if (!condition || !then || !otherwise || excess)
    return failing('Function `case()` requires exactly 3 arguments');
  return (result) => (isTrue(condition(result)) ? then : otherwise)(result);
}

function matchedTerms(args: readonly Value[], terms: readonly string[]): Value {
  const wanted = args.length === 1 ? (numberOf(args[0]) ?? 0) : 0;
  return terms.length === 0
    ? NULL
    : terms.slice(0, Math.min(wanted >= 1 ? wanted : Infinity, MATCHED_TERMS_MAX));
}
