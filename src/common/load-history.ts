/** Turns periodic readings of a thread's clocks into its load of the last seconds, and of the last minute. */
import type { Load, ThreadUsage } from './message/thread-usage.ts';

const RECENT_MS = 5_000;
const SUSTAINED_MS = 60_000;

/** A process opens its store, catches up and compiles its code at first, which says nothing about its usual load. */
const START_MS = 60_000;

export interface Reading extends Pick<ThreadUsage, 'busyMs' | 'processorMs'> {
  /** The time since the start of the process. */
  readonly atMs: number;
}

export class LoadHistory {
  /** The oldest is first. Only that one may be older than `SUSTAINED_MS`. */
  readonly #readings: Reading[] = [];

  add(reading: Reading): void {
    this.#readings.push(reading);
    while ((this.#readings[1]?.atMs ?? Infinity) <= reading.atMs - SUSTAINED_MS) this.#readings.shift();
  }

  get loads(): Pick<ThreadUsage, 'recent' | 'sustained'> {
    const [first] = this.#readings;
    const last = this.#readings.at(-1);
    if (first === undefined || last === undefined || first.atMs === last.atMs) return {};
    const earlier = this.#readings.findLast(({ atMs }) => atMs <= last.atMs - RECENT_MS) ?? first;
    const isSustained = first.atMs >= START_MS && last.atMs - first.atMs >= SUSTAINED_MS;
    return {
      recent: loadBetween(earlier, last),
      ...(isSustained && { sustained: loadBetween(first, last) }),
    };
  }
}

function loadBetween(from: Reading, to: Reading): Load {
  // The clocks are read one after the other, and processor time grows in ticks, so a share could exceed 1.
  const shareOf = (ms: number): number =>
    Math.min(100, Math.max(0, Math.round((100 * ms) / (to.atMs - from.atMs)))) / 100;
  return { busy: shareOf(to.busyMs - from.busyMs), processor: shareOf(to.processorMs - from.processorMs) };
}
