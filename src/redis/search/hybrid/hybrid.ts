/** FT.HYBRID: runs a text query and a vector query on one snapshot, and sends their best results through a pipeline. */
import { Double, Pairs, type Reply } from '../../../common/reply.ts';
import type { Prng } from '../../../common/util/prng.ts';
import { type Found, inputOf, type PipelineInput, runPipeline } from '../aggregation/aggregate.ts';
import { Result } from '../aggregation/stage.ts';
import { compareSortKeys } from '../expressions/value.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { match, type Matches } from '../matching/matches.ts';
import { tiesAmong } from '../results/order.ts';
import { sortedPlaces } from '../results/sorting.ts';
import { textOf } from '../schema/info.ts';
import type { Work } from '../work.ts';
import { combinedScoreOf, type Hit } from './combination.ts';
import type { HybridRequest } from './request.ts';
import { DISTANCE } from './vector-part.ts';

/** The scores for distances, by RediSearch's formulas. The nearest vector has the highest. */
const SIMILARITIES: Readonly<Record<HybridRequest['metric'], (distance: number) => number>> = {
  L2: (distance) => 1 / (1 + distance),
  IP: (distance) => (1 + (1 - distance)) / 2,
  COSINE: (distance) => (1 + (1 - distance)) / 2,
};

/** The memory of a hit, and of its merged result. */
const HIT_BYTES = 256;

/** A doc with its score, or its distance. */
export interface Ranked {
  readonly docId: number;
  readonly value: number;
}

/** The best results of both queries, in their order. */
export interface Rankings {
  readonly text: readonly Ranked[];
  readonly vectors: readonly Ranked[];
  readonly warnings: readonly string[];
}

export function hybrid(
  request: HybridRequest,
  snapshot: Snapshot,
  random: Prng,
  clock: () => number,
): Work<Reply> {
  return fuse(request, inputOf(request, snapshot, random), rankingsOf(request, snapshot), clock);
}

export function* fuse(
  request: HybridRequest,
  input: Omit<PipelineInput, 'find'>,
  rankings: Work<Rankings>,
  clock: () => number,
): Work<Reply> {
  const beganAt = clock();
  function* find(slots: number): Work<Found> {
    return merged(request, yield* rankings, input, slots);
  }
  const results = yield* runPipeline(request, { find, ...input });
  const warnings = results.failure === undefined ? results.warnings : [results.failure];
  return new Pairs([
    ['total_results', results.total],
    ['results', yield* results.maps()],
    ['warnings', warnings.map(textOf)],
    ['execution_time', new Double(clock() - beganAt)],
  ]);
}

/** The best come first, and of equal ones the older, or in a ring the one with the lower key. */
function merged(
  { combination, textScoreName, vectorScoreName, metric }: HybridRequest,
  rankings: Rankings,
  { memory, compareDocs = (a, b) => a - b }: Pick<PipelineInput, 'memory' | 'compareDocs'>,
  slots: number,
): Found {
  memory.take((rankings.text.length + rankings.vectors.length) * HIT_BYTES);
  const text = hitsOf(rankings.text, (score) => score);
  const vectors = hitsOf(rankings.vectors, SIMILARITIES[metric]);
  const rows = Array.from(new Set([...text.keys(), ...vectors.keys()]), (docId) => ({
    docId,
    score: combinedScoreOf(combination, text.get(docId), vectors.get(docId)),
  })).sort(
    (one, other) => compareSortKeys(one.score, other.score, -1) || compareDocs(one.docId, other.docId),
  );
  return {
    length: rows.length,
    warnings: rankings.warnings,
    resultAt(place) {
      const { docId, score } = rows[place] ?? { docId: 0, score: 0 };
      const result = Object.assign(new Result(docId, slots), { score });
      let slot = 0;
      if (textScoreName !== undefined) result.values[slot++] = text.get(docId)?.score;
      if (vectorScoreName !== undefined) result.values[slot++] = vectors.get(docId)?.score;
      if (combination.scoreName !== undefined) result.values[slot] = score;
      return result;
    },
  };
}

export function* rankingsOf(request: HybridRequest, snapshot: Snapshot): Work<Rankings> {
  const { query, vectorQuery, matchOptions, combination } = request;
  function* best({ docIds }: Matches, valueAt: (place: number) => number, sign: number): Work<Ranked[]> {
    const ties = tiesAmong(docIds, snapshot);
    const compare = (a: number, b: number): number =>
      compareSortKeys(valueAt(a), valueAt(b), sign) || ties(a, b);
    const places = yield* sortedPlaces(docIds.length, combination.window, compare, snapshot.memory);
    return Array.from(places, (place) => ({ docId: docIds[place] ?? 0, value: valueAt(place) }));
  }
  const words = yield* match(query, matchOptions, snapshot);
  const scores = yield* words.scores();
  const text = yield* best(words, (place) => scores[place] ?? 0, -1);
  const near = yield* match(vectorQuery, matchOptions, snapshot);
  const vectors = yield* best(near, (place) => near.distances.get(DISTANCE)?.(place) ?? NaN, 1);
  return {
    text,
    vectors: vectors.filter(({ value }) => !Number.isNaN(value)),
    warnings: [...new Set([...words.warnings, ...near.warnings])],
  };
}

const hitsOf = (ranking: readonly Ranked[], scoreOf: (value: number) => number): ReadonlyMap<number, Hit> =>
  new Map(ranking.map(({ docId, value }, index) => [docId, { rank: index + 1, score: scoreOf(value) }]));
