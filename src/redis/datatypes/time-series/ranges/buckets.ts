/**
 * Aggregates the samples of a query, bucket by bucket.
 *
 * A reversed query takes its samples from the latest to the earliest, so `first` is a bucket's latest value, as in
 * Redis. Its accumulators get negated times, which then rise as they expect.
 */
import { checkCount } from '../../../keyspace/result-budget.ts';
import { INTEGER_MAX } from '../../../resp/parse/integer.ts';
import { Accumulator, bucketStartOf, higherOf, interpolated, lowerOf } from '../aggregators.ts';
import type { Sample } from '../layout.ts';
import type { Series } from '../series.ts';
import type { Aggregation, RangeQuery } from './query.ts';
import type { SampleList } from './sample-list.ts';

/** The nearest samples around a time whose values are not NaN. `after` may be at that very time. */
interface Neighbours {
  readonly before: Sample | undefined;
  readonly after: Sample | undefined;
}

export class Buckets {
  readonly #series: Series;
  readonly #query: RangeQuery;
  readonly #aggregation: Aggregation;
  readonly #list: SampleList;
  readonly #hasTwa: boolean;
  /** The distance from one bucket to the next one of the query. */
  readonly #step: bigint;
  #accumulators: readonly Accumulator[];
  /** The current bucket, and the edge through which the query enters it. `end` is exclusive. */
  #bucket: { readonly start: bigint; readonly end: bigint; readonly entry: bigint } | undefined;
  #neighbours: Neighbours | undefined;

  constructor(series: Series, query: RangeQuery, aggregation: Aggregation, list: SampleList) {
    this.#series = series;
    this.#query = query;
    this.#aggregation = aggregation;
    this.#list = list;
    this.#hasTwa = aggregation.aggregators.includes('twa');
    this.#step = query.isReversed ? -aggregation.duration : aggregation.duration;
    this.#accumulators = aggregation.aggregators.map((aggregator) => new Accumulator(aggregator));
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
    if (!this.#hasTwa || from > to) return;
    const beyond = bucketStartOf(isReversed ? from : to, this.#aggregation) + this.#step;
    this.#fill(start === undefined ? this.#firstStart : start + this.#step, beyond);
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
    } else if (this.#hasTwa) {
      this.#fill(this.#firstStart, start);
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
    const valueOf = (one: Accumulator): number =>
      one.count > 0 ? one.result(exit, next && this.#directed(next)) : this.#emptyValueOf(one, start);
    if (this.#aggregation.hasEmpty || accumulators.some(({ count }) => count > 0))
      this.#report(start, accumulators.map(valueOf));
    this.#accumulators = accumulators.map(
      ({ aggregator, count, previous }) =>
        new Accumulator(aggregator, count > 0 || aggregator === 'last' ? previous : undefined),
    );
  }

  /**
   * Reports the empty buckets from `first` up to, but excluding, `beyond`. `twa` needs samples on both sides of them.
   */
  #fill(first: bigint, beyond: bigint): void {
    const count = Math.min(Number((beyond - first) / this.#step), this.#query.count - this.#list.size);
    if (!this.#aggregation.hasEmpty) return;
    if (!this.#hasTwa) checkCount(count);
    for (let done = 0, start = first; done < count; done += 1, start += this.#step) {
      if (this.#hasTwa && this.#interpolatedIn(start) === undefined) return;
      this.#report(
        start,
        this.#accumulators.map((one) => this.#emptyValueOf(one, start)),
      );
    }
  }

  #report(start: bigint, values: readonly number[]): void {
    const timestamp = lowerOf(higherOf(0n, start) + this.#aggregation.shift, INTEGER_MAX);
    if (this.#hasRoom) this.#list.add(timestamp, values);
  }

  #emptyValueOf(accumulator: Accumulator, start: bigint): number {
    return accumulator.aggregator === 'twa' ? (this.#interpolatedIn(start) ?? NaN) : accumulator.emptyResult;
  }

  /** The mean of the line between the samples around an empty bucket. */
  #interpolatedIn(start: bigint): number | undefined {
    const low = this.#edgeOf(start, false);
    const { before, after } = this.#around(low);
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
    if (!isAfter) return this.#around(this.#edgeOf(start, false)).before;
    return this.#around(lowerOf(start + this.#aggregation.duration, this.#query.to + 1n)).after;
  }

  /** The result is kept, so that a long run of NaN is not searched again for each of its buckets. */
  #around(time: bigint): Neighbours {
    const known = this.#neighbours;
    if (known && (known.before?.timestamp ?? -1n) < time && time <= (known.after?.timestamp ?? time))
      return known;
    return (this.#neighbours = {
      before: this.#series.numberBefore(time),
      after: this.#series.numberFrom(time),
    });
  }

  #directed(sample: Sample): Sample {
    return this.#query.isReversed ? { timestamp: -sample.timestamp, value: sample.value } : sample;
  }
}
