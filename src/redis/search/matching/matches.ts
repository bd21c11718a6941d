/** Finds the rows that a query matches. Their scores and matched terms are computed lazily. */
import { addAll } from '../../../common/util/add-to.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Query } from '../query/query.ts';
import { seek } from '../structures/row-lists.ts';
import { STEM_PREFIX } from '../text/vocabulary.ts';
import type { Distances } from '../vectors/vector-index.ts';
import type { Work } from '../work.ts';
import { evaluate, evaluateOptionals } from './evaluation.ts';
import type { MatchOptions } from './options.ts';
import { emptyNode, matchedBy, type Plan, type Word } from './plan.ts';
import { Planner } from './planner.ts';
import { scoresOf } from './scores.ts';
import { plainIdf } from './statistics.ts';
import type { RowList } from '../index/visible-rows.ts';

export type { MatchOptions };

export interface MatchedTerm {
  readonly text: string;
  readonly isStem: boolean;
  readonly idf: number;
}

/**
 * The vector distance of the match at an index of `Matches.rows`. Undefined if the row matches by another clause, and NaN
 * if its distance cannot be computed, as for a zero vector under COSINE.
 */
export type DistanceAt = (place: number) => number | undefined;

export interface Matches {
  readonly rows: RowList;
  /** Vector distances, keyed by the name that the query gives them. */
  readonly distances: ReadonlyMap<string, DistanceAt>;
  readonly warnings: readonly string[];
  /** The score of each row, in the order of `rows`. */
  scores(): Work<Float64Array>;
  /** The words and stems by which a row matches. */
  termsOf(row: number): Work<readonly MatchedTerm[]>;
}

export function* match(query: Query, options: MatchOptions, snapshot: Snapshot): Work<Matches> {
  const planner = new Planner(options, snapshot);
  const scope = { textFields: undefined, isVerbatim: options.isVerbatim };
  const plan = (yield* planner.plan(query, scope)) ?? emptyNode();
  const rows = yield* evaluate(plan, undefined, snapshot);
  if (planner.distances.size > 0) yield* evaluateOptionals(plan, snapshot);
  const distances = new Map<string, DistanceAt>();
  for (const [name, found] of planner.distances) distances.set(name, distancesBeside(rows, found));
  const described = new Map<number, MatchedTerm>();
  return {
    rows,
    distances,
    warnings: planner.terms.isCut ? ['Max prefix expansions limit was reached'] : [],
    scores: () => scoresOf(plan, options, snapshot),
    termsOf: (row) => termsOf(plan, row, described, snapshot),
  };
}

function distancesBeside(rows: RowList, found: Distances): DistanceAt {
  if (found.rows === rows) return (place) => found.distances[place];
  return (place) => {
    const at = seek(found.rows, rows[place] ?? 0, 0);
    return found.rows[at] === rows[place] ? found.distances[at] : undefined;
  };
}

function* termsOf(
  plan: Plan,
  row: number,
  described: Map<number, MatchedTerm>,
  snapshot: Snapshot,
): Work<MatchedTerm[]> {
  yield* evaluateOptionals(plan, snapshot);
  const terms: MatchedTerm[] = [];
  const pending = [plan];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    yield;
    const rows = matchedBy(node);
    if (rows[seek(rows, row, 0)] !== row) continue;
    addAll(pending, node.children.toReversed());
    if (node.operator.kind !== 'word') continue;
    const term = described.get(node.operator.term) ?? (yield* describe(node.operator, snapshot));
    described.set(node.operator.term, term);
    terms.push(term);
  }
  return terms;
}

function* describe({ term, rows }: Word, snapshot: Snapshot): Work<MatchedTerm> {
  const { vocabulary, documentFrequencies } = snapshot.fields.text;
  const isStem = vocabulary.isStem(term);
  const text = vocabulary.dictionary.textOf(term).slice(isStem ? STEM_PREFIX.length : 0);
  snapshot.memory.take(text.length);
  return { text, isStem, idf: plainIdf(yield* documentFrequencies.of(rows, term, snapshot), snapshot.count) };
}
