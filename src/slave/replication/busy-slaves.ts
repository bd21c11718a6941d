/**
 * Tracks which slaves, including this one, are busy with long-running work, so that timeouts can be extended (B2).
 *
 * On a gateway's link, any request may be queued behind a request that waits for a busy slave. So the deadlines of all
 * requests are extended, no matter which slave is busy.
 */
import { extended } from '../../common/busy.ts';
import type { SlaveId } from '../../common/ids.ts';
import { after, type Instant, later, LONG_AGO } from '../../common/time.ts';

export class BusySlaves {
  /** When any slave was last busy. */
  at = LONG_AGO;
  /** How long a busy notice is valid. A slave that stays busy sends notices more often than this. */
  failureTimeoutMs = 0;
  readonly #each = new Map<SlaveId, Instant>();

  note(slave: SlaveId, at: Instant): void {
    this.noteBacklog(at);
    this.#each.set(slave, later(this.#each.get(slave) ?? at, at));
  }

  /** Extends request deadlines because requests are queued here, without marking this slave as busy. */
  noteBacklog(at: Instant): void {
    this.at = later(this.at, at);
  }

  /** Forgets a slave that has died or left. */
  forget(slave: SlaveId): void {
    this.#each.delete(slave);
  }

  /** The deadline of a request that may wait `waitMs` from `since`, extended while any slave is busy. */
  deadlineOf(since: Instant, waitMs: number): Instant {
    return extended(after(since, waitMs), after(this.at, waitMs));
  }

  /** Postpones `end`, the timeout for silence between two slaves, while either of them is busy. */
  silenceEnd(end: Instant, one: SlaveId, other: SlaveId): Instant {
    const at = later(this.#each.get(one) ?? LONG_AGO, this.#each.get(other) ?? LONG_AGO);
    return extended(end, after(at, this.failureTimeoutMs));
  }
}
