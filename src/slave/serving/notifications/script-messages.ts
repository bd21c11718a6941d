/**
 * Tracks the pub/sub messages that a script publishes, from its evaluation at the partition's owner to its reply (M5).
 *
 *     evaluated ─► announced ─┬─ committed ─► sent; the reply waits until they have arrived
 *                             ├─ refused ───► taken back
 *                             └─ uncertain, or this slave dies ─► the channels' subscribers are disconnected
 *
 * The messages are not logged, so a new owner cannot send them. Their channels are therefore announced to the other
 * servers before the commit. If the messages are then lost, those servers disconnect the channels' subscribers, so that
 * no subscriber misses a message unknowingly.
 */
import { isUncertain } from '../../../common/fault.ts';
import type { Message } from '../../../common/pubsub.ts';
import { Failure } from '../../../common/reply.ts';
import type { PubSub } from '../../../redis/frontend/pubsub/pubsub.ts';
import type { PublishReceipt } from '../../../redis/mesh/receipt.ts';
import type { TicketReply, Published } from '../../replication/outbox.ts';

interface Announced {
  readonly messages: readonly Message[];
  readonly settle: () => void;
}

export class ScriptMessages {
  readonly pubsub: PubSub;
  /** The announced messages, by the tickets of their commands. */
  readonly #announced = new Map<number, Announced>();

  constructor(pubsub: PubSub) {
    this.pubsub = pubsub;
  }

  /** Handles the messages of one step. `sent` is called for each command whose messages were published. */
  take(all: readonly Published[], sent: (ticket: number, receipt: PublishReceipt) => void): void {
    const { mesh } = this.pubsub;
    for (const { ticket, messages, isCommitted } of all) {
      if (isCommitted) {
        sent(ticket, this.pubsub.publish(messages));
        this.#settle(ticket);
      } else this.#announced.set(ticket, { messages, settle: mesh.announce(messages) });
    }
    // This step's log entries are sent next. The announcements must reach the operating system before those can commit.
    mesh.flush();
  }

  /**
   * A refusal takes back only the messages of a script without a sequence number. The retry of a numbered one may get
   * its cached reply (E1), and would then publish nothing.
   */
  answered(replies: readonly TicketReply[], isNumbered: (ticket: number) => boolean): void {
    if (this.#announced.size === 0) return;
    for (const { ticket, reply } of replies) {
      const isOpen = reply instanceof Failure && (isUncertain(reply) || isNumbered(ticket));
      if (isOpen) this.pubsub.mesh.missed(this.#announced.get(ticket)?.messages ?? []);
      this.#settle(ticket);
    }
  }

  #settle(ticket: number): void {
    this.#announced.get(ticket)?.settle();
    this.#announced.delete(ticket);
  }
}
