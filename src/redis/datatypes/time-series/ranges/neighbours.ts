/** Finds the samples around a time that a query's filters keep, also outside its interval. NaN does not count. */
import type { Sample } from '../layout.ts';
import { ALL_TIME, type Interval, type Series } from '../series.ts';
import { keepsValue, type RangeQuery } from './query.ts';

/** `after` may be at the very time. */
interface Around {
  readonly before: Sample | undefined;
  readonly after: Sample | undefined;
}

export class Neighbours {
  readonly #series: Series;
  readonly #query: RangeQuery;
  /** The last result, so that a long run of NaN or of filtered samples is not searched again for each of its buckets. */
  #known: Around | undefined;

  constructor(series: Series, query: RangeQuery) {
    this.#series = series;
    this.#query = query;
  }

  around(time: bigint): Around {
    const known = this.#known;
    if (known && (known.before?.timestamp ?? -1n) < time && time <= (known.after?.timestamp ?? time))
      return known;
    return (this.#known = {
      before: this.#firstIn({ from: ALL_TIME.from, to: time - 1n }, true),
      after: this.#firstIn({ from: time, to: ALL_TIME.to }, false),
    });
  }

  #firstIn(interval: Interval, isReversed: boolean): Sample | undefined {
    const { timestamps } = this.#query;
    const isKept = ({ value }: Sample): boolean => !Number.isNaN(value) && keepsValue(this.#query, value);
    if (timestamps === undefined) return this.#series.firstIn(interval, isReversed, isKept);
    const inside = timestamps.filter((timestamp) => timestamp >= interval.from && timestamp <= interval.to);
    for (const timestamp of isReversed ? inside.reverse() : inside) {
      const sample = { timestamp, value: this.#series.valueAt(timestamp) ?? NaN };
      if (isKept(sample)) return sample;
    }
    return undefined;
  }
}
