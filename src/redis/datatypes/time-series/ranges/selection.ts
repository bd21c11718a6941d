/** Finds the samples that a query asks of one series. Results are packed (`sample-list.ts`). */
import type { ResultBudget } from '../../../keyspace/result-budget.ts';
import type { Sample } from '../layout.ts';
import { openSampleOf } from '../rules/compaction.ts';
import type { Named } from '../rules/links.ts';
import { Buckets } from './buckets.ts';
import { keepsValue, type RangeQuery } from './query.ts';
import { SampleList } from './sample-list.ts';

/** The number of values in each sample of a query's result. */
export const widthOf = ({ aggregation }: RangeQuery): number => aggregation?.aggregators.length ?? 1;

export function lastSampleOf(named: Named, isLatest: boolean, budget: ResultBudget): Buffer {
  const list = new SampleList(budget);
  const last = (isLatest ? openSampleOf(named) : undefined) ?? named.series.last;
  if (last !== undefined) list.add(last.timestamp, [last.value]);
  return list.packed;
}

export function samplesOf(named: Named, query: RangeQuery, budget: ResultBudget): Buffer {
  const list = new SampleList(budget);
  const buckets = query.aggregation && new Buckets(named.series, query, query.aggregation, list);
  visit(named, query, (sample) => {
    const { timestamp, value } = sample;
    if (!keepsValue(query, value)) return true;
    if (buckets !== undefined) return buckets.add(sample);
    list.add(timestamp, [value]);
    return list.size < query.count;
  });
  buckets?.end();
  return list.packed;
}

/** Passes the samples at the query's times to `goesOn`, in the query's order, until it returns false. */
function visit(named: Named, query: RangeQuery, goesOn: (sample: Sample) => boolean): void {
  const { series } = named;
  const { from, to, timestamps, isReversed } = query;
  const isInside = (timestamp: bigint): boolean => timestamp >= from && timestamp <= to;
  const open = query.isLatest ? openSampleOf(named) : undefined;
  if (timestamps !== undefined) {
    const samples = timestamps.filter(isInside).flatMap((timestamp) => {
      const value = timestamp === open?.timestamp ? open.value : series.valueAt(timestamp);
      return value === undefined ? [] : [{ timestamp, value }];
    });
    return void (isReversed ? samples.reverse() : samples).every(goesOn);
  }
  const latest = open !== undefined && isInside(open.timestamp) ? [open] : [];
  const state = { isWanted: !isReversed || latest.every(goesOn) };
  if (state.isWanted) series.visit(query, isReversed, (sample) => (state.isWanted = goesOn(sample)));
  if (state.isWanted && !isReversed) latest.every(goesOn);
}
