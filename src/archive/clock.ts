/**
 * The archiver's clock: the median of its own wall clock and those of the slaves. So a single wrong clock cannot
 * misdate a log entry (A5). This clock never goes back, since no entry may be dated within a period that is already
 * archived as complete. If most wall clocks jump back, it runs at half speed until they have caught up.
 */

/** How long a reading of a slave's clock counts towards the median. */
const HEARD_MS = 10_000;

/** This machine's clocks, in milliseconds. */
export interface ClockSample {
  readonly monotonic: number;
  readonly wall: number;
}

/** Bounds on a slave's wall clock minus our monotonic clock. */
interface Bounds {
  readonly min: number;
  readonly max: number;
  readonly at: number;
}

export const clamped = (value: number, min: number, max: number): number =>
  Math.min(max, Math.max(min, value));

export class ArchiveClock {
  readonly #slaves = new Map<string, Bounds>();
  #offset: number | undefined;
  #last: { readonly time: number; readonly monotonic: number } | undefined;

  /** Call once the slaves' clocks have been read. From then on the time never goes back, and is never before `time`. */
  begin(time: number, { monotonic }: ClockSample): void {
    this.#last = { time, monotonic };
  }

  timeAt(reading: ClockSample): number {
    const last = this.#last;
    const { monotonic } = reading;
    if (last === undefined) return this.#medianAt(reading);
    const slowed = last.time + (monotonic - last.monotonic) / 2;
    const time = Math.max(this.#medianAt(reading), slowed);
    this.#last = { time, monotonic };
    return Math.floor(time);
  }

  aheadMsAt(reading: ClockSample): number {
    return this.timeAt(reading) - this.#medianAt(reading);
  }

  /** Records a slave's wall clock, which the slave read between our request (`asked`) and its reply (`heard`). */
  hear(slave: string, wall: number, asked: ClockSample, heard: ClockSample): void {
    const at = heard.monotonic;
    this.#slaves.set(slave, { min: wall - at, max: wall - asked.monotonic, at });
    for (const [name, bounds] of this.#slaves) if (at - bounds.at > HEARD_MS) this.#slaves.delete(name);
    const own = heard.wall - at;
    const votes = Array.from(this.#slaves.values(), ({ min, max }) => clamped(own, min, max));
    // With an even number of clocks, the previous offset breaks the tie. If there is no previous offset, our own clock
    // is left out.
    if (votes.length % 2 === 0) votes.push(own);
    else if (this.#offset !== undefined) votes.push(own, this.#offset);
    this.#offset = votes.sort((a, b) => a - b)[votes.length >> 1];
  }

  #medianAt({ monotonic, wall }: ClockSample): number {
    return Math.floor(this.#offset === undefined ? wall : monotonic + this.#offset);
  }
}
