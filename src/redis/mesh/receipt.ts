/** Waits for the acknowledgements of several peers, and counts the subscribers that messages have reached. */
import type { Ticket } from '../resp/reply-queue.ts';

export class PublishReceipt {
  /** The subscribers reached; final once the receipt is done. Subscribers at a dropped peer do not count. */
  count = 0;
  #missing = 0;
  #then: (() => void) | undefined;

  get isDone(): boolean {
    return this.#missing === 0;
  }

  /** Runs `then` when the receipt is done, or at once if it already is. Only one caller may wait. */
  whenDone(then: () => void): void {
    if (this.isDone) then();
    else this.#then = then;
  }

  /** One more acknowledgement is needed. */
  expect(): void {
    this.#missing += 1;
  }

  /** Resolves one expected acknowledgement, adding `count` subscribers. Pass 0 if it will never arrive. */
  settle(count: number): void {
    this.count += count;
    this.#missing -= 1;
    if (this.isDone) this.#then?.();
  }
}

/** Wraps a ticket so that its reply waits until the receipt is done. */
export const afterReceipt = (receipt: PublishReceipt, ticket: Ticket): Ticket => ({
  answer: (reply) => receipt.whenDone(() => ticket.answer(reply)),
  answerRaw: (bytes) => receipt.whenDone(() => ticket.answerRaw(bytes)),
});
