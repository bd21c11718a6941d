/**
 * Metrics for Prometheus, from a table. Each value is read when somebody collects the metrics.
 *
 * So code that runs often only counts in a plain number. The only metrics defined here are those of the process itself.
 */
import { setTimeout as pause } from 'node:timers/promises';

import { collectDefaultMetrics, Counter, Gauge, Registry } from 'prom-client';

const PREFIX = 'piazza_';

/**
 * The event loop's delay is measured in each of its turns that is at least this long after the last one. It has no value
 * before the second time.
 */
const MEASURED_EVERY_MS = 10;
const FIRST_TURNS = 5;

interface Spec {
  readonly kind: 'counter' | 'gauge';
  /** A sentence for people who read the graph, with the unit if there is one. */
  readonly help: string;
}

export type Metric =
  /** Undefined: this process does not know. */
  | (Spec & { readonly read: () => number | undefined })
  | (Spec & { readonly labels: readonly string[]; readonly readEach: () => readonly Figure[] });

export type Figure = readonly [labels: Readonly<Record<string, string>>, value: number];

export interface Metrics {
  readonly contentType: string;
  /** All metrics in Prometheus' text format. */
  text(): Promise<string>;
}

/** The metrics of the table, under `piazza_` and their names there, and those of the process and its event loop. */
export function createMetrics(table: Readonly<Record<string, Metric>>): Metrics {
  const registry = new Registry();
  let firstLook: Promise<void> | undefined;
  for (const [name, metric] of Object.entries(table)) {
    registry.registerMetric(metric.kind === 'counter' ? counter(name, metric) : gauge(name, metric));
  }
  return {
    contentType: registry.contentType,
    text: async () => {
      firstLook ??= watchProcess(registry);
      await firstLook;
      return registry.metrics();
    },
  };
}

/** Watching the event loop wakes the process 100 times a second, so it begins when somebody asks. */
async function watchProcess(register: Registry): Promise<void> {
  collectDefaultMetrics({ register, prefix: PREFIX });
  for (let turn = 0; turn < FIRST_TURNS; turn += 1) await pause(MEASURED_EVERY_MS);
}

function counter(name: string, metric: Metric): Counter {
  const made: Counter = new Counter({
    ...optionsOf(name, metric),
    collect: () => {
      made.reset();
      for (const [labels, value] of figuresOf(metric)) made.inc(labels, value);
    },
  });
  return made;
}

function gauge(name: string, metric: Metric): Gauge {
  const made: Gauge = new Gauge({
    ...optionsOf(name, metric),
    collect: () => {
      made.reset();
      for (const [labels, value] of figuresOf(metric)) made.set(labels, value);
    },
  });
  return made;
}

const optionsOf = (name: string, metric: Metric) => ({
  name: PREFIX + name,
  help: metric.help,
  labelNames: 'labels' in metric ? [...metric.labels] : [],
  registers: [],
});

function figuresOf(metric: Metric): readonly Figure[] {
  if ('labels' in metric) return metric.readEach();
  const value = metric.read();
  return value === undefined ? [] : [[{}, value]];
}
