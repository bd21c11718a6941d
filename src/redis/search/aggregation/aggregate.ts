/** FT.AGGREGATE: finds the documents, and sends them through the pipeline. */
import type { Prng } from '../../../common/util/prng.ts';
import { searchError } from '../errors.ts';
import { Pacer } from '../expressions/pacer.ts';
import { EvaluationError } from '../expressions/evaluation-error.ts';
import { compareSortKeys } from '../expressions/value.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { match, type Matches, nearnessOf } from '../matching/matches.ts';
import { sortedPlaces } from '../results/sorting.ts';
import type { Work } from '../work.ts';
import { AggregateResults } from './aggregated.ts';
import { type DocumentValues, SnapshotValues } from './document-values.ts';
import { Grouping } from './grouping.ts';
import { Pipeline } from './pipeline.ts';
import type { AggregateRequest } from './request.ts';
import { type Resources, Result, type ResultSource } from './stage.ts';

export type { AggregateResults } from './aggregated.ts';
export { type AggregateRequest, parseAggregate } from './request.ts';

/** The documents that enter a pipeline. */
export interface Found extends Pick<ResultSource, 'length' | 'resultAt'> {
  readonly warnings: readonly string[];
  readonly termsOf?: ((docId: number) => Work<readonly string[]>) | undefined;
  /** The number of further documents that count for the total, and that slaves have kept back. */
  readonly unsent?: number;
}

/** What a pipeline runs on: a snapshot, or the rows of a ring's slaves. */
export interface PipelineInput extends Pick<Snapshot, 'memory' | 'settings'>, Omit<Resources, 'pacer'> {
  valuesFor(pacer: Pacer): DocumentValues;
  /** Gets the number of values that a result must have room for. */
  find(slots: number): Work<Found>;
}

export const aggregate = (
  request: AggregateRequest,
  snapshot: Snapshot,
  random: Prng,
): Work<AggregateResults> =>
  runPipeline(request, {
    find: (slots) => matched(request, snapshot, slots),
    ...inputOf(request, snapshot, random),
  });

export const inputOf = (
  { isMultiValued }: AggregateRequest,
  snapshot: Snapshot,
  random: Prng,
): Omit<PipelineInput, 'find'> => ({
  memory: snapshot.memory,
  settings: snapshot.settings,
  random,
  valuesFor: (pacer) => new SnapshotValues(snapshot, isMultiValued, pacer),
});

export function* runPipeline(request: AggregateRequest, input: PipelineInput): Work<AggregateResults> {
  const { memory, settings, random, compareDocs } = input;
  const resources = { memory, random, pacer: new Pacer(memory) };
  const values = input.valuesFor(resources.pacer);
  const pipeline = new Pipeline(request, values, { compareDocs, ...resources });
  if (request.cursor === undefined) pipeline.lastStage.limit(0, settings.maxAggregateResults);
  const found = yield* input.find(pipeline.firstProperties.names.length);
  const output = new AggregateResults(request, pipeline.properties.names, values.schema, resources);
  output.total = found.unsent ?? 0;
  output.warnings = found.warnings;
  if (request.countsAll) pipeline.onFiltered = () => void (output.total -= 1);
  const source: ResultSource = {
    ...sourceOf(pipeline, found),
    resultAt: (place) => {
      output.total += 1;
      return found.resultAt(place);
    },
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

export const sourceOf = ({ needsTerms }: Pipeline, found: Found): ResultSource => ({
  length: found.length,
  resultAt: (place) => found.resultAt(place),
  complete: needsTerms && found.termsOf ? (result) => addTerms(result, found) : undefined,
});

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
export function* matched(
  request: AggregateRequest,
  snapshot: Snapshot,
  slots: number,
): Work<Found & { readonly matches: Matches }> {
  const { flags, query, distanceNames } = request;
  const { memory } = snapshot;
  const matches = yield* match(query, request.matchOptions, snapshot);
  const { docIds, distances, warnings } = matches;
  const scores = flags.has('ADDSCORES') || flags.has('WITHSCORES') ? yield* matches.scores() : undefined;
  const columns = distanceNames.map((name) => distances.get(name));
  if (flags.has('ADDSCORES')) columns.push((place) => scores?.[place]);
  const nearness = nearnessOf(query, matches);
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
  function* termsOf(docId: number): Work<readonly string[]> {
    return (yield* matches.termsOf(docId)).map(({ text, isStem }) => (isStem ? `+${text}` : text));
  }
  return { length: docIds.length, resultAt, warnings, termsOf, matches };
}

function* addTerms(result: Result, { termsOf }: Found): Work {
  result.terms = termsOf && (yield* termsOf(result.docId));
}
