/** FT.HYBRID: runs a text query and a vector query on one snapshot, and sends their best results through a pipeline. */
import { Double, Pairs, type Reply } from '../../../common/reply.ts';
import type { Prng } from '../../../common/util/prng.ts';
import { type Found, runPipeline } from '../aggregation/aggregate.ts';
import { Result } from '../aggregation/stage.ts';
import { compareSortKeys } from '../expressions/value.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { match } from '../matching/matches.ts';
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

interface Ranking {
  /** By doc id. */
  readonly hits: ReadonlyMap<number, Hit>;
  readonly warnings: readonly string[];
}

export function* hybrid(
  request: HybridRequest,
  snapshot: Snapshot,
  random: Prng,
  clock: () => number,
): Work<Reply> {
  const beganAt = clock();
  const results = yield* runPipeline(request, snapshot, random, (slots) => merged(request, snapshot, slots));
  const warnings = results.failure === undefined ? results.warnings : [results.failure];
  return new Pairs([
    ['total_results', results.total],
    ['results', yield* results.maps()],
    ['warnings', warnings.map(textOf)],
    ['execution_time', new Double(clock() - beganAt)],
  ]);
}

/** The best come first, and of equal ones the older. */
function* merged(request: HybridRequest, snapshot: Snapshot, slots: number): Work<Found> {
  const { combination, textScoreName, vectorScoreName } = request;
  const text = yield* textRankingOf(request, snapshot);
  const vectors = yield* vectorRankingOf(request, snapshot);
  snapshot.memory.take((text.hits.size + vectors.hits.size) * HIT_BYTES);
  const rows = Array.from(new Set([...text.hits.keys(), ...vectors.hits.keys()]), (docId) => ({
    docId,
    score: combinedScoreOf(combination, text.hits.get(docId), vectors.hits.get(docId)),
  })).sort((one, other) => compareSortKeys(one.score, other.score, -1) || one.docId - other.docId);
  return {
    length: rows.length,
    warnings: [...new Set([...text.warnings, ...vectors.warnings])],
    resultAt(place) {
      const { docId, score } = rows[place] ?? { docId: 0, score: 0 };
      const result = Object.assign(new Result(docId, slots), { score });
      let slot = 0;
      if (textScoreName !== undefined) result.values[slot++] = text.hits.get(docId)?.score;
      if (vectorScoreName !== undefined) result.values[slot++] = vectors.hits.get(docId)?.score;
      if (combination.scoreName !== undefined) result.values[slot] = score;
      return result;
    },
  };
}

function* textRankingOf(
  { query, matchOptions, combination }: HybridRequest,
  snapshot: Snapshot,
): Work<Ranking> {
  const matches = yield* match(query, matchOptions, snapshot);
  const scores = yield* matches.scores();
  const byScore = (a: number, b: number): number => compareSortKeys(scores[a], scores[b], -1) || a - b;
  const best = yield* sortedPlaces(scores.length, combination.window, byScore, snapshot.memory);
  return { hits: hitsOf(best, matches.docIds, (place) => scores[place] ?? 0), warnings: matches.warnings };
}

function* vectorRankingOf(request: HybridRequest, snapshot: Snapshot): Work<Ranking> {
  const { vectorQuery, matchOptions, combination, metric } = request;
  const { docIds, distances, warnings } = yield* match(vectorQuery, matchOptions, snapshot);
  const distanceAt = (place: number): number => distances.get(DISTANCE)?.(place) ?? NaN;
  const byDistance = (a: number, b: number): number =>
    compareSortKeys(distanceAt(a), distanceAt(b), 1) || a - b;
  const best = yield* sortedPlaces(docIds.length, combination.window, byDistance, snapshot.memory);
  const measured = best.filter((place) => !Number.isNaN(distanceAt(place)));
  return { hits: hitsOf(measured, docIds, (place) => SIMILARITIES[metric](distanceAt(place))), warnings };
}

const hitsOf = (
  places: Uint32Array,
  docIds: ArrayLike<number>,
  scoreAt: (place: number) => number,
): Ranking['hits'] =>
  new Map(
    Array.from(places, (place, index) => [docIds[place] ?? 0, { rank: index + 1, score: scoreAt(place) }]),
  );
