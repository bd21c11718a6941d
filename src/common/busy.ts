/**
 * Extends timeouts while a slave is busy with one long task, such as a script, so that the slave is not mistaken for
 * dead (protocol, B2).
 */
import { after, type Instant, later, sooner } from './time.ts';

/**
 * The maximum extension of a deadline. It covers the longest script, which is interrupted and restarted several times,
 * each time with a higher time limit (L11).
 */
export const BUSY_WAIT_MS_MAX = 120_000;

/** The default of `busy-reply-threshold`, as in Redis. */
export const BUSY_THRESHOLD_MS = 5_000;

/** The hard limit on the CPU time of a script or transaction, whatever the settings say. */
export const SCRIPT_TIME_LIMIT_MS_MAX = 60_000;

/** The assumed slowdown of scripts relative to Valkey. Scripts that call many commands take up to six times as long. */
const SLOWNESS = 8;

/**
 * The time limit without `--script-time-limit`. It suffices for any script that Valkey finishes within
 * `busy-reply-threshold`, or within that setting's default (L4).
 */
export const scriptTimeLimitMsFor = (thresholdMs: number): number =>
  Math.min(SCRIPT_TIME_LIMIT_MS_MAX, SLOWNESS * Math.max(BUSY_THRESHOLD_MS, thresholdMs || Infinity));

/** Postpones a deadline to `until`, the time granted to a busy slave, but by at most `BUSY_WAIT_MS_MAX`. */
export const extended = (deadline: Instant, until: Instant): Instant =>
  sooner(later(deadline, until), after(deadline, BUSY_WAIT_MS_MAX));
