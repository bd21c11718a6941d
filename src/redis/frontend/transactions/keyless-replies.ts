/**
 * Bounds the memory of the replies to a transaction's keyless commands, such as `COMMAND` or `INFO`. These run after the
 * owner has committed the others, so the transaction cannot be undone any more. A long reply that does not fit is
 * replaced by the error instead. Only commands that change nothing have long replies.
 */
import { hasRoom, MEASURED_BYTES, memoryFailure } from '../../../common/memory/drawing.ts';
import type { Failure } from '../../../common/reply.ts';
import { replyBytesMax, REPLY_TOO_LONG } from '../../keyspace/result-budget.ts';

/** A reply up to this size is always kept, since the error would be about as long. */
const SHORT_BYTES = 256;

export class KeylessReplies {
  #bytes = 0;
  #measuredBytes = 0;
  #failure: Failure | undefined;

  /** Counts a reply of this encoded size. Returns the error if that must take the reply's place. */
  failureFor(bytes: number): Failure | undefined {
    if (bytes <= SHORT_BYTES) return undefined;
    this.#bytes += bytes;
    if (this.#bytes > replyBytesMax()) this.#failure ??= REPLY_TOO_LONG.failure;
    // A reply's objects can take many times its encoded size, so the memory is measured often.
    if (this.#failure === undefined && this.#bytes - this.#measuredBytes > MEASURED_BYTES / 16) {
      this.#measuredBytes = this.#bytes;
      if (!hasRoom(this.#bytes)) this.#failure = memoryFailure();
    }
    return this.#failure;
  }
}
