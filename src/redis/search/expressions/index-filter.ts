/** The FILTER of FT.CREATE, which chooses the documents of an index. */
import { Failure } from '../../../common/reply.ts';
import { Refusal } from '../../keyspace/refusal.ts';
import { parsePath } from '../../types/json/path/parser.ts';
import { type Definition, fieldNamed } from '../definition/definition.ts';
import type { SearchDocument } from '../document.ts';
import { valueOf } from '../results/loading.ts';
import { Budget } from './budget.ts';
import { EvaluationError } from './evaluation-error.ts';
import { evaluatorOf } from './evaluation.ts';
import { parseExpression } from './parser.ts';
import { isTrue, type Value } from './value.ts';

interface Candidate {
  readonly key: string;
  readonly document: SearchDocument;
}

/**
 * A document for which the expression has no value, such as one without a field that is compared, does not pass.
 * @throws Refusal if the expression is malformed.
 */
export function filterOf(
  definition: Definition,
): ((key: string, document: SearchDocument) => boolean) | undefined {
  if (definition.filter === undefined) return undefined;
  const budget = new Budget(undefined);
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
      if (error instanceof EvaluationError || error instanceof Refusal) return false;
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
  const path = identifier.startsWith('$') ? parsePath(Buffer.from(identifier, 'latin1')) : undefined;
  return ({ document }) => {
    if (document.kind === 'HASH') return budget.loaded(document.get(identifier)?.toString('latin1'));
    const [first] = path === undefined || path instanceof Failure ? [] : document.select(path);
    return budget.loaded(first && valueOf(first));
  };
}
