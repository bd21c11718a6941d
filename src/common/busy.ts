/** Busy is not dead: whoever waits for a slave that is busy with one long piece of work waits longer (protocol, B2). */
import { after, type Instant, later, sooner } from './time.ts';

/** No deadline is put off for longer. The longest script fits in, with its runs that are undone (L11). */
export const BUSY_WAIT_MS_MAX = 120_000;

/** The default of `busy-reply-threshold`, as in Redis. */
export const BUSY_THRESHOLD_MS = 5_000;

/** No script or transaction may use more processor time, whatever the settings say. */
export const SCRIPT_TIME_LIMIT_MS_MAX = 60_000;

/** Scripts that call many commands take up to six times as long here as in Valkey. This leaves some room. */
const SLOWNESS = 8;

/** The limit without `--script-time-limit`: what Valkey finishes within the threshold, or within its default, fits in (L4). */
export const scriptTimeLimitMsFor = (thresholdMs: number): number =>
  Math.min(SCRIPT_TIME_LIMIT_MS_MAX, SLOWNESS * Math.max(BUSY_THRESHOLD_MS, thresholdMs || Infinity));

/** A deadline that does not come before `until`, the time that is allowed for a slave that was busy. */
export const extended = (deadline: Instant, until: Instant): Instant =>
  sooner(later(deadline, until), after(deadline, BUSY_WAIT_MS_MAX));
