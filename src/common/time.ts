/**
 * Points in time. There are two kinds, which must never be mixed.
 *
 * An `Instant` is monotonic and only has a meaning on this machine. It is for windows, leases and waits. A `Stamp` is
 * the wall-clock time on which the members of a partition agree. It is only for expiry. Durations are plain numbers
 * whose names end in `Ms`.
 */
import type { Brand } from './ids.ts';
import { invariant } from './invariant.ts';

/** Milliseconds of a monotonic clock, with fractions. */
export type Instant = Brand<number, 'Instant'>;

/** Milliseconds since 1970, according to the authority of a partition. */
export type Stamp = Brand<number, 'Stamp'>;

export function instant(ms: number): Instant {
  invariant(Number.isFinite(ms), () => `an instant is a number: ${ms}`);
  return ms as Instant;
}

export function stamp(ms: number): Stamp {
  invariant(Number.isFinite(ms), () => `a stamp is a number: ${ms}`);
  return ms as Stamp;
}

/**
 * Before every instant, but only just: a wait that begins here is not over while the process is young. Slaves send this
 * value to each other.
 */
export const NEVER = instant(-1);

/** After every instant. */
export const FOREVER = instant(Number.MAX_SAFE_INTEGER);

export const after = (start: Instant, ms: number): Instant => (start + ms) as Instant;

export const sooner = (a: Instant, b: Instant): Instant => (a < b ? a : b);

export const later = (a: Instant, b: Instant): Instant => (a > b ? a : b);

export const laterStamp = (a: Stamp, b: Stamp): Stamp => (a > b ? a : b);

/**
 * How far two clocks may drift apart, as a share of the time. Subtract it to rely on a lease; add it to wait for its
 * end.
 */
export const DRIFT = 0.01;

/**
 * How long a machine may have been suspended without its clocks showing it. It is more than the grain of the time since
 * boot (10 ms), and more than a wall clock strays in a second while it is being adjusted (0.5 ms). The holder of a
 * lease ends it this much earlier (protocol P5).
 */
export const SLEEP_ALLOWANCE_MS = 25;

/** Every wait that begins here is over, even if the process is young. With `NEVER` it would not be. */
export const LONG_AGO = instant(-Number.MAX_SAFE_INTEGER);
