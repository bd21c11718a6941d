/** FT.AGGREGATE: finds the documents, and sends them through the pipeline. */
import type { Prng } from '../../../common/util/prng.ts';
import { searchError } from '../errors.ts';
import { Pacer } from '../expressions/pacer.ts';
import { EvaluationError } from '../expressions/evaluation-error.ts';
import { compareSortKeys } from '../expressions/value.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { match, type Matches } from '../matching/matches.ts';
import { sortedPlaces } from '../results/sorting.ts';
import type { Work } from '../work.ts';
import { AggregateResults } from './aggregated.ts';
import { Grouping } from './grouping.ts';
import { Pipeline } from './pipeline.ts';
import type { AggregateRequest } from './request.ts';
import { Result, type ResultSource } from './stage.ts';

export type { AggregateResults } from './aggregated.ts';
export { type AggregateRequest, parseAggregate } from './request.ts';

/** The documents that enter a pipeline. */
export interface Found extends Pick<ResultSource, 'length' | 'resultAt'> {
  readonly warnings: readonly string[];
  readonly termsOf?: Matches['termsOf'];
}

export const aggregate = (
  request: AggregateRequest,
  snapshot: Snapshot,
  random: Prng,
): Work<AggregateResults> =>
  runPipeline(request, snapshot, random, (slots) => matched(request, snapshot, slots));

/** `find` gets the number of values that a result must have room for. */
export function* runPipeline(
  request: AggregateRequest,
  snapshot: Snapshot,
  random: Prng,
  find: (slots: number) => Work<Found>,
): Work<AggregateResults> {
  const { memory, schema, settings } = snapshot;
  const resources = { memory, random, pacer: new Pacer(memory) };
  const pipeline = new Pipeline(request, snapshot, resources);
  if (request.cursor === undefined) pipeline.lastStage.limit(0, settings.maxAggregateResults);
  const found = yield* find(pipeline.firstProperties.names.length);
  const { termsOf } = found;
  const output = new AggregateResults(request, pipeline.properties.names, schema, resources);
  output.warnings = found.warnings;
  if (request.countsAll) pipeline.onFiltered = () => void (output.total -= 1);
  const source: ResultSource = {
    length: found.length,
    resultAt: (place) => {
      output.total += 1;
      return found.resultAt(place);
    },
    complete: pipeline.needsTerms && termsOf ? (result) => addTerms(result, termsOf) : undefined,
  };
  try {
    yield* run(pipeline, source, output);
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    const refusal = searchError(error.message);
    if (output.length === 0) throw refusal;
    // RediSearch would already have begun its reply, so clients expect the results so far, with a warning.
    output.failure = refusal.message;
  }
  return output;
}

function* run({ stages, lastStage }: Pipeline, documents: ResultSource, output: AggregateResults): Work {
  let source = documents;
  for (const { stage, sink } of stages) {
    yield* stage.run(source, sink);
    source = yield* sink.finish();
    if (sink instanceof Grouping) output.total = source.length;
  }
  yield* lastStage.run(source, output);
}

/** KNN matches are ordered by distance, all others by doc id. */
function* matched(request: AggregateRequest, snapshot: Snapshot, slots: number): Work<Found> {
  const { flags, query, distanceNames } = request;
  const { memory } = snapshot;
  const matches = yield* match(query, request.matchOptions, snapshot);
  const { docIds, distances, warnings } = matches;
  const scores = flags.has('ADDSCORES') || flags.has('WITHSCORES') ? yield* matches.scores() : undefined;
  const columns = distanceNames.map((name) => distances.get(name));
  if (flags.has('ADDSCORES')) columns.push((place) => scores?.[place]);
  const nearness = query.kind === 'nearest' ? distances.get(query.distanceName ?? '') : undefined;
  const order =
    nearness &&
    (yield* sortedPlaces(
      docIds.length,
      docIds.length,
      (a, b) => compareSortKeys(nearness(a), nearness(b), 1),
      memory,
    ));
  const resultAt = (place: number): Result => {
    const at = order?.[place] ?? place;
    const result = new Result(docIds[at] ?? 0, slots);
    if (scores !== undefined) result.score = scores[at] ?? 0;
    for (let slot = 0; slot < columns.length; slot += 1) result.values[slot] = columns[slot]?.(at);
    return result;
  };
  return { length: docIds.length, resultAt, warnings, termsOf: (docId) => matches.termsOf(docId) };
}

function* addTerms(result: Result, termsOf: Matches['termsOf']): Work {
  const terms = yield* termsOf(result.docId);
  result.terms = terms.map(({ text, isStem }) => (isStem ? `+${text}` : text));
}
