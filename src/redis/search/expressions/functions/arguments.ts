/**
 * Validates the arguments of expression functions. As in RediSearch, the checks run per result row, so a query with no
 * results never fails them.
 */
import type { Pacer } from '../pacer.ts';
import { EvaluationError } from '../evaluation-error.ts';
import { NULL, type Value } from '../value.ts';

/**
 * A built-in function. Its arguments are never `MultiValue`s, and are already charged to the pacer. That charge also
 * covers a return value of the same size.
 */
export type Builtin = (args: readonly Value[], pacer: Pacer) => Value;

export function checkCount(name: string, args: readonly Value[], min: number, max = min): void {
  if (args.length < min || args.length > max)
    throw new EvaluationError(`Invalid arguments for function '${name}'`);
}

export function onlyArgument(name: string, args: readonly Value[]): Value {
  checkCount(name, args, 1);
  return args[0] ?? NULL;
}

export function stringAt(name: string, args: readonly Value[], at: number, check = 'STRING(v, 0)'): string {
  const value = args[at];
  if (typeof value !== 'string') throw wrongType(name, value, at, check);
  return value;
}

export function integerAt(name: string, args: readonly Value[], at: number): number {
  const value = args[at];
  if (typeof value !== 'number') throw wrongType(name, value, at, 'TYPE(v, RSValue_Number)');
  return Math.trunc(value) || 0;
}

/** The type codes that RediSearch prints in its error messages. */
const TYPE_CODES: Readonly<Record<string, number>> = { number: 1, string: 3, symbol: 4, object: 6 };

const wrongType = (name: string, value: Value | undefined, at: number, check: string): EvaluationError =>
  new EvaluationError(
    `Invalid type (${TYPE_CODES[typeof value] ?? 0}) for argument ${at} in function '${name}'. VALIDATE_ARG__${check} was false.`,
  );
