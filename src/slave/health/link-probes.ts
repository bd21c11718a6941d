/**
 * The round trips of probes on one link, and how much they are delayed.
 *
 * A delay counts from the link's fastest round trip, so distance is none. The worst of three signs counts:
 *
 *     a stall      the mean of the last probes is high; one without an answer counts with its age
 *     losses       several probes of the last seconds had to be sent again, and one just now
 *     no link      it cannot be opened
 */
import type { Instant } from '../../common/time.ts';

/** The mean is of so many probes. One lost packet hardly shows in it. */
const RECENT = 5;

/** So many are remembered, answered or not. A link that is silent for longer is closed. */
const KEPT_MAX = 20;

/** Fewer say nothing. */
const PROBES_MIN = 3;

/** So many late answers among those that are remembered are no chance. They count with this share of their delay. */
const LOSSES = 3;
const LOSS_SHARE = 2 / 3;

/** A slave that has started is dialled within this time. */
const DIAL_MS = 2_000;

interface RoundTrip {
  readonly ms: number;
  readonly endedAt: Instant;
}

export class LinkProbes {
  /** Both oldest first. */
  #sentAt: Instant[] = [];
  #roundTrips: RoundTrip[] = [];
  #closedSince: Instant | undefined;

  /** Whether another probe may be sent. */
  get hasRoom(): boolean {
    return this.#sentAt.length < KEPT_MAX;
  }

  sent(now: Instant): void {
    this.#sentAt.push(now);
  }

  closed(now: Instant): void {
    this.#closedSince ??= now;
  }

  /** The answer to a question that was sent at `echo`. Earlier probes have arrived, or will never be answered. */
  answered(echo: number, now: Instant): void {
    const done = this.#sentAt.filter((at) => at <= echo).map((at) => ({ ms: now - at, endedAt: now }));
    if (done.length === 0) return;
    this.#sentAt = this.#sentAt.slice(done.length);
    this.#roundTrips = [...this.#roundTrips, ...done].slice(-KEPT_MAX);
  }

  /** Undefined if that is not known yet. */
  delayMs(now: Instant): number | undefined {
    const answered = this.#roundTrips.map(({ ms }) => ms);
    const ages = this.#sentAt.map((at) => now - at);
    if (this.#closedSince !== undefined) {
      const ms = Math.max(now - this.#closedSince - DIAL_MS, ...ages.slice(PROBES_MIN - 1));
      return ms > 0 ? ms : undefined;
    }
    if (answered.length + ages.length < PROBES_MIN) return undefined;
    const fastestMs = answered.length === 0 ? 0 : Math.min(...answered);
    const recent = [...answered, ...ages].slice(-Math.max(RECENT, ages.length));
    const meanMs = recent.reduce((sum, ms) => sum + Math.max(0, ms - fastestMs), 0) / recent.length;
    const lossMs = Math.min(this.#waitsMs[LOSSES - 1] ?? 0, Math.max(...recent));
    return Math.max(meanMs, LOSS_SHARE * (lossMs - fastestMs));
  }

  /** The longest first. Probes that have waited for the same packet count once. */
  get #waitsMs(): readonly number[] {
    const isOwnWait = ({ ms, endedAt }: RoundTrip, place: number): boolean => {
      const before = this.#roundTrips[place - 1];
      return before === undefined || endedAt - before.endedAt > Math.min(ms, before.ms) / 2;
    };
    return this.#roundTrips
      .filter(isOwnWait)
      .map(({ ms }) => ms)
      .sort((a, b) => b - a);
  }
}
