/**
 * The clock by which keys expire: the wall clock, ignoring brief jumps forward.
 *
 * Suppose that somebody sets the host's clock an hour ahead, and corrects it some seconds later. A slave that followed
 * the jump would have expired all keys with less than an hour to live. So a forward jump is accepted only after it has
 * lasted for a minute. Until then, time advances by the monotonic clock:
 *
 *      wall clock              ┌──────┐
 *                       ───────┘      └───────────────────
 *      steady           ──────────────────────────────────
 *
 * A backward jump expires no key early, so it is accepted at once. So is a forward jump that undoes it within a minute.
 * A suspension of the host does not count as a jump, because the time since boot advances as well.
 */
import type { Clocks } from './sleep-detector.ts';
import { type Stamp, stamp } from '../time.ts';

/** Jumps up to this size are accepted at once, since time daemons make such corrections. */
const STEP_MS = 1_000;

/** How long a forward jump must last to be accepted, and how long a backward jump is remembered. */
const SETTLING_MS = 60_000;

/** An offset of the wall clock from the monotonic clock, and the monotonic time at which it was recorded. */
interface Lead {
  readonly ms: number;
  readonly since: number;
}

export class SteadyClock {
  readonly #clocks: Clocks;
  /** The offset that is currently accepted. */
  #leadMs: number;
  /** The offset that was accepted before the last backward jump. */
  #before: Lead | undefined;
  /** The offset after a forward jump that has not been accepted yet. */
  #doubted: Lead | undefined;
  /** How long the machine had been suspended in total, at the last check. */
  #sleptMs: number;

  constructor(clocks: Clocks) {
    this.#clocks = clocks;
    this.#leadMs = clocks.wall() - clocks.monotonic();
    this.#sleptMs = this.#sleepMs();
  }

  now(): Stamp {
    const monotonic = this.#clocks.monotonic();
    const wall = this.#clocks.wall();
    const ms = wall - monotonic;
    if (!isAhead(ms, this.#leadMs)) this.#follow({ ms, since: monotonic });
    else if (this.#mayBelieve({ ms, since: monotonic })) this.#leadMs = ms;
    else return stamp(Math.floor(monotonic + this.#leadMs));
    this.#doubted = undefined;
    return stamp(wall);
  }

  #follow({ ms, since }: Lead): void {
    if (isAhead(this.#leadMs, ms)) this.#before = { ms: this.#leadMs, since };
    this.#leadMs = ms;
  }

  #mayBelieve(lead: Lead): boolean {
    if (isSame(this.#before, lead) && isRecent(this.#before, lead)) return true;
    if (isSame(this.#doubted, lead)) return !isRecent(this.#doubted, lead);
    this.#doubted = lead;
    // Reading the time since boot opens a file, so it is done only after a forward jump.
    const slept = this.#sleepMs() - this.#sleptMs;
    this.#sleptMs += slept;
    this.#leadMs += slept;
    return !isAhead(lead.ms, this.#leadMs);
  }

  #sleepMs(): number {
    return this.#clocks.uptime() - this.#clocks.monotonic();
  }
}

const isAhead = (ms: number, ofMs: number): boolean => ms - ofMs > STEP_MS;

const isSame = (known: Lead | undefined, { ms }: Lead): boolean =>
  known !== undefined && Math.abs(known.ms - ms) <= STEP_MS;

const isRecent = (known: Lead | undefined, { since }: Lead): boolean =>
  known !== undefined && since - known.since < SETTLING_MS;
