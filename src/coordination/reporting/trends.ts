/** Computes the values for the dashboard's charts from the processes' recent usage reports. */
import { ROUTINE } from '../../status/diagnosis/client-errors.ts';
import { BOUNDS_MS } from '../../common/histogram.ts';
import type { Status } from '../../common/message/admin.ts';
import type { Trend } from '../../status/picture.ts';
import { processReportsOf } from '../../common/message/process-reports.ts';
import type { Usage } from '../../common/message/usage.ts';

/** Reports and samples are not synchronised, so a rate is averaged over this many samples. */
const LOOKS_KEPT = 6;

const MIB = 1_048_576;

interface Look {
  readonly atMs: number;
  readonly usages: ReadonlyMap<string, Usage>;
}

/** Two reports of the same process. */
type Pair = readonly [before: Usage, now: Usage];

export class Trends {
  #looks: readonly Look[] = [];

  /** Samples the status, and returns the figures for which there are reports. `atMs`: monotonic time. */
  look(status: Status, atMs: number): Trend {
    const usages = new Map(
      processReportsOf(status).flatMap(({ server, slave, usage }) =>
        usage === undefined ? [] : [[slave?.id ?? server?.address ?? '', usage] as const],
      ),
    );
    const [first] = this.#looks;
    this.#looks = [...this.#looks, { atMs, usages }].slice(1 - LOOKS_KEPT);
    if (usages.size === 0) return {};
    const memoryMib = Math.round(
      Math.max(...[...usages.values()].map(({ memoryBytes }) => memoryBytes)) / MIB,
    );
    const pairs = [...usages].flatMap(([name, now]): readonly Pair[] => {
      const before = first?.usages.get(name);
      return before === undefined ? [] : [[before, now]];
    });
    if (first === undefined || pairs.length === 0) return { memoryMib };
    const perSecond = (countOf: (usage: Usage) => number | undefined): number =>
      Number(((1_000 * growthOf(pairs, countOf)) / (atMs - first.atMs)).toPrecision(2));
    return {
      memoryMib,
      errors: perSecond(errorsOf),
      evictions: perSecond(({ evictedKeys }) => evictedKeys),
      writeP99Ms: writeP99Of(pairs),
    };
  }
}

const sumOf = (counts: readonly number[]): number => counts.reduce((sum, count) => sum + count, 0);

/** The total increase of a counter. Decreases are ignored: they come from a restart or a reset. */
const growthOf = (pairs: readonly Pair[], countOf: (usage: Usage) => number | undefined): number =>
  sumOf(pairs.map(([before, now]) => Math.max(0, (countOf(now) ?? 0) - (countOf(before) ?? 0))));

const errorsOf = ({ errors }: Usage): number =>
  sumOf(errors.flatMap(({ name, count }) => (ROUTINE.includes(name) ? [] : count)));

/**
 * The p99 write latency, as the upper bound of its bucket. The last bucket is unbounded, so twice the previous bound is
 * used.
 */
function writeP99Of(pairs: readonly Pair[]): number | undefined {
  const bounds = [...BOUNDS_MS, 2 * Math.max(...BOUNDS_MS)];
  const counts = bounds.map((_, bucket) => growthOf(pairs, (usage) => usage.writeDurations?.counts[bucket]));
  const all = sumOf(counts);
  return all === 0 ? undefined : bounds.find((_, bucket) => sumOf(counts.slice(0, bucket + 1)) >= 0.99 * all);
}
