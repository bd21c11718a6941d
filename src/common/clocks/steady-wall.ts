/**
 * The wall clock, without the times that it was ahead by mistake: keys expire by it.
 *
 * Somebody sets a machine's clock an hour ahead, and back again after some seconds. A slave that had believed it would have
 * removed all keys with less than an hour to live. So a step ahead is believed only after it has lasted for a minute, and
 * until then time goes on as the monotonic clock measures it:
 *
 *      wall clock              ┌──────┐
 *                       ───────┘      └───────────────────
 *      steady           ──────────────────────────────────
 *
 * A step back costs no key its life, so it is believed at once. If the clock returns within a minute, that is believed at
 * once, too. A machine that was suspended makes no step: the time since boot went on as well.
 */
import type { Clocks } from './sleep-detector.ts';
import { type Stamp, stamp } from '../time.ts';

/** Smaller steps are believed at once: this is how programs that keep clocks right correct them. */
const STEP_MS = 1_000;

/** How long a step ahead must last, and for how long the time before a step back is remembered. */
const SETTLING_MS = 60_000;

/** How far the wall clock is ahead of the monotonic one, and since when by the latter. */
interface Lead {
  readonly ms: number;
  readonly since: number;
}

export class SteadyWall {
  readonly #clocks: Clocks;
  /** What is believed. */
  #leadMs: number;
  /** What was believed before the last step back. */
  #before: Lead | undefined;
  /** A step ahead that is not believed yet. */
  #doubted: Lead | undefined;
  /** How long the machine had slept when that was last looked at. */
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
    // The time since boot is read from a file, so only now.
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
