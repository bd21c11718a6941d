/**
 * Estimates the network delay on the link to another slave, from the round-trip times of pings (probes).
 *
 * Delay is measured relative to the link's fastest round trip, so distance does not count. The worst of three signs is
 * used:
 *
 *     a stall      the mean of the last probes is high; an unanswered probe counts with its age
 *     losses       several probes of the last seconds were retransmitted, including a recent one
 *     no link      the connection cannot be opened
 */
import type { Instant } from '../../common/time.ts';

/** The number of probes in the mean. One lost packet hardly affects it. */
const RECENT = 5;

/** The maximum number of remembered probes, answered or not. A link that stays silent for longer is closed. */
const KEPT_MAX = 20;

/** The minimum number of probes for a meaningful result. */
const PROBES_MIN = 3;

/**
 * The number of late replies among the remembered probes that indicates packet loss. The delay reported for loss is the
 * delay of these replies times `LOSS_SHARE`.
 */
const LOSSES = 3;
const LOSS_SHARE = 2 / 3;

/** The time allowed for connecting to a newly started slave, before a closed link counts as delayed. */
const DIAL_MS = 2_000;

interface RoundTrip {
  readonly ms: number;
  readonly endedAt: Instant;
}

export class LinkProbes {
  /** The send times of unanswered probes, and the completed round trips, both oldest first. */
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

  /**
   * Records the reply to the ping sent at `echo`. This also completes earlier probes, which have arrived or are lost.
   */
  answered(echo: number, now: Instant): void {
    const done = this.#sentAt.filter((at) => at <= echo).map((at) => ({ ms: now - at, endedAt: now }));
    if (done.length === 0) return;
    this.#sentAt = this.#sentAt.slice(done.length);
    this.#roundTrips = [...this.#roundTrips, ...done].slice(-KEPT_MAX);
  }

  /** The link's delay, or undefined if it is not known yet. */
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

  /**
   * The round-trip times, longest first. One lost TCP packet delays all probes behind it, so probes that were answered
   * at nearly the same time count once.
   */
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
