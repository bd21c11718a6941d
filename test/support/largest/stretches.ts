/**
 * Measures the processor time between two calls of `noteProgress`, so what else the machine does makes no difference. Pauses of the
 * garbage collector do not count: the watchdog allows for them (B1). The results are times of a reference machine (`pace.ts`).
 */
import { performance, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { noteProgressIn, PROGRESS_CELLS, progressIn } from '../../../src/common/progress.ts';
import { processorMs, slowness } from './pace.ts';

export interface Stretches {
  readonly longestMs: number;
  readonly totalMs: number;
  /** What the size of the commands has been allowed. */
  readonly allowanceMs: number;
  /** The calls that ended the longest one, if it is long. */
  readonly stack: string;
}

interface Stretch {
  /** By the wall clock. */
  readonly from: number;
  readonly to: number;
  readonly processorMs: number;
  readonly end: Error | undefined;
}

/** Asking for the processor time is a call of the system, so shorter stretches are measured together. */
const LOOK_MS = 2;

/** A stack trace is costly, and only a long stretch needs one to be found. */
const TRACED_MS_MIN = 50;

/** `cells` stand in for the shared ones, and get a count that hears of each call. */
function stretchesIn(work: () => void, cells: Uint32Array): readonly Stretch[] {
  const stretches: Stretch[] = [];
  const [lookMs, tracedMsMin] = [LOOK_MS * slowness(), TRACED_MS_MIN * slowness()];
  let [from, fromMs] = [performance.now(), processorMs()];
  const look = (): void => {
    const [to, toMs] = [performance.now(), processorMs()];
    const end = toMs - fromMs >= tracedMsMin ? new Error() : undefined;
    stretches.push({ from, to, processorMs: toMs - fromMs, end });
    [from, fromMs] = [to, toMs];
  };
  const noted = (): void => (performance.now() - from > lookMs ? look() : undefined);
  noteProgressIn(Object.defineProperty(cells, 0, { set: noted }));
  try {
    work();
    look();
  } finally {
    noteProgressIn(new Uint32Array(PROGRESS_CELLS));
  }
  return stretches;
}

/** The processor time includes the collector's threads, and the wall clock the time of other programs. So the lesser counts. */
function ownMsOf({ from, to, processorMs: spentMs }: Stretch, pauses: readonly PerformanceEntry[]): number {
  const within = pauses.filter(({ startTime }) => startTime >= from && startTime < to);
  const pausedMs = within.reduce((sum, { duration }) => sum + duration, 0);
  return Math.min(spentMs, to - from - pausedMs);
}

export async function stretchesOf(work: () => void): Promise<Stretches> {
  const pauses: PerformanceEntry[] = [];
  const observer = new PerformanceObserver((list) => pauses.push(...list.getEntries()));
  observer.observe({ entryTypes: ['gc'] });
  const cells = {} as Uint32Array; // Only its elements are used.
  const stretches = stretchesIn(work, cells);
  await nextTurn();
  pauses.push(...observer.takeRecords());
  observer.disconnect();
  const factor = slowness();
  const times = stretches.map((stretch) => ownMsOf(stretch, pauses) / factor);
  const longestMs = Math.max(...times);
  const totalMs = times.reduce((sum, ms) => sum + ms, 0);
  const { allowanceMs } = progressIn(cells);
  return { longestMs, totalMs, allowanceMs, stack: stretches[times.indexOf(longestMs)]?.end?.stack ?? '' };
}
