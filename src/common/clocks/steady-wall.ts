/**
 * The clock by which keys expire: the wall clock, ignoring brief jumps forward.
 *
 * Somebody sets a machine's clock an hour ahead, and back again after some seconds. A slave that had believed it would have
 * removed all keys with less than an hour to live. So a step ahead is believed only after it has lasted for a minute, and
 * until then time goes on as the monotonic clock measures it:
 *
 *      wall clock              ┌──────┐
 *                       ───────┘      └───────────────────
 *      steady           ──────────────────────────────────
 *
 * A step back expires no key early, so it is believed at once. If the clock returns within a minute, that is believed
 * at once, too. A suspension of the machine does not count as a step, because the time since boot advances as well.
 */
import type { Clocks } from './sleep-detector.ts';
import { type Stamp, stamp } from '../time.ts';

/** Smaller steps are believed at once: time daemons correct clocks by such steps. */
const STEP_MS = 1_000;

/** How long a step ahead must last, and for how long the time before a step back is remembered. */
const SETTLING_MS = 60_000;

/** How far the wall clock is ahead of the monotonic clock, and since which monotonic time. */
interface Lead {
  readonly ms: number;
  readonly since: number;
}

export class SteadyWall {
  readonly #clocks: Clocks;
  /** The lead that is currently believed. */
  #leadMs: number;
  /** The lead that was believed before the last step back. */
  #before: Lead | undefined;
  /** A step ahead that is not believed yet. */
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
    // Reading the time since boot opens a file, so it is done only after a step ahead.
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
