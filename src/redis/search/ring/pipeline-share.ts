/**
 * FT.AGGREGATE and FT.HYBRID in a ring, at a slave. It sends the values that the pipeline reads from each document,
 * and the gateway runs the whole pipeline on them (`pipeline-merge.ts`). So no reducer needs a distributed form.
 */
import type { Prng } from '../../../common/util/prng.ts';
import { type Found, matched, sourceOf } from '../aggregation/aggregate.ts';
import { SnapshotValues } from '../aggregation/document-values.ts';
import { Pipeline } from '../aggregation/pipeline.ts';
import { type AggregateRequest, type Arrangement, firstArrangementOf } from '../aggregation/request.ts';
import { type Resources, Result, Stage } from '../aggregation/stage.ts';
import { EvaluationError } from '../expressions/evaluation-error.ts';
import { Pacer } from '../expressions/pacer.ts';
import { rankingsOf } from '../hybrid/hybrid.ts';
import type { HybridRequest } from '../hybrid/request.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { DocIdList } from '../index/visible-docs.ts';
import { nearnessOf } from '../matching/matches.ts';
import { tiesAmong } from '../results/order.ts';
import { sortedPlaces } from '../results/sorting.ts';
import { seek } from '../structures/doc-id-lists.ts';
import type { Work } from '../work.ts';
import type { Summary } from './messages.ts';
import type { Row } from './rows.ts';
import type { Output } from './search-share.ts';

interface Local {
  readonly snapshot: Snapshot;
  readonly pipeline: Pipeline;
  readonly resources: Resources;
  /** The key and the values of a document. */
  rowOf(result: Result): Row;
}

function localOf(request: AggregateRequest, snapshot: Snapshot, random: Prng): Local {
  const { memory, compareKeys } = snapshot;
  const resources = { memory, random, pacer: new Pacer(memory), compareDocs: compareKeys };
  const values = new SnapshotValues(snapshot, request.isMultiValued, resources.pacer);
  return {
    snapshot,
    resources,
    pipeline: new Pipeline(request, values, resources),
    rowOf: (result) => ({
      key: snapshot.keyOf(result.docId).toString('latin1'),
      values: values.readers.map((read) => read(result)),
    }),
  };
}

export function* aggregateShare(
  request: AggregateRequest,
  snapshot: Snapshot,
  random: Prng,
  output: Output,
): Work<Summary> {
  const local = localOf(request, snapshot, random);
  const { pipeline, resources } = local;
  const found = yield* matched(request, snapshot, pipeline.firstProperties.names.length);
  const { matches, length: total, warnings } = found;
  const distanceAt = nearnessOf(request.query, matches);
  const arrangement = distanceAt === undefined ? firstArrangementOf(request.steps) : undefined;
  const pruned =
    arrangement && (yield* prune(request, arrangement, { found, docIds: matches.docIds, ...local }));
  const { places, unsent } = pruned ?? {};
  const { complete } = sourceOf(pipeline, found);
  for (let index = 0; index < (places?.length ?? total); index += 1) {
    const result = found.resultAt(places?.[index] ?? index);
    if (complete !== undefined) yield* complete(result);
    output.send({
      distance: distanceAt?.(seek(matches.docIds, result.docId, 0)),
      ...startOf(request, result),
      ...local.rowOf(result),
    });
    if (resources.pacer.settle()) yield;
  }
  return { total, warnings, unsent };
}

/** What a result has before the first step. */
function startOf({ distanceNames, flags }: AggregateRequest, { score, values, terms }: Result): Partial<Row> {
  const columns = distanceNames.length + Number(flags.has('ADDSCORES'));
  return { score: score || undefined, columns: columns === 0 ? undefined : values.slice(0, columns), terms };
}

interface Pruning extends Local {
  readonly found: Found;
  readonly docIds: DocIdList;
}

interface Pruned {
  /** The matches that could pass the first SORTBY or LIMIT. */
  readonly places: ArrayLike<number>;
  readonly unsent: number;
}

/**
 * Leaves out the matches that the first SORTBY or LIMIT would drop even among this slave's. Returns undefined if an
 * expression fails, since only the gateway knows whether it would have got to that match.
 */
function* prune(
  request: AggregateRequest,
  arrangement: Arrangement,
  pruning: Pruning,
): Work<Pruned | undefined> {
  const { keys, count } = arrangement;
  let filtered = 0;
  pruning.pipeline.onFiltered = () => void (filtered += 1);
  try {
    const places = yield* keys === undefined || count === 0
      ? firstByKey(request, arrangement, pruning)
      : best(pruning);
    const readsAll = request.countsAll || keys !== undefined || count === 0;
    const unsent = pruning.found.length - places.length - (request.countsAll ? filtered : 0);
    return { places, unsent: readsAll ? unsent : 0 };
  } catch (error) {
    if (error instanceof EvaluationError) return undefined;
    throw error;
  }
}

function* best({ pipeline, found, docIds }: Pruning): Work<readonly number[]> {
  const places: number[] = [];
  for (const { stage, sink } of pipeline.stages.slice(0, 1)) {
    yield* stage.run(sourceOf(pipeline, found), sink);
    const sorted = yield* sink.finish();
    while (places.length < sorted.length) {
      places.push(seek(docIds, sorted.resultAt(places.length).docId, 0));
      yield;
    }
  }
  return places;
}

function* firstByKey(
  { steps, countsAll }: AggregateRequest,
  arrangement: Arrangement,
  { pipeline, found, docIds, snapshot, resources }: Pruning,
): Work<ArrayLike<number>> {
  const end = arrangement.count === 0 ? 0 : arrangement.offset + arrangement.count;
  const isFiltered = steps.slice(0, steps.indexOf(arrangement)).some(({ kind }) => kind === 'filter');
  const ties = tiesAmong(docIds, snapshot);
  const order = yield* sortedPlaces(found.length, isFiltered ? found.length : end, ties, snapshot.memory);
  if (!isFiltered) return order;
  const places: number[] = [];
  const stage = new Stage(resources.pacer, countsAll);
  for (const operation of pipeline.head ?? []) stage.operations.push(operation);
  stage.limit(0, end);
  const ordered = { ...found, resultAt: (index: number) => found.resultAt(order[index] ?? 0) };
  yield* stage.run(sourceOf(pipeline, ordered), {
    add: ({ docId }) => void places.push(seek(docIds, docId, 0)),
  });
  return places;
}

/** A slave sends its best results of both queries, since any of them may be among the best of the ring. */
export function* hybridShare(
  request: HybridRequest,
  snapshot: Snapshot,
  random: Prng,
  output: Output,
): Work<Summary> {
  const local = localOf(request, snapshot, random);
  const { text, vectors, warnings } = yield* rankingsOf(request, snapshot);
  const scores = new Map(text.map(({ docId, value }) => [docId, value]));
  const distances = new Map(vectors.map(({ docId, value }) => [docId, value]));
  const docIds = new Set([...scores.keys(), ...distances.keys()]);
  for (const docId of docIds) {
    output.send({
      score: scores.get(docId),
      distance: distances.get(docId),
      ...local.rowOf(new Result(docId, 0)),
    });
    if (local.resources.pacer.settle()) yield;
  }
  return { total: docIds.size, warnings };
}
