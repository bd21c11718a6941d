/**
 * Detects whether a peer reads the data that it is sent (W7). Pings cannot show that, since they use another
 * connection.
 *
 * A numbered receipt request (`receipt.ts`) is periodically sent after the data, one at a time. Its reply proves that
 * all earlier data was read. The deadline depends on the amount of data.
 */
import { after, type Instant } from '../../common/time.ts';

/** A busy machine may need this long to answer, however little data there is. */
export const GRACE_MS = 2_000;

/** The minimum rate at which a peer must read (16 MiB a second). A slower peer cannot replicate large values. */
export const BYTES_PER_MS_MIN = 16 * 1_024;

/** The size of a receipt request. `sentBytes` includes the previous request, which must not count as data. */
const QUESTION_BYTES = 19;

export class DataWatch {
  #number = 0;
  #sentBytes = 0;
  /** The deadline of the pending request. */
  #dueAt: Instant | undefined;

  /**
   * The number for a new receipt request, or undefined if a request is pending or no data was sent. `sentBytes` is the
   * link's total.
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
