/** The FILTER of FT.CREATE, which chooses the documents of an index. */
import { type Definition, fieldNamed } from '../definition/definition.ts';
import type { SearchDocument } from '../document.ts';
import { valueOf } from '../results/loading.ts';
import { Budget } from './budget.ts';
import { EvaluationError } from './evaluation-error.ts';
import { evaluatorOf } from './evaluation.ts';
import { parseExpression } from './parser.ts';
import { isTrue, type Value } from './value.ts';

/** A filter runs at every replica after each write of a document, so it may do far less than a query. */
const FILTER_MIB_MAX = 16;

interface Candidate {
  readonly key: string;
  readonly document: SearchDocument;
}

/**
 * Compiles the filter into a predicate. A document is rejected if the expression cannot be evaluated for it, for
 * example because a compared field is missing.
 * @throws Refusal if the expression is malformed. The predicate throws a Refusal if a document exceeds a limit.
 */
export function filterOf(
  definition: Definition,
): ((key: string, document: SearchDocument) => boolean) | undefined {
  if (definition.filter === undefined) return undefined;
  const budget = new Budget(undefined, FILTER_MIB_MAX);
  const evaluate = evaluatorOf<Candidate>(parseExpression(definition.filter), {
    budget,
    readerOf: (name) => readerOf(name, definition, budget),
    termsReader: () => () => [],
  });
  return (key, document) => {
    budget.settle();
    try {
      return isTrue(evaluate({ key, document }));
    } catch (error) {
      if (error instanceof EvaluationError) return false;
      throw error;
    }
  };
}

/** Unlike in LOAD, the value of a hash's NUMERIC field is a string here. */
function readerOf(
  name: string,
  definition: Definition,
  budget: Budget,
): (candidate: Candidate) => Value | undefined {
  if (name === '__key') return ({ key }) => key;
  const identifier = fieldNamed(definition, name)?.identifier ?? name;
  return ({ document }) => {
    if (document.kind === 'HASH') return budget.loaded(document.get(identifier)?.toString('latin1'));
    const [first] = identifier.startsWith('$') ? document.select(identifier) : [];
    return budget.loaded(first && valueOf(first));
  };
}
