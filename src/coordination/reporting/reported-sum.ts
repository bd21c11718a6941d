/**
 * Sums a counter that each slave reports, such as bytes copied, and computes its rate.
 *
 * A slave's counter resets when the slave restarts, so the differences between its reports are added up. The sums are
 * for display only, and are lost when the coordination server restarts.
 */
import type { Instant } from '../../common/time.ts';

/** The window for the rate: long enough to smooth out the slaves' reports, and short enough to show changes. */
const MEASURED_MS = 3_000;
/** The minimum time between two samples, which limits how many are kept. */
const SAMPLED_EVERY_MS = 250;

interface Sample {
  readonly at: Instant;
  readonly total: number;
}

export interface ReportedSum {
  total: number;
  /** Oldest first. All but the first are within `MEASURED_MS`. */
  samples: readonly Sample[];
}

export const newSum = (): ReportedSum => ({ total: 0, samples: [] });

/** Starts to count again from zero. */
export function restart(sum: ReportedSum): void {
  sum.total = 0;
  sum.samples = [];
}

/** Adds a slave's report. `before` is the previous value reported by the same process. */
export function addReport(sum: ReportedSum, now: Instant, before: number, reported: number): void {
  const last = sum.samples.at(-1);
  if (last === undefined || now - last.at >= SAMPLED_EVERY_MS) {
    const recent = sum.samples.filter(({ at }) => now - at <= MEASURED_MS);
    sum.samples = [...recent, { at: now, total: sum.total }];
  }
  sum.total += Math.max(0, reported - before);
}

export function perSecond({ total, samples }: ReportedSum, now: Instant): number {
  const first = samples.find(({ at }) => now - at <= MEASURED_MS);
  if (first === undefined || now - first.at < SAMPLED_EVERY_MS) return 0;
  return Math.round((1_000 * (total - first.total)) / (now - first.at));
}
