/** The time of a command, and when entries expire. */
import { type Stamp, stamp } from '../../common/time.ts';
import type { Packed } from './packed.ts';

/** The time at which a command is evaluated. */
export interface Time {
  /** The clock of the partition, by which entries expire. */
  readonly now: Stamp;
  /**
   * How far it is ahead of the wall clock, by which clients name instants. It never goes back, so if a clock was wrong once,
   * it can be ahead for long.
   */
  readonly aheadMs: number;
}

export const NEVER = 0;

/** Nothing has expired by then. */
export const NO_TIME = stamp(0);

/** Smaller differences are taken for none, so that clients read the instants that they have written. */
const AHEAD_MS_MIN = 100;

export function timeOf(now: Stamp, wall: Stamp): Time {
  const aheadMs = Math.round(now - wall);
  return { now, aheadMs: aheadMs < AHEAD_MS_MIN ? 0 : aheadMs };
}

/** Whether this instant has come. An entry that expires right now has expired. */
export const isPast = (expiresAt: number, now: Stamp): boolean => expiresAt !== NEVER && expiresAt <= now;

export const TIME_BYTES = 8;

/** When this field expires, in the record of a hash with times. */
export const timeInRecord = (record: Packed, place: number): number =>
  record.bytes.readDoubleBE(record.startOf(place));
