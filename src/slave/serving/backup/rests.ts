/**
 * The throttle of backups: how long the reader should wait (rest) before the next page, so that clients notice little of it.
 *
 *     a page, 8 ms ─► are clients at work? ─► a rest of 96 ms ─► a page …
 *                                     └─ no ─► the next page at once
 *
 * Building a page blocks this slave. The gateway and the backup client, which often run on the same host, then spend
 * about as much time on that page again.
 */
import { after, type Instant, NEVER } from '../../../common/time.ts';

/** The milliseconds of rest for each millisecond that a page has taken. */
const REST_MS = 12;

/** The client load, in commands per millisecond, below which backups are not throttled. */
const BUSY = 0.5;

export class Rests {
  #endsAt: Instant = NEVER;
  /** When the last page was done, and how many commands clients had sent by then. */
  #doneAt: Instant = NEVER;
  #commands = 0;

  made(from: Instant, to: Instant, commands: number): void {
    const isBusy = commands - this.#commands > BUSY * (to - this.#doneAt);
    this.#endsAt = isBusy ? after(to, REST_MS * (to - from)) : to;
    this.#doneAt = to;
    this.#commands = commands;
  }

  leftMs(now: Instant): number {
    return Math.max(0, Math.ceil(this.#endsAt - now));
  }
}
