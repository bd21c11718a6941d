/**
 * How messages reach all servers while one of them knows no mesh (`redis/pubsub/pubsub.ts`). It runs at coordination servers.
 *
 *     a client of s1 ── PUBLISH ──► s1 ── relay ──► each gateway's clients
 *                                             └───► s2 ──► its clients …      only by the gateway that leads
 *     a client of a gateway ── PUBLISH ──► s1, s2 …, and the other gateways' clients
 *
 * There is a separate connection to each slave for this, so that no command waits behind a message. Each message is
 * sent once. A slave that is not connected, or too slow, misses some, as a Redis client does that is away.
 */
import type { Message } from '../../redis/pubsub/channels.ts';
import { messageOf, weightOf, wordsOf } from '../../redis/pubsub/relayed.ts';
import type { SlaveId } from '../../common/ids.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import type { Reply } from '../../common/reply.ts';
import { decodeReply } from '../../redis/protocol/scanner.ts';
import { encodeCommand } from '../../redis/protocol/writer.ts';
import type { DialAddress } from '../dial-list.ts';
import { SlaveConnections } from './slave-connections.ts';

/** The most bytes of messages that a slave has not taken yet. Beyond that it misses further messages. */
const WAITING_BYTES_MAX = 16 << 20;

export interface RelayEvents {
  /** Passes a message from this gateway's clients on to the other gateways. */
  share(message: Message): void;
  /** Whether another gateway passes the messages of slaves on to the others. */
  isSecond(): boolean;
  /** Delivers a message to the gateway's own clients. */
  deliver(message: Message): void;
}

export class Relay {
  readonly #slaves: SlaveConnections;
  readonly #events: RelayEvents;
  /** The bytes of messages on their way to each connected slave. */
  readonly #waiting = new Map<SlaveId, number>();
  #missed = 0;

  constructor(secret: ClusterSecret | undefined, events: RelayEvents) {
    this.#events = events;
    // Without SPARE, slaves would assume that this gateway does not support the mesh.
    this.#slaves = new SlaveConnections(['PIAZZA', 'RELAY', 'SPARE'], secret, {
      opened: (slave) => {
        this.#waiting.set(slave, 0);
      },
      replies: (slave, replies) => {
        for (const raw of replies) this.#onReply(slave, raw);
      },
      closed: (slave) => {
        this.#waiting.delete(slave);
      },
    });
  }

  /** The number of messages that were not sent to a slave, because it had not taken the earlier ones. */
  get missed(): number {
    return this.#missed;
  }

  follow(list: ReadonlyMap<SlaveId, DialAddress>): void {
    this.#slaves.follow(list);
  }

  /** Sends a message to all slaves except the one that it comes from. */
  publish(message: Message, from?: SlaveId): void {
    if (from === undefined) this.#events.share(message);
    const bytes = encodeCommand(['PIAZZA', 'DELIVER', ...wordsOf(message)]);
    for (const [slave, waiting] of this.#waiting) {
      if (slave === from) continue;
      if (waiting > WAITING_BYTES_MAX) {
        this.#missed += 1;
        continue;
      }
      this.#waiting.set(slave, waiting + weightOf(message));
      this.#slaves.send(slave, [bytes], 1);
    }
  }

  close(): void {
    this.#slaves.close();
  }

  /** A number is how many bytes the slave has taken, and a list is a message. */
  #onReply(slave: SlaveId, raw: Buffer): void {
    const reply = decodeReply(raw);
    if (typeof reply === 'number') {
      this.#waiting.set(slave, (this.#waiting.get(slave) ?? 0) - reply);
      return;
    }
    const words: readonly Reply[] = Array.isArray(reply) ? reply : [];
    const message = messageOf(words);
    if (message === undefined) return this.#slaves.drop(slave, 'it sent an invalid message');
    this.#events.deliver(message);
    if (!this.#events.isSecond()) this.publish(message, slave);
  }
}
