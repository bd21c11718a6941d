/** The time of a command, and when entries expire. */
import { type Stamp, stamp } from '../../common/time.ts';
import type { PackedElements } from './packed.ts';

/** The time at which a command is evaluated. */
export interface Time {
  /** The clock of the partition, by which entries expire. */
  readonly now: Stamp;
  /**
   * How far the partition's clock is ahead of the wall clock, which clients use for absolute times. The partition's
   * clock never goes back, so one wrong wall clock reading can leave it ahead for a long time.
   */
  readonly aheadMs: number;
}

/** The time for TIME in scripts, and for new stream ids. */
export const wallTimeOf = ({ now, aheadMs }: Time): number => now - aheadMs;

export const NEVER = 0;

/** A time at which nothing has expired yet. */
export const NO_TIME = stamp(0);

/** An `aheadMs` below this is treated as 0, so that clients read back exactly the expiry times that they set. */
const AHEAD_MS_MIN = 100;

export function timeOf(now: Stamp, wall: Stamp): Time {
  const aheadMs = Math.round(now - wall);
  return { now, aheadMs: aheadMs < AHEAD_MS_MIN ? 0 : aheadMs };
}

/** Whether this instant has come. An entry that expires right now has expired. */
export const isPast = (expiresAt: number, now: Stamp): boolean => expiresAt !== NEVER && expiresAt <= now;

export const TIME_BYTES = 8;

/** The expiry time of the field at index `place`, in the record of a hash with expiring fields. */
export const timeInRecord = (record: PackedElements, place: number): number =>
  record.bytes.readDoubleBE(record.startOf(place));
