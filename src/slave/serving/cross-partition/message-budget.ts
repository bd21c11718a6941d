/** Bounds the outcomes of all steps of a message, since they go to the gateway as one reply. */
import { TOO_LARGE } from '../../../common/memory/root.ts';
import type { Failure } from '../../../common/reply.ts';
import { COPIES_BYTES_MAX, type Step } from '../../../redis/keyspace/locks/steps.ts';
import { replyTooLarge } from '../../../redis/keyspace/reply-size.ts';
import { REPLY_BYTES_MAX } from '../../../redis/resp/scanner.ts';
import type { CopyBudget } from './copies.ts';

/** Leaves room on the link for the rest of the outcomes. */
const SENT_BYTES_MAX = REPLY_BYTES_MAX - (1 << 19);

/** The bytes of a step's copies and replies. */
interface Charge {
  readonly copied: number;
  readonly replied: number;
}

const FREE: Charge = { copied: 0, replied: 0 };

export class MessageBudget {
  readonly #charges = new Map<Step, Charge>();
  readonly #replyBytesMax: number;
  #total = FREE;

  constructor(replyBytesMax: number) {
    this.#replyBytesMax = replyBytesMax;
  }

  /** What the other steps have left for the copies of this one. */
  copiesFor(step: Step): CopyBudget {
    return { bytes: COPIES_BYTES_MAX - this.#total.copied + (this.#charges.get(step) ?? FREE).copied };
  }

  /** Returns the error if the charge does not fit. A step that is evaluated again pays only once. */
  charge(step: Step, charge: Charge): Failure | undefined {
    const earlier = this.#charges.get(step) ?? FREE;
    const copied = this.#total.copied - earlier.copied + charge.copied;
    const replied = this.#total.replied - earlier.replied + charge.replied;
    if (copied + replied > SENT_BYTES_MAX) return replyTooLarge;
    if (replied > this.#replyBytesMax) return TOO_LARGE;
    this.#charges.set(step, charge);
    this.#total = { copied, replied };
    return undefined;
  }
}
