/**
 * Whether a peer reads the data that it is sent (W7). Answered pings do not show it, because they travel beside the
 * data.
 *
 * From time to time a numbered question is sent behind the data (`receipt.ts`), one at a time. When it is answered,
 * everything before it has been read. How long that may take depends on how much there is.
 */
import { after, type Instant } from '../../common/time.ts';

/** A busy machine may need this long to answer, however little data there is. */
export const GRACE_MS = 2_000;

/** A peer that reads less than this (16 MiB a second) cannot hold replicas of large values. */
export const BYTES_PER_MS_MIN = 16 * 1_024;

/** The size of a question. `sentBytes` includes the previous question, which must not count as data. */
const QUESTION_BYTES = 19;

export class DataWatch {
  #number = 0;
  #sentBytes = 0;
  /** By when the open question must be answered. */
  #dueAt: Instant | undefined;

  /**
   * The number of the next question; undefined if one is open or no data was sent. `sentBytes`: since the link was
   * made.
   */
  ask(sentBytes: number, now: Instant): number | undefined {
    if (this.#dueAt !== undefined || sentBytes - this.#sentBytes <= QUESTION_BYTES) return undefined;
    this.#dueAt = after(now, GRACE_MS + (sentBytes - this.#sentBytes) / BYTES_PER_MS_MIN);
    this.#sentBytes = sentBytes;
    this.#number += 1;
    return this.#number;
  }

  answered(number: number): void {
    if (number === this.#number) this.#dueAt = undefined;
  }

  /** Whether the peer should have read the data by now, and has not. */
  isOverdue(now: Instant): boolean {
    return this.#dueAt !== undefined && now > this.#dueAt;
  }
}
