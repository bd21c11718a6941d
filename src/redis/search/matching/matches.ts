/** Finds the docs that a query matches. Their scores and matched terms are computed lazily. */
import { addAll } from '../../../common/util/add-to.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Query } from '../query/query.ts';
import { seek } from '../structures/doc-id-lists.ts';
import { STEM_PREFIX } from '../text/vocabulary.ts';
import type { Distances } from '../vectors/vector-index.ts';
import type { Work } from '../work.ts';
import { evaluate, evaluateOptionals } from './evaluation.ts';
import type { MatchOptions } from './options.ts';
import { matchedBy, type Plan, type Word } from './plan.ts';
import { Planner } from './planner.ts';
import { scoresOf } from './scores.ts';
import { corpusOf, plainIdf } from './statistics.ts';
import type { DocIdList } from '../index/visible-docs.ts';

export type { MatchOptions };

export interface MatchedTerm {
  readonly text: string;
  readonly isStem: boolean;
  readonly idf: number;
}

/**
 * The vector distance of the match at an index of `Matches.docIds`. Undefined if the doc matches by another clause, and
 * NaN if its distance cannot be computed, as for a zero vector under COSINE.
 */
export type DistanceAt = (place: number) => number | undefined;

export interface Matches {
  readonly docIds: DocIdList;
  /** Vector distances, keyed by the name that the query gives them. */
  readonly distances: ReadonlyMap<string, DistanceAt>;
  readonly warnings: readonly string[];
  /** The score of each doc, in the order of `docIds`. */
  scores(): Work<Float64Array>;
  /** The words and stems by which a doc matches. */
  termsOf(docId: number): Work<readonly MatchedTerm[]>;
}

export function* match(query: Query, options: MatchOptions, snapshot: Snapshot): Work<Matches> {
  const planner = new Planner(options, snapshot);
  const plan = yield* planner.planOf(query);
  const docIds = yield* evaluate(plan, undefined, snapshot);
  if (planner.distances.size > 0) yield* evaluateOptionals(plan, snapshot);
  const distances = new Map<string, DistanceAt>();
  for (const [name, found] of planner.distances) distances.set(name, distancesBeside(docIds, found));
  const described = new Map<number, MatchedTerm>();
  return {
    docIds,
    distances,
    warnings: planner.terms.isCut ? ['Max prefix expansions limit was reached'] : [],
    scores: () => scoresOf(plan, options, snapshot),
    termsOf: (docId) => termsOf(plan, docId, described, snapshot),
  };
}

/** The distances by which a KNN query has chosen its matches. Undefined for any other query. */
export const nearnessOf = (query: Query, { distances }: Matches): DistanceAt | undefined =>
  query.kind === 'nearest' ? distances.get(query.distanceName ?? '') : undefined;

function distancesBeside(docIds: DocIdList, found: Distances): DistanceAt {
  if (found.docIds === docIds) return (place) => found.distances[place];
  return (place) => {
    const at = seek(found.docIds, docIds[place] ?? 0, 0);
    return found.docIds[at] === docIds[place] ? found.distances[at] : undefined;
  };
}

function* termsOf(
  plan: Plan,
  docId: number,
  described: Map<number, MatchedTerm>,
  snapshot: Snapshot,
): Work<MatchedTerm[]> {
  yield* evaluateOptionals(plan, snapshot);
  const terms: MatchedTerm[] = [];
  const pending = [plan];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    yield;
    const docIds = matchedBy(node);
    if (docIds[seek(docIds, docId, 0)] !== docId) continue;
    addAll(pending, node.children.toReversed());
    if (node.operator.kind !== 'word') continue;
    const term = described.get(node.operator.term) ?? (yield* describe(node.operator, node, snapshot));
    described.set(node.operator.term, term);
    terms.push(term);
  }
  return terms;
}

function* describe({ term, docIds }: Word, plan: Plan, snapshot: Snapshot): Work<MatchedTerm> {
  const { vocabulary, documentFrequencies } = snapshot.fields.text;
  const isStem = vocabulary.isStem(term);
  const text = vocabulary.dictionary.textOf(term).slice(isStem ? STEM_PREFIX.length : 0);
  snapshot.memory.take(text.length);
  const documents = plan.documents ?? (yield* documentFrequencies.of(docIds, term, snapshot));
  return { text, isStem, idf: plainIdf(documents, corpusOf(snapshot).count) };
}
