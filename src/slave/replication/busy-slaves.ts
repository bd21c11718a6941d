/**
 * What a slave knows of slaves that are busy with one long piece of work, itself included. It waits for them (B2).
 *
 * A request may wait behind any other on a gateway's link. So its time limit does not ask which slave is busy.
 */
import { extended } from '../../common/busy.ts';
import type { SlaveId } from '../../common/ids.ts';
import { after, type Instant, later, LONG_AGO } from '../../common/time.ts';

export class BusySlaves {
  /** When any was last busy. */
  at = LONG_AGO;
  /** How long a notice holds. Those of a slave that stays busy follow each other sooner. */
  failureTimeoutMs = 0;
  readonly #each = new Map<SlaveId, Instant>();

  note(slave: SlaveId, at: Instant): void {
    this.noteBacklog(at);
    this.#each.set(slave, later(this.#each.get(slave) ?? at, at));
  }

  /** Requests wait behind others here, although this slave answers its peers. */
  noteBacklog(at: Instant): void {
    this.at = later(this.at, at);
  }

  /** It is dead, or has left. */
  forget(slave: SlaveId): void {
    this.#each.delete(slave);
  }

  /** When a request that began to wait at `since` has waited for so long. */
  deadlineOf(since: Instant, waitMs: number): Instant {
    return extended(after(since, waitMs), after(this.at, waitMs));
  }

  /** A time at which the silence between these two would prove something, put off while either of them is busy. */
  silenceEnd(end: Instant, one: SlaveId, other: SlaveId): Instant {
    const at = later(this.#each.get(one) ?? LONG_AGO, this.#each.get(other) ?? LONG_AGO);
    return extended(end, after(at, this.failureTimeoutMs));
  }
}
