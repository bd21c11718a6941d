/**
 * Points in time. There are two kinds, which must never be mixed.
 *
 * An `Instant` is monotonic time, meaningful only on this host. It is used for timeouts and leases. A `Stamp` is the
 * wall-clock time on which a partition's replicas agree. It is used only for key expiry. Durations are plain numbers
 * whose names end in `Ms`.
 */
import type { Brand } from './ids.ts';
import { invariant } from './invariant.ts';

/** Milliseconds of a monotonic clock, with fractions. */
export type Instant = Brand<number, 'Instant'>;

/** Milliseconds since 1970, by the clock of a partition's owner. */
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
 * The time of an event that has not happened: 1 ms before the monotonic clock's zero. A timeout counted from here has
 * not yet expired just after the process starts; see `LONG_AGO`. Slaves send this value to each other.
 */
export const NEVER = instant(-1);

/** After every instant. */
export const FOREVER = instant(Number.MAX_SAFE_INTEGER);

export const after = (start: Instant, ms: number): Instant => (start + ms) as Instant;

export const sooner = (a: Instant, b: Instant): Instant => (a < b ? a : b);

export const later = (a: Instant, b: Instant): Instant => (a > b ? a : b);

export const laterStamp = (a: Stamp, b: Stamp): Stamp => (a > b ? a : b);

/**
 * The maximum drift between two clocks, as a fraction of the elapsed time. A lease's holder shortens the lease by this
 * fraction, and whoever waits for it to expire waits that much longer.
 */
export const DRIFT = 0.01;

/**
 * The longest suspension of a host that may go undetected. It exceeds both the resolution of the uptime (10 ms), and
 * the wall clock's maximum slew per second (0.5 ms). A lease's holder treats the lease as expired this much earlier
 * (protocol P5).
 */
export const SLEEP_ALLOWANCE_MS = 25;

/** The distant past. Unlike with `NEVER`, any timeout counted from here has expired, even just after startup. */
export const LONG_AGO = instant(-Number.MAX_SAFE_INTEGER);
