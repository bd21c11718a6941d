/**
 * The ordered queue of outgoing items for one peer server. Items are kept until the peer acknowledges them.
 *
 *     add ─► waiting ─► sent ─► acknowledged ─► its receipts are settled
 *               ▲         │
 *               └─ rewind ┘  the link has changed
 *
 * A *receipt* lets a publisher wait for the peers' acknowledgements, and counts the subscribers reached. If the
 * connection to the peer is replaced, `rewind` makes the queue resend all unacknowledged items.
 *
 * The queue does no I/O, and does not interpret the items.
 */
import { Deque } from '../../common/util/deque.ts';
import { type NumberedItem, weightOf } from './frames.ts';
import type { PublishReceipt } from './receipt.ts';

/**
 * The limit for sent but unacknowledged bytes, which a single item may exceed. It is low enough that the link never
 * hits its output buffer limit.
 */
const WINDOW_BYTES = 8 << 20;

/** The target size of a frame, which the peer handles in one event-loop turn and acknowledges as a whole. */
const FRAME_BYTES = 1 << 20;

interface Expected {
  readonly number: number;
  readonly receipt: PublishReceipt;
  /** The number of subscribers that the acknowledgement confirms. */
  readonly count: number;
}

export class PeerStream {
  readonly #items = new Deque<NumberedItem>();
  readonly #expected = new Deque<Expected>();
  /** How many of the items are sent, and their bytes. */
  #sent = 0;
  #sentBytes = 0;
  bytes = 0;

  /** The unacknowledged items. */
  get items(): Iterable<NumberedItem> {
    return this.#items;
  }

  add(item: NumberedItem): void {
    this.#items.push(item);
    this.bytes += weightOf(item);
  }

  /** Makes the receipt wait until all items so far are acknowledged, and then adds `count` subscribers to it. */
  expect(receipt: PublishReceipt, count: number): void {
    const { last } = this.#items;
    if (last === undefined) return;
    receipt.expect();
    this.#expected.push({ number: last.number, receipt, count });
  }

  /** The items for the next frame; none if all are sent, or the peer must acknowledge first. */
  take(): readonly NumberedItem[] {
    const taken: NumberedItem[] = [];
    const end = Math.min(WINDOW_BYTES, this.#sentBytes + FRAME_BYTES);
    while (this.#sentBytes < end) {
      const item = this.#items.at(this.#sent);
      if (item === undefined) break;
      taken.push(item);
      this.#sent += 1;
      this.#sentBytes += weightOf(item);
    }
    return taken;
  }

  /** Marks all unacknowledged items for resending. */
  rewind(): void {
    this.#sent = 0;
    this.#sentBytes = 0;
  }

  acknowledge(upTo: number): void {
    for (let item = this.#items.at(0); item !== undefined && item.number <= upTo; item = this.#items.at(0)) {
      this.#items.shift();
      this.bytes -= weightOf(item);
      this.#sent = Math.max(0, this.#sent - 1);
      this.#sentBytes = Math.max(0, this.#sentBytes - weightOf(item));
    }
    while ((this.#expected.at(0)?.number ?? Infinity) <= upTo) {
      const expected = this.#expected.shift();
      expected?.receipt.settle(expected.count);
    }
  }

  /** Settles all open receipts, because nothing more will be acknowledged. */
  abandon(): void {
    for (const { receipt } of this.#expected) receipt.settle(0);
  }
}
