/**
 * Aggregates the samples of a query, bucket by bucket.
 *
 * A reversed query takes its samples from the latest to the earliest, and has the same buckets as any other. Its
 * accumulators get negated times, which then rise as they expect, and `first` and `last` change places.
 */
import { checkCount } from '../../../keyspace/result-budget.ts';
import { INTEGER_MAX } from '../../../resp/parse/integer.ts';
import {
  Accumulator,
  type Aggregator,
  bucketStartOf,
  emptyResultOf,
  higherOf,
  interpolated,
  lowerOf,
} from '../aggregators.ts';
import type { Sample } from '../layout.ts';
import type { Series } from '../series.ts';
import { Neighbours } from './neighbours.ts';
import type { Aggregation, RangeQuery } from './query.ts';
import type { SampleList } from './sample-list.ts';

const REVERSED: Partial<Record<Aggregator, Aggregator>> = { first: 'last', last: 'first' };

export class Buckets {
  readonly #neighbours: Neighbours;
  readonly #query: RangeQuery;
  readonly #aggregation: Aggregation;
  readonly #list: SampleList;
  readonly #hasTwa: boolean;
  /** The distance from one bucket to the next one of the query. */
  readonly #step: bigint;
  #accumulators: readonly Accumulator[];
  /** The current bucket, and the edge through which the query enters it. `end` is exclusive. */
  #bucket: { readonly start: bigint; readonly end: bigint; readonly entry: bigint } | undefined;

  constructor(series: Series, query: RangeQuery, aggregation: Aggregation, list: SampleList) {
    this.#neighbours = new Neighbours(series, query);
    this.#query = query;
    this.#aggregation = aggregation;
    this.#list = list;
    this.#hasTwa = aggregation.aggregators.includes('twa');
    this.#step = query.isReversed ? -aggregation.duration : aggregation.duration;
    this.#accumulators = aggregation.aggregators.map(
      (aggregator) => new Accumulator(query.isReversed ? (REVERSED[aggregator] ?? aggregator) : aggregator),
    );
  }

  /** Returns whether more samples are wanted. */
  add(sample: Sample): boolean {
    const { timestamp } = sample;
    const current = this.#bucket;
    const isInside = current !== undefined && timestamp >= current.start && timestamp < current.end;
    const entry = isInside ? current.entry : this.#enter(sample);
    const directed = this.#directed(sample);
    for (const accumulator of this.#accumulators) accumulator.add(directed, entry);
    return this.#hasRoom;
  }

  /** To be called after the last sample. */
  end(): void {
    const { from, to, isReversed } = this.#query;
    const start = this.#bucket?.start;
    if (start !== undefined) this.#close(start, this.#outside(start, !isReversed));
    if (from > to) return;
    const beyond = bucketStartOf(isReversed ? from : to, this.#aggregation) + this.#step;
    this.#fillEdge(start === undefined ? this.#firstStart : start + this.#step, beyond);
  }

  get #hasRoom(): boolean {
    return this.#list.size < this.#query.count;
  }

  get #firstStart(): bigint {
    const { from, to, isReversed } = this.#query;
    return bucketStartOf(isReversed ? to : from, this.#aggregation);
  }

  /** Ends the current bucket, and begins that of the sample. Returns the new bucket's `entry`. */
  #enter(sample: Sample): bigint {
    const { isReversed } = this.#query;
    const start = bucketStartOf(sample.timestamp, this.#aggregation);
    const earlier = this.#bucket?.start;
    if (earlier !== undefined) {
      this.#close(earlier, sample);
      this.#fill(earlier + this.#step, start);
    } else {
      this.#fillEdge(this.#firstStart, start);
      const outside = this.#outside(start, isReversed);
      for (const one of this.#accumulators)
        if (one.aggregator === 'twa') one.previous = outside && this.#directed(outside);
    }
    const entry = this.#edgeOf(start, isReversed);
    this.#bucket = { start, end: start + this.#aggregation.duration, entry: isReversed ? -entry : entry };
    return this.#bucket.entry;
  }

  #close(start: bigint, next: Sample | undefined): void {
    const { isReversed } = this.#query;
    const accumulators = this.#accumulators;
    const exit = isReversed ? -this.#edgeOf(start, false) : this.#edgeOf(start, true);
    const valueOf = (aggregator: Aggregator, place: number): number => {
      const one = accumulators[place];
      const hasSamples = one !== undefined && one.count > 0;
      return hasSamples
        ? one.result(exit, next && this.#directed(next))
        : this.#emptyValueOf(aggregator, start);
    };
    if (this.#aggregation.hasEmpty || accumulators.some(({ count }) => count > 0))
      this.#report(start, this.#aggregation.aggregators.map(valueOf));
    this.#accumulators = accumulators.map(
      ({ aggregator, count, previous }) => new Accumulator(aggregator, count > 0 ? previous : undefined),
    );
  }

  /** Reports the empty buckets from `first` up to, but excluding, `beyond`. */
  #fill(first: bigint, beyond: bigint): void {
    if (!this.#aggregation.hasEmpty) return;
    const count = Math.min(Number((beyond - first) / this.#step), this.#query.count - this.#list.size);
    checkCount(count);
    for (let done = 0, start = first; done < count; done += 1, start += this.#step)
      this.#report(
        start,
        this.#aggregation.aggregators.map((aggregator) => this.#emptyValueOf(aggregator, start)),
      );
  }

  /** Reports the empty buckets at an edge of the query's interval, if the series has samples on both sides of them. */
  #fillEdge(first: bigint, beyond: bigint): void {
    const hasBuckets = this.#aggregation.hasEmpty && (beyond - first) / this.#step > 0n;
    if (hasBuckets && this.#interpolatedIn(first) !== undefined) this.#fill(first, beyond);
  }

  #report(start: bigint, values: readonly number[]): void {
    const timestamp = lowerOf(higherOf(0n, start) + this.#aggregation.shift, INTEGER_MAX);
    if (this.#hasRoom) this.#list.add(timestamp, values);
  }

  #emptyValueOf(aggregator: Aggregator, start: bigint): number {
    if (aggregator === 'twa') return this.#interpolatedIn(start) ?? NaN;
    if (aggregator === 'last')
      return this.#neighbours.around(this.#edgeOf(start, false)).before?.value ?? NaN;
    return emptyResultOf(aggregator);
  }

  /** The mean of the line between the samples around an empty bucket. */
  #interpolatedIn(start: bigint): number | undefined {
    const low = this.#edgeOf(start, false);
    const { before, after } = this.#neighbours.around(low);
    if (before === undefined || after === undefined) return undefined;
    return (interpolated(before, after, low) + interpolated(before, after, this.#edgeOf(start, true))) / 2;
  }

  /** The start or the end of a bucket, as far as it is in the query's interval. */
  #edgeOf(start: bigint, isEnd: boolean): bigint {
    const { from, to } = this.#query;
    return isEnd ? lowerOf(start + this.#aggregation.duration, to) : higherOf(start, from);
  }

  /** For `twa`, the nearest sample after or before a bucket, even if it is not in the query's interval. */
  #outside(start: bigint, isAfter: boolean): Sample | undefined {
    if (!this.#hasTwa) return undefined;
    if (!isAfter) return this.#neighbours.around(this.#edgeOf(start, false)).before;
    return this.#neighbours.around(lowerOf(start + this.#aggregation.duration, this.#query.to + 1n)).after;
  }

  #directed(sample: Sample): Sample {
    return this.#query.isReversed ? { timestamp: -sample.timestamp, value: sample.value } : sample;
  }
}
