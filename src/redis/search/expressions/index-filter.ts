/** The FILTER of FT.CREATE, which chooses the documents of an index. */
import { type IndexSchema, fieldNamed } from '../schema/index-schema.ts';
import type { SearchDocument } from '../document.ts';
import { valueOf } from '../results/loading.ts';
import { Pacer } from './pacer.ts';
import { EvaluationError } from './evaluation-error.ts';
import { evaluatorOf, type Scope } from './evaluation.ts';
import { parseExpression, type Expression, type Operation } from './parser.ts';
import { isTrue, type Value, NULL } from './value.ts';

/** A filter runs at every replica after each write of a document, so it may do far less than a query. */
export const FILTER_MIB_MAX = 16;

type Condition = (candidate: Candidate) => boolean;

interface Candidate {
  readonly key: string;
  readonly document: SearchDocument;
}

/**
 * Compiles the filter into a predicate. It rejects a document on any error other than a missing field.
 * @throws CommandError if the expression is malformed. The predicate throws a `CommandError` if a document exceeds a
 * limit.
 */
export function filterOf(
  schema: IndexSchema,
): ((key: string, document: SearchDocument) => boolean) | undefined {
  if (schema.filter === undefined) return undefined;
  const pacer = new Pacer(undefined, FILTER_MIB_MAX);
  const holds = conditionOf(parseExpression(schema.filter), {
    pacer,
    readerOf: (name) => readerOf(name, schema, pacer),
    termsReader: () => () => [],
  });
  return (key, document) => {
    pacer.settle();
    try {
      return holds({ key, document });
    } catch (error) {
      if (error instanceof EvaluationError) return false;
      throw error;
    }
  };
}

function conditionOf(expression: Expression, scope: Scope<Candidate>): Condition {
  if (expression.kind === 'not') {
    const holds = conditionOf(expression.operand, scope);
    return (candidate) => !holds(candidate);
  }
  if (expression.kind !== 'chain' || !expression.operations.every(isLogical))
    return termOf(expression, scope);
  const first = conditionOf(expression.first, scope);
  const rest = expression.operations.map(({ operator, operand }) => ({
    isOr: operator === '||',
    holds: conditionOf(operand, scope),
  }));
  return (candidate) =>
    rest.reduce((soFar, { isOr, holds }) => (soFar === isOr ? soFar : holds(candidate)), first(candidate));
}

const isLogical = ({ operator }: Operation): boolean => operator === '&&' || operator === '||';

/**
 * The value of a term whose field is missing: such a field equals only NULL and "", and any other use of it is false.
 * RediSearch has no single reply to follow: it indexes such a document when it is written, but not in its first scan.
 */
function holdsIfMissing(term: Expression): boolean {
  if (term.kind !== 'chain' || term.operations.length > 1) return false;
  return term.operations.some(({ operator, operand }) => {
    const [field, other] = operand.kind === 'property' ? [operand, term.first] : [term.first, operand];
    if (field.kind !== 'property' || other.kind !== 'literal') return false;
    return operator === (other.value === NULL || other.value === '' ? '==' : '!=');
  });
}

function termOf(expression: Expression, scope: Scope<Candidate>): Condition {
  const evaluate = evaluatorOf(expression, scope);
  const ifMissing = holdsIfMissing(expression);
  return (candidate) => {
    try {
      return isTrue(evaluate(candidate));
    } catch (error) {
      if (error instanceof EvaluationError && error.isMissingValue) return ifMissing;
      throw error;
    }
  };
}

/** Unlike in LOAD, the value of a hash's NUMERIC field is a string here. */
function readerOf(
  name: string,
  schema: IndexSchema,
  pacer: Pacer,
): (candidate: Candidate) => Value | undefined {
  if (name === '__key') return ({ key }) => key;
  const identifier = fieldNamed(schema, name)?.identifier ?? name;
  return ({ document }) => {
    if (document.kind === 'HASH') return pacer.loaded(document.get(identifier)?.toString('latin1'));
    const [first] = identifier.startsWith('$') ? document.select(identifier) : [];
    return pacer.loaded(first && valueOf(first));
  };
}
