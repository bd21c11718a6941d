/** The types of Redis' modules in the data browser: how they are counted, and how a series becomes a chart. */
import type { Command, ConsoleReply } from '../../common/message/console.ts';
import { argOf, inGroupsOf, listOf } from '../replies.ts';

const BLOOM_FILTER = 'MBbloom--';
export const TIME_SERIES = 'TSDB-TYPE';

interface ModuleType {
  readonly units: readonly [one: string, many: string];
  /** The command that describes a value, and the field of its reply that counts the elements, if it has fields. */
  readonly info: string;
  readonly count?: string;
}

export const MODULE_TYPES: ReadonlyMap<string, ModuleType> = new Map([
  [BLOOM_FILTER, { units: ['item', 'items'], info: 'BF.INFO', count: 'Number of items inserted' }],
  [TIME_SERIES, { units: ['sample', 'samples'], info: 'TS.INFO', count: 'totalSamples' }],
  ['vectorset', { units: ['member', 'members'], info: 'VINFO', count: 'size' }],
  ['trietype0', { units: ['suggestion', 'suggestions'], info: 'FT.SUGLEN' }],
]);

export type Fields = ReadonlyMap<string, ConsoleReply | undefined>;

export const fieldsOf = (reply: ConsoleReply | undefined): Fields =>
  new Map(inGroupsOf(2, listOf(reply)).map(([name, value]) => [argOf(name), value]));

/** A longer series is drawn by the averages of about this many buckets. */
const POINTS_MAX = 400;

/** A chart shows at most the latest so many samples, since other clients wait while the server reads them. */
const SAMPLES_MAX = 100_000;

export interface Plot {
  readonly command: Command;
  readonly title: string;
}

/** The query for the chart of a series with these fields of TS.INFO. The samples are taken to be evenly spaced. */
export function plotOf(key: string, fields: Fields): Plot {
  const [count = 0, first = 0, last = 0] = ['totalSamples', 'firstTimestamp', 'lastTimestamp'].map((name) =>
    Number(argOf(fields.get(name))),
  );
  if (count <= POINTS_MAX)
    return { command: ['TS.RANGE', key, '-', '+', 'COUNT', `${POINTS_MAX}`], title: 'Samples' };
  const span = Math.ceil((last - first) * Math.min(1, SAMPLES_MAX / count));
  const duration = BigInt(Math.ceil(span / POINTS_MAX) || 1);
  const from = count > SAMPLES_MAX ? `${BigInt(last - span)}` : '-';
  return {
    command: ['TS.RANGE', key, from, '+', 'COUNT', `${2 * POINTS_MAX}`, 'AGGREGATION', 'avg', `${duration}`],
    title: `${count > SAMPLES_MAX ? 'The latest samples' : 'Samples'}, averaged over ${duration} ms`,
  };
}

export interface Point {
  readonly at: number;
  readonly value: number;
}

/** The samples in a reply to TS.RANGE that can be drawn. */
export const pointsOf = (reply: ConsoleReply): readonly Point[] =>
  listOf(reply)
    .map(listOf)
    .map(([at, value]) => ({ at: Number(argOf(at)), value: Number(argOf(value)) }))
    .filter(({ value }) => Number.isFinite(value));

/** The line through the points, in a box of 100 by 100. A single point becomes a level line. */
export function pathOf(points: readonly Point[], low: number, high: number): string {
  const from = points[0]?.at ?? 0;
  const span = (points.at(-1)?.at ?? 0) - from;
  const y = (value: number): string =>
    (high > low ? 100 - (100 * (value - low)) / (high - low) : 50).toFixed(1);
  if (span === 0) return `M0 ${y(low)}H100`;
  return `M${points.map(({ at, value }) => `${((100 * (at - from)) / span).toFixed(2)} ${y(value)}`).join('L')}`;
}
