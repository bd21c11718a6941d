/**
 * A SUBSCRIBE or PSUBSCRIBE in a transaction, from before the transaction runs until the command has its turn. Whoever sees the
 * transaction's writes may publish at once, and in Redis the client would get that message. So this listens in the client's place,
 * and keeps the messages. If the transaction does not run, the client gets none of them.
 */
import type { Listener } from './channels.ts';

/** As much as Redis keeps for a subscriber that does not read. With more, the client is cut off. */
const BYTES_MAX = 32 << 20;

/** Whom messages are sent to, and who is cut off if it may have missed one. */
export interface Subscriber extends Listener {
  closeAfterReplies(): void;
}

export class EarlySubscription implements Subscriber {
  subscriptions = 0;
  readonly nextAnswer = 0;
  protocol: 2 | 3;
  readonly #client: Subscriber;
  readonly #messages: Buffer[] = [];
  #bytes = 0;

  /** `protocol`: that of the client after the transaction. */
  constructor(client: Subscriber, protocol: 2 | 3) {
    this.#client = client;
    this.protocol = protocol;
  }

  get user(): Subscriber['user'] {
    return this.#client.user;
  }

  push(bytes: Buffer): void {
    this.#bytes += bytes.length;
    if (this.#bytes > BYTES_MAX) this.closeAfterReplies();
    else this.#messages.push(bytes);
  }

  pushFirst(bytes: Buffer): void {
    this.push(bytes);
  }

  closeAfterReplies(): void {
    this.#client.closeAfterReplies();
  }

  /** The client has subscribed itself. */
  handOver(): void {
    for (const bytes of this.#messages.splice(0)) this.#client.push(bytes);
  }
}
