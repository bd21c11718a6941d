/**
 * The throttle of backups: how long the reader should wait (rest) before the next page, so that clients notice little of it.
 *
 *     a page, 8 ms ─► are clients at work? ─► a rest of 96 ms ─► a page …
 *                                     └─ no ─► the next page at once
 */
import { type Instant, NEVER } from '../../../common/time.ts';
import { TimeShare } from '../../../common/scheduler.ts';

/** The client load, in commands per millisecond, below which backups are not throttled. */
const BUSY = 0.5;

export class BackupThrottle {
  readonly #share = new TimeShare('backup');
  /** When the last page was done, and how many commands clients had sent by then. */
  #doneAt: Instant = NEVER;
  #commands = 0;

  made(from: Instant, to: Instant, commands: number): void {
    const isBusy = commands - this.#commands > BUSY * (to - this.#doneAt);
    this.#share.charge(isBusy ? from : to, to);
    this.#doneAt = to;
    this.#commands = commands;
  }

  leftMs(now: Instant): number {
    return Math.ceil(this.#share.pauseMs(now));
  }
}
