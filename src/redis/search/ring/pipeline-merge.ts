/** FT.AGGREGATE and FT.HYBRID in a ring, at the gateway: the slaves' rows enter the pipeline in place of documents. */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { Reply } from '../../../common/reply.ts';
import type { Prng } from '../../../common/util/prng.ts';
import {
  type AggregateResults,
  type Found,
  type PipelineInput,
  runPipeline,
} from '../aggregation/aggregate.ts';
import { RowValues } from '../aggregation/document-values.ts';
import { type AggregateRequest, firstArrangementOf } from '../aggregation/request.ts';
import { Result } from '../aggregation/stage.ts';
import { compareSortKeys } from '../expressions/value.ts';
import { fuse, type Ranked, type Rankings } from '../hybrid/hybrid.ts';
import type { HybridRequest } from '../hybrid/request.ts';
import { compareTexts } from '../matching/corpus.ts';
import type { Work } from '../work.ts';
import { bestOf, eachRowOf, type Gathered, inKeyOrder, nearestOf, rowsOf, warningsOf } from './gathered.ts';
import type { Row } from './rows.ts';

/** `memory` is the account of the results, which a cursor keeps when the rows are gone. */
export interface Merging {
  readonly gathered: Gathered;
  readonly memory: MemoryAccount;
  readonly random: Prng;
}

/** The doc id of a result is the place of its row. */
type RowAt = (place: number) => Row | undefined;

const inputOf = (
  { gathered: { schema, settings }, memory, random }: Merging,
  rowAt: RowAt,
): Omit<PipelineInput, 'find'> => ({
  settings,
  memory,
  random,
  compareDocs: (a, b) => compareTexts(rowAt(a)?.key ?? '', rowAt(b)?.key ?? ''),
  valuesFor: (pacer) => new RowValues(schema, (place) => rowAt(place)?.values ?? [], pacer),
});

export function* mergeAggregate(request: AggregateRequest, merging: Merging): Work<AggregateResults> {
  const { gathered } = merging;
  const { length, rowAt } = yield* orderedRowsOf(request, gathered);
  function* termsOf(place: number): Work<readonly string[]> {
    yield;
    return rowAt(place)?.terms ?? [];
  }
  function* find(slots: number): Work<Found> {
    const resultAt = (place: number): Result => {
      const { score = 0, columns = [] } = rowAt(place) ?? {};
      const result = Object.assign(new Result(place, slots), { score });
      for (const [slot, value] of columns.entries()) result.values[slot] = value;
      return result;
    };
    const unsent = gathered.shares.reduce((sum, { summary }) => sum + (summary.unsent ?? 0), 0);
    yield;
    return { length, resultAt, termsOf, unsent, warnings: warningsOf(gathered) };
  }
  return yield* runPipeline(request, { find, ...inputOf(merging, rowAt) });
}

function* orderedRowsOf(
  { query, steps }: AggregateRequest,
  gathered: Gathered,
): Work<{ length: number; rowAt: RowAt }> {
  const isGrouped = firstArrangementOf(steps) === undefined && steps.some(({ kind }) => kind === 'group');
  if (isGrouped && query.kind !== 'nearest') return streamOf(gathered);
  const all = yield* rowsOf(gathered);
  const { memory } = gathered;
  const rows = yield* query.kind === 'nearest'
    ? nearestOf(all, query.count, memory)
    : inKeyOrder(all, memory);
  return { length: rows.length, rowAt: (place) => rows[place] };
}

/** A GROUPBY is done with each row before it takes the next, so rows are decoded one at a time, and are not sorted. */
function streamOf(gathered: Gathered): { length: number; rowAt: RowAt } {
  const rows = eachRowOf(gathered);
  let current: Row | undefined;
  let at = -1;
  return {
    length: gathered.shares.reduce((sum, { count }) => sum + count, 0),
    rowAt(place) {
      for (; at < place; at += 1) current = rows.next().value ?? undefined;
      return current;
    },
  };
}

export function* mergeHybrid(request: HybridRequest, merging: Merging, clock: () => number): Work<Reply> {
  const rows = yield* rowsOf(merging.gathered);
  const input = inputOf(merging, (place) => rows[place]);
  return yield* fuse(request, input, rankingsOf(request, rows, merging.gathered), clock);
}

function* rankingsOf(
  { combination: { window }, vectorQuery }: HybridRequest,
  rows: readonly Row[],
  gathered: Gathered,
): Work<Rankings> {
  const { memory } = gathered;
  const places = new Map(rows.map((row, place) => [row, place]));
  const ranked = (row: Row, value = 0): Ranked => ({ docId: places.get(row) ?? 0, value });
  const scored = rows.filter(({ score }) => score !== undefined);
  const text = yield* bestOf(scored, window, (a, b) => compareSortKeys(a.score, b.score, -1), memory);
  const measured = rows.filter(({ distance }) => distance !== undefined);
  const count = Math.min(window, vectorQuery.kind === 'nearest' ? vectorQuery.count : window);
  const vectors = yield* nearestOf(measured, count, memory);
  return {
    text: text.map((row) => ranked(row, row.score)),
    vectors: vectors.map((row) => ranked(row, row.distance)),
    warnings: warningsOf(gathered),
  };
}
