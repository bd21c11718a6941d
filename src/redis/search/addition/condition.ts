/** The IF of FT.ADD, an expression on the fields of the hash that is to be replaced. */
import { doubleOf } from '../../resp/parse/double.ts';
import { searchError } from '../errors.ts';
import { EvaluationError } from '../expressions/evaluation-error.ts';
import { evaluatorOf } from '../expressions/evaluation.ts';
import { propertiesIn } from '../expressions/lexer.ts';
import { Pacer } from '../expressions/pacer.ts';
import { checkExpressionBytes, parseExpression } from '../expressions/parser.ts';
import { isTrue, type Value } from '../expressions/value.ts';
import type { IndexSchema } from '../schema/index-schema.ts';

/** A condition is evaluated without a pause, so it may do far less than a query. */
const CONDITION_MIB_MAX = 16;

/** What a condition needs to know about a field of the index. */
export interface Binding {
  readonly name: string;
  readonly identifier: string;
  readonly kind: string;
}

type FieldReader = (identifier: string) => Buffer | undefined;

/** The fields of the index that a condition names. */
export function bindingsOf({ fields }: IndexSchema, condition: Buffer | undefined): readonly Binding[] {
  const names = new Set(condition === undefined ? [] : propertiesIn(sourceOf(condition)));
  return fields.filter(({ name }) => names.has(name));
}

/**
 * A condition that needs a field which the hash lacks does not hold.
 * @throws CommandError if the expression is malformed, or fails for another reason.
 */
export function holds(condition: Buffer, bindings: readonly Binding[], read: FieldReader): boolean {
  const pacer = new Pacer(undefined, CONDITION_MIB_MAX);
  const byName = new Map(bindings.map((binding) => [binding.name, binding]));
  const evaluate = evaluatorOf<FieldReader>(parseExpression(sourceOf(condition)), {
    pacer,
    readerOf(name) {
      const binding = byName.get(name);
      if (binding === undefined) throw searchError(`Property \`${name}\` not loaded nor in pipeline`);
      return () => valueOf(binding, read(binding.identifier), pacer);
    },
    termsReader: () => () => [],
  });
  try {
    return isTrue(evaluate(read));
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    if (error.isMissingValue) return false;
    throw searchError(error.message);
  }
}

function sourceOf(condition: Buffer): string {
  checkExpressionBytes(condition.length);
  return condition.toString('latin1');
}

function valueOf({ kind }: Binding, bytes: Buffer | undefined, pacer: Pacer): Value | undefined {
  if (bytes === undefined) return undefined;
  pacer.spend(bytes.length);
  return (kind === 'NUMERIC' ? doubleOf(bytes) : undefined) ?? bytes.toString('latin1');
}
