/**
 * The round trips of probes on one link, and how much they are delayed.
 *
 * A delay counts from the link's fastest round trip, so distance is none. A lost packet holds up every probe behind it, and a
 * probe without an answer counts with its age.
 */
import type { Instant } from '../../common/time.ts';

/** The delay is the mean of so many probes. One lost packet hardly shows in it. */
const RECENT = 5;

/** So many are remembered, answered or not. A link that is silent for longer is closed. */
const KEPT_MAX = 25;

/** Fewer say nothing. */
const PROBES_MIN = 3;

export class LinkProbes {
  /** Both oldest first. */
  #sentAt: Instant[] = [];
  #roundTripsMs: number[] = [];

  /** Whether another probe may be sent. */
  get hasRoom(): boolean {
    return this.#sentAt.length < KEPT_MAX;
  }

  sent(now: Instant): void {
    this.#sentAt.push(now);
  }

  /** The answer to a question that was sent at `echo`. Earlier probes have arrived, or will never be answered. */
  answered(echo: number, now: Instant): void {
    const done = this.#sentAt.filter((at) => at <= echo);
    if (done.length === 0) return;
    this.#sentAt = this.#sentAt.slice(done.length);
    this.#roundTripsMs = [...this.#roundTripsMs, ...done.map((at) => now - at)].slice(-KEPT_MAX);
  }

  /** Undefined if too few were sent. */
  delayMs(now: Instant): number | undefined {
    const answered = this.#roundTripsMs;
    const ages = this.#sentAt.map((at) => now - at);
    if (answered.length + ages.length < PROBES_MIN) return undefined;
    const fastestMs = answered.length === 0 ? 0 : Math.min(...answered);
    const recent = [...answered, ...ages].slice(-Math.max(RECENT, ages.length));
    return recent.reduce((sum, ms) => sum + Math.max(0, ms - fastestMs), 0) / recent.length;
  }
}
