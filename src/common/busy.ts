/** Busy is not dead: whoever waits for a slave that is busy with one long piece of work waits longer (protocol, B2). */
import { after, type Instant, later, sooner } from './time.ts';

/** No deadline is put off for longer. The longest script, on a machine that gives it a twentieth of a processor, fits in. */
export const BUSY_WAIT_MS_MAX = 120_000;

/** The processor time that a script or a transaction may use, unless the cluster says otherwise. */
export const SCRIPT_TIME_LIMIT_MS = 5_000;

/** A deadline that does not come before `until`, the time that is allowed for a slave that was busy. */
export const extended = (deadline: Instant, until: Instant): Instant =>
  sooner(later(deadline, until), after(deadline, BUSY_WAIT_MS_MAX));
