/**
 * How a time series becomes a chart.
 *
 * Invariant: a chart hides no peak, and bridges no gap. Few samples are drawn one by one. Many are put into buckets, of
 * which the lowest and the highest value are drawn.
 */
import type { Command, ConsoleReply } from '../../common/message/console.ts';
import type { Plot } from '../charts/plot.ts';
import { argOf, listOf } from '../replies.ts';
import { amount } from '../state-text.ts';

/** A span with more samples is drawn by buckets. */
export const POINTS_MAX = 1_000;
const BUCKETS_MAX = 500;

/** One command should read about this many samples, since other clients wait while the server reads them. */
const SLICE_SAMPLES = 50_000;

/** Neighbours are not joined if they are this many times further apart than is usual in the chart. */
const GAP_FACTOR = 5n;

/** Both ends are included. */
export interface Span {
  readonly from: bigint;
  readonly to: bigint;
}

/** A sample, or a bucket. Values are the server's texts. */
export interface Point {
  readonly at: bigint;
  readonly low: string;
  readonly high: string;
  readonly count: number;
}

export const pointsOf = (reply: ConsoleReply): readonly Point[] =>
  listOf(reply).map((row) => {
    const [at = '', low = '', high = low, count = '1'] = listOf(row).map(argOf);
    return { at: BigInt(at), low, high, count: Number(count) };
  });

export const samplesIn = (points: readonly Point[]): number =>
  points.reduce((sum, { count }) => sum + count, 0);

export const durationOf = ({ from, to }: Span): bigint => (to - from) / BigInt(BUCKETS_MAX) + 1n;

/** The commands for the buckets of a span with about `count` samples, the latest first. They split the span evenly. */
export function slicesOf(key: string, span: Span, count: number): readonly Command[] {
  const duration = durationOf(span);
  const step = duration * BigInt(Math.ceil(BUCKETS_MAX * Math.min(1, SLICE_SAMPLES / count)));
  const buckets = ['ALIGN', `${span.from}`, 'AGGREGATION', 'min,max,countall', `${duration}`];
  return Array.from({ length: Number((span.to - span.from) / step) + 1 }, (_, index) => {
    const from = span.from + BigInt(index) * step;
    return ['TS.RANGE', key, `${from}`, `${from + step > span.to ? span.to : from + step - 1n}`, ...buckets];
  }).reverse();
}

export interface Series {
  readonly span: Span;
  readonly points: readonly Point[];
  /** The length of a bucket. Undefined if the points are samples. */
  readonly duration?: bigint;
  /** Whether the span begins later than was asked for, because it had too many samples. */
  readonly isCut?: boolean;
}

/** Timestamps of thirteen digits are taken for milliseconds since 1970. */
const isDate = (at: bigint): boolean => at >= 10n ** 12n && at < 10n ** 13n;

/** Larger timestamps lose digits as numbers, so a chart counts them from its start. */
const EXACT_MAX = 10n ** 15n;

function originOf({ from, to }: Span): bigint | undefined {
  if (isDate(from) && isDate(to)) return undefined;
  return to < EXACT_MAX ? 0n : from;
}

/** A place on the time axis. Without a point, it interrupts the line. */
type Stop = readonly [at: bigint, point?: Point];

function stopsOfSamples(points: readonly Point[]): readonly Stop[] {
  const distances = points.slice(1).map(({ at }, index) => at - (points[index]?.at ?? at));
  const usual = distances.toSorted((a, b) => Number(a - b))[Math.floor((distances.length - 1) / 2)] ?? 0n;
  return points.flatMap((point, index): readonly Stop[] => {
    const sample: Stop = [point.at, point];
    return (distances[index] ?? 0n) > GAP_FACTOR * usual ? [sample, [point.at + usual]] : [sample];
  });
}

/** A bucket has a stop at each of its ends, so that it has a width even if it has no neighbour. */
const stopsOfBuckets = (points: readonly Point[], duration: bigint): readonly Stop[] =>
  points.flatMap((point, index): readonly Stop[] => {
    const end = point.at + duration;
    const ends: readonly Stop[] = [
      [point.at, point],
      [end - 1n, point],
    ];
    return points[index + 1]?.at === end ? ends : [...ends, [end]];
  });

/** `dateText` formats milliseconds since 1970. */
export function plotOf({ span, points, duration }: Series, dateText: (at: number) => string): Plot {
  const origin = originOf(span);
  const timeOf = (at: bigint): number => Number(at - (origin ?? 0n));
  const stops = duration === undefined ? stopsOfSamples(points) : stopsOfBuckets(points, duration);
  const sides = duration === undefined ? (['low'] as const) : (['high', 'low'] as const);
  const timeText = (at: bigint): string =>
    origin === undefined ? `${dateText(Number(at))} (${at})` : `${at}`;
  return {
    kind: duration === undefined ? 'samples' : 'ranges',
    from: timeOf(span.from),
    to: timeOf(span.to),
    origin,
    times: stops.map(([at]) => timeOf(at)),
    lines: sides.map((side) => stops.map(([, point]) => finiteOf(point?.[side]))),
    readingAt(index) {
      const point = stops[index]?.[1];
      return point && `${duration === undefined ? '' : 'From '}${timeText(point.at)}: ${valuesText(point)}`;
    },
  };
}

const finiteOf = (text: string | undefined): number | undefined =>
  Number.isFinite(Number(text)) ? Number(text) : undefined;

function valuesText({ low, high, count }: Point): string {
  const values = low === high ? low : `${low} to ${high}`;
  return count === 1 ? values : `${values} in ${amount(count, 'sample', 'samples')}`;
}

/** The part of a chart's span between two times of its plot. Undefined if there is none. */
export function spanBetween(span: Span, start: number, end: number): Span | undefined {
  const origin = originOf(span) ?? 0n;
  const from = origin + BigInt(Math.floor(start));
  const to = origin + BigInt(Math.ceil(end));
  if (to < span.from || from > span.to) return undefined;
  return { from: from > span.from ? from : span.from, to: to < span.to ? to : span.to };
}
