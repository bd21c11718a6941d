/**
 * Renders Prometheus metrics from a table of definitions. Values are read at scrape time, from one snapshot of the
 * state, so hot paths only increment plain numbers. Unknown values are omitted.
 *
 * prom-client is used only for the Node.js metrics, since it would export unknown values as 0, and cannot export a
 * histogram from another process.
 */
import { createRequire } from 'node:module';
import { setTimeout as pause } from 'node:timers/promises';

import type * as PromClient from 'prom-client';

import { BOUNDS_MS, countOf, type Histogram } from '../../../common/histogram.ts';
import { messageOf } from '../../../common/util/thrown.ts';

const PREFIX = 'piazza_';

const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** The interval at which the event loop's delay is sampled. The metric has no value before the second sample. */
const MEASURED_EVERY_MS = 10;
const FIRST_TURNS = 5;

/** A label whose value is undefined is left out. */
export type Labels = Readonly<Record<string, string | undefined>>;

/** One time series. An undefined value means unknown, and is not exported. */
export type Series = readonly [labels: Labels, value: number | Histogram | undefined];

export interface Metric<Sample> {
  readonly kind: 'counter' | 'gauge' | 'histogram';
  /** The help text, which must be a single line. */
  readonly help: string;
  readonly read: (sample: Sample) => number | undefined | readonly Series[];
}

export type Table<Sample> = Readonly<Record<string, Metric<Sample>>>;

export interface Metrics {
  readonly contentType: string;
  /** All metrics in Prometheus' text format. */
  text(): Promise<string>;
}

/** Combines the metrics that `collect` returns with those of the Node.js process and its event loop. */
export function createMetrics(collect: () => Promise<string>): Metrics {
  let firstLook: Promise<PromClient.Registry> | undefined;
  let rendering: Promise<string> | undefined;
  // prom-client may fail to load, as during a reinstall. The next scrape tries again.
  const missing = (error: unknown): string => {
    firstLook = undefined;
    return `# The metrics of Node.js are missing: ${escaped(messageOf(error))}\n`;
  };
  const render = async (): Promise<string> => {
    const ofNode = await (firstLook ??= watchProcess()).then((registry) => registry.metrics(), missing);
    return (await collect()) + ofNode;
  };
  return {
    contentType: CONTENT_TYPE,
    // Concurrent scrapes share one rendering, which limits the load that unauthenticated clients can cause.
    text: () => (rendering ??= render().finally(() => (rendering = undefined))),
  };
}

/**
 * Starts the Node.js metrics. This is deferred until the first scrape, since prom-client is slow to load, and
 * monitoring the event loop wakes the process 100 times a second.
 */
async function watchProcess(): Promise<PromClient.Registry> {
  const { collectDefaultMetrics, Registry } = createRequire(import.meta.url)(
    'prom-client',
  ) as typeof PromClient;
  const register = new Registry();
  collectDefaultMetrics({ register, prefix: PREFIX });
  addEarlierProcessorTime(register);
  for (let turn = 0; turn < FIRST_TURNS; turn += 1) await pause(MEASURED_EVERY_MS);
  return register;
}

/** prom-client counts processor time only from when its metrics are started. */
function addEarlierProcessorTime(register: PromClient.Registry): void {
  const { user, system } = process.cpuUsage();
  for (const [name, micros] of Object.entries({ cpu_user: user, cpu_system: system, cpu: user + system })) {
    // The cast is safe: prom-client's default metrics of processor time are counters.
    const counter = register.getSingleMetric(`${PREFIX}process_${name}_seconds_total`) as PromClient.Counter;
    counter.inc(micros / 1e6);
  }
}

/**
 * Adds a count of 0 for each missing name in `expected`. If a counter first appeared with the value 1, Prometheus would
 * not count that as an increase.
 */
export const fromZero = (
  expected: readonly string[],
  counts: Iterable<readonly [string, number]>,
): readonly (readonly [string, number])[] => [
  ...new Map([...expected.map((name) => [name, 0] as const), ...counts]),
];

/** Renders a table's metrics in Prometheus' text format, with the prefix `piazza_`. */
export const textOf = <Sample>(table: Table<Sample>, sample: Sample): string =>
  Object.entries(table)
    .map(([name, metric]) => familyOf(PREFIX + name, metric, sample))
    .join('');

function familyOf<Sample>(name: string, { kind, help, read }: Metric<Sample>, sample: Sample): string {
  const found = read(sample);
  const all: readonly Series[] = typeof found === 'object' ? found : [[{}, found]];
  const lines = all.flatMap(([labels, value]) => {
    if (value === undefined) return [];
    return typeof value === 'number' ? [lineOf(name, labels, value)] : bucketsOf(name, labels, value);
  });
  return lines.length === 0 ? '' : `# HELP ${name} ${help}\n# TYPE ${name} ${kind}\n${lines.join('')}\n`;
}

function bucketsOf(name: string, labels: Labels, histogram: Histogram): readonly string[] {
  let upTo = 0;
  const buckets = histogram.counts.map((count, bucket) => {
    const boundMs = BOUNDS_MS[bucket];
    upTo += count;
    return lineOf(
      `${name}_bucket`,
      { ...labels, le: boundMs === undefined ? '+Inf' : `${boundMs / 1_000}` },
      upTo,
    );
  });
  return [
    ...buckets,
    lineOf(`${name}_sum`, labels, histogram.sumMs / 1_000),
    lineOf(`${name}_count`, labels, countOf(histogram)),
  ];
}

function lineOf(name: string, labels: Labels, value: number): string {
  const pairs = Object.entries(labels).flatMap(([label, text]) =>
    text === undefined ? [] : [`${label}="${escaped(text)}"`],
  );
  return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${value}\n`;
}

const escaped = (text: string): string => text.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n');
