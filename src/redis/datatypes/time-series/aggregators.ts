/** The aggregators, which reduce the samples of a bucket to one value, for queries and for compaction rules. */
import type { Sample } from './layout.ts';

/** In the order of the numbers with which they are stored and dumped, from 1 on. */
export const AGGREGATORS = [
  'min',
  'max',
  'sum',
  'avg',
  'count',
  'first',
  'last',
  'range',
  'std.p',
  'std.s',
  'var.p',
  'var.s',
  'twa',
  'countnan',
  'countall',
] as const;

export type Aggregator = (typeof AGGREGATORS)[number];

export const aggregatorNamed = (name: string): Aggregator | undefined =>
  AGGREGATORS.find((aggregator) => aggregator === name.toLowerCase());

export const isCounting = (aggregator: Aggregator): boolean => aggregator.startsWith('count');

/** The result for a bucket without samples, unless the aggregator takes it from the samples around. */
export const emptyResultOf = (aggregator: Aggregator): number =>
  aggregator === 'sum' || isCounting(aggregator) ? 0 : NaN;

/** The start of the bucket that has this timestamp. The first bucket may begin before 0. */
export function bucketStartOf(timestamp: bigint, { duration, alignment }: Bucketing): bigint {
  const rest = (timestamp - alignment) % duration;
  return timestamp - (rest < 0n ? rest + duration : rest);
}

export interface Bucketing {
  readonly duration: bigint;
  /** A time at which a bucket begins. */
  readonly alignment: bigint;
}

export const higherOf = (one: bigint, other: bigint): bigint => (one > other ? one : other);
export const lowerOf = (one: bigint, other: bigint): bigint => (one < other ? one : other);

/** The value at `time` on the straight line through two samples. */
export const interpolated = (before: Sample, after: Sample, time: bigint): number =>
  before.value +
  (Number(time - before.timestamp) * (after.value - before.value)) /
    Number(after.timestamp - before.timestamp);

const areaBetween = (before: Sample, after: Sample): number =>
  ((before.value + after.value) * Number(after.timestamp - before.timestamp)) / 2;

/** What an aggregator has gathered of one bucket. */
export class Accumulator {
  readonly aggregator: Aggregator;
  count = 0;
  sum = 0;
  squares = 0;
  /** Stands in for `sum / count` once the sum has overflowed. */
  mean = 0;
  min = Infinity;
  max = -Infinity;
  first = 0;
  /** For `twa`, the area under the line through the samples, from the time `areaFrom` to `previous`. */
  area = 0;
  areaFrom = 0n;
  /** The latest sample. Before the bucket has one, this may be a sample of an earlier bucket. */
  previous: Sample | undefined;

  constructor(aggregator: Aggregator, previous?: Sample) {
    this.aggregator = aggregator;
    this.previous = previous;
  }

  /** Samples must come in the order of time. `start` is where the bucket begins. */
  add(sample: Sample, start: bigint): void {
    const { aggregator } = this;
    const { value } = sample;
    if (aggregator !== 'countall' && Number.isNaN(value) !== (aggregator === 'countnan')) return;
    if (aggregator === 'twa') this.#addArea(sample, start);
    if (this.count === 0) this.first = value;
    this.count += 1;
    this.sum += value;
    this.squares += value * value;
    this.mean += value / this.count - this.mean / this.count;
    this.min = Math.min(this.min, value);
    this.max = Math.max(this.max, value);
    this.previous = sample;
  }

  #addArea(sample: Sample, start: bigint): void {
    const { previous, count } = this;
    if (count === 0) this.areaFrom = previous === undefined ? sample.timestamp : start;
    if (previous === undefined) return;
    const from = count > 0 ? previous : { timestamp: start, value: interpolated(previous, sample, start) };
    this.area += areaBetween(from, sample);
  }

  /** The result for a bucket with samples. `twa` also takes the bucket's end, and the next sample if there is one. */
  result(end = 0n, next?: Sample): number {
    return this.aggregator === 'twa' ? this.#timeWeighted(end, next) : RESULTS[this.aggregator](this);
  }

  #timeWeighted(end: bigint, next: Sample | undefined): number {
    const { previous } = this;
    if (previous === undefined) return NaN;
    const isOpen = next === undefined || Number.isNaN(next.value);
    const to = isOpen ? previous : { timestamp: end, value: interpolated(previous, next, end) };
    const area = isOpen ? this.area : this.area + areaBetween(previous, to);
    return to.timestamp === this.areaFrom ? previous.value : area / Number(to.timestamp - this.areaFrom);
  }
}

const countOf = ({ count }: Accumulator): number => count;

/**
 * The terms are arranged as in RedisTimeSeries, so that both round alike. Rounding must not make the result negative.
 */
const varianceOf = ({ sum, squares, count }: Accumulator): number =>
  Math.max(0, (squares - (2 * sum * sum) / count + (sum / count) ** 2 * count) / count);

const sampleVarianceOf = (gathered: Accumulator): number =>
  gathered.count > 1 ? (varianceOf(gathered) * gathered.count) / (gathered.count - 1) : 0;

const RESULTS: Readonly<Record<Exclude<Aggregator, 'twa'>, (gathered: Accumulator) => number>> = {
  min: ({ min }) => min,
  max: ({ max }) => max,
  sum: ({ sum }) => sum,
  avg: ({ sum, count, mean }) => (Number.isFinite(sum) ? sum / count : mean),
  count: countOf,
  first: ({ first }) => first,
  last: ({ previous }) => previous?.value ?? NaN,
  range: ({ min, max }) => max - min,
  'std.p': (gathered) => Math.sqrt(varianceOf(gathered)),
  'std.s': (gathered) => Math.sqrt(sampleVarianceOf(gathered)),
  'var.p': varianceOf,
  'var.s': sampleVarianceOf,
  countnan: countOf,
  countall: countOf,
};
