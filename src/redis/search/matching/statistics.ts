/**
 * Index-wide statistics for scoring, such as inverse document frequency (IDF). Only docs visible to the query are
 * counted.
 */
import type { Snapshot } from '../index/snapshot.ts';
import type { Work } from '../work.ts';
import type { CorpusSize } from './corpus.ts';
import type { Plan } from './plan.ts';

/** The documents over which scores are computed: in a ring, those of all slaves. */
export const corpusOf = (snapshot: Snapshot): CorpusSize => snapshot.lexicon?.corpus ?? snapshot;

export type Idf = (documents: number, total: number) => number;

/** The IDF, rounded down to an integer. RediSearch overcounts the documents by one, hence `total + 1`. */
export const plainIdf: Idf = (documents, total) => 31 - Math.clz32(1 + (total + 1) / documents);

/** The IDF of BM25STD. As in RediSearch, the logarithm's argument is computed in single precision. */
export const bm25Idf: Idf = (documents, total) =>
  Math.log(Math.fround(1 + Math.fround((total - documents + 0.5) / (documents + 0.5))));

/**
 * Sets the `idf` of words and tags. Also sorts the children of intersections as RediSearch does, because the proximity
 * penalty depends on which children are adjacent. Returns an upper bound on the number of documents that the node
 * matches.
 */
export function* addStatistics(plan: Plan, idf: Idf, snapshot: Snapshot): Work<number> {
  const { operator } = plan;
  const { count } = corpusOf(snapshot);
  if ('docIds' in operator) {
    const key = operator.kind === 'word' ? operator.term : operator.key;
    const documents =
      plan.documents ?? (yield* snapshot.fields.text.documentFrequencies.of(operator.docIds, key, snapshot));
    plan.idf = idf(documents, count);
    return documents;
  }
  if (operator.kind === 'not') return count;
  const counted: Counted[] = [];
  for (const child of plan.children) {
    counted.push({ child, documents: yield* addStatistics(child, idf, snapshot) });
    yield;
  }
  if (operator.kind === 'union' || operator.kind === 'expansion')
    return counted.reduce((sum, { documents }) => sum + documents, 0);
  if (operator.kind !== 'intersection') return count;
  if (!operator.isInOrder)
    plan.children = counted.sort((a, b) => rankOf(a) - rankOf(b)).map(({ child }) => child);
  return counted.reduce((least, { documents }) => Math.min(least, documents), Infinity);
}

interface Counted {
  readonly child: Plan;
  readonly documents: number;
}

const rankOf = ({ child, documents }: Counted): number =>
  child.operator.kind === 'intersection' ? 0 : documents;
