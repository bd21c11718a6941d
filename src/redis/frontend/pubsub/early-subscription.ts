/**
 * Stands in for a SUBSCRIBE or PSUBSCRIBE in a transaction, from before the transaction runs until that command does.
 * Whoever sees the transaction's writes may publish at once, and in Redis the client would get that message. So this
 * subscribes on the client's behalf, and buffers the messages. If the transaction does not run, the client gets none of
 * them.
 */
import type { Listener } from './channels.ts';

/**
 * The limit for buffered messages, as Redis has for a subscriber that does not read. Beyond it, the client is cut off.
 */
const BYTES_MAX = 32 << 20;

/** A listener that can be disconnected if it may have missed a message. */
export interface Subscriber extends Listener {
  closeAfterReplies(): void;
}

export class EarlySubscription implements Subscriber {
  subscriptions = 0;
  readonly nextReply = 0;
  protocol: 2 | 3;
  readonly #client: Subscriber;
  readonly #messages: Buffer[] = [];
  #bytes = 0;

  /** `protocol` is the version of RESP that the client will use after the transaction. */
  constructor(client: Subscriber, protocol: 2 | 3) {
    this.#client = client;
    this.protocol = protocol;
  }

  get user(): Subscriber['user'] {
    return this.#client.user;
  }

  get isForReads(): boolean {
    return this.#client.isForReads;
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

  /** Passes the buffered messages to the client, once its own subscription is in place. */
  handOver(): void {
    for (const bytes of this.#messages.splice(0)) this.#client.push(bytes);
  }
}
