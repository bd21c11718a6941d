/** Reads a span of a time series for its chart. */
import { runOne } from '../../io/commands.ts';
import {
  durationOf,
  type Point,
  POINTS_MAX,
  pointsOf,
  samplesIn,
  type Series,
  slicesOf,
  type Span,
} from '../series.ts';
import type { Located } from './keyspace.ts';

/** Once so many samples have been read, the earlier ones are left out, and the chart says so. */
const SAMPLES_MAX = 2_000_000;

/** The result spans the first to the last sample in `asked`. `count` is the number of samples in the whole series. */
export async function readSeries({ database, key }: Located, asked: Span, count: number): Promise<Series> {
  const read = async (name: string, limit: number): Promise<readonly Point[]> =>
    pointsOf(await runOne([name, key, `${asked.from}`, `${asked.to}`, 'COUNT', `${limit}`], { database }));
  const samples = await read('TS.RANGE', POINTS_MAX + 1);
  const isFew = samples.length <= POINTS_MAX;
  const last = (isFew ? samples : await read('TS.REVRANGE', 1)).at(-1);
  const span = { from: samples[0]?.at ?? asked.from, to: last?.at ?? asked.to };
  if (isFew) return { span, points: samples };
  const duration = durationOf(span);
  let points: readonly Point[] = [];
  for (const slice of slicesOf(key, span, count)) {
    if (samplesIn(points) >= SAMPLES_MAX)
      return { span: { from: points[0]?.at ?? span.from, to: span.to }, points, duration, isCut: true };
    points = [...pointsOf(await runOne(slice, { database })), ...points];
  }
  return { span, points, duration };
}
