/**
 * Relays pub/sub messages through the gateways during a rolling upgrade, while some server is too old for the mesh of
 * direct server-to-server links (`redis/frontend/pubsub/pubsub.ts`). Below, s1 and s2 are slaves.
 *
 *     a client of s1 ── PUBLISH ──► s1 ── relay ──► each gateway's clients
 *                                             └───► s2 ──► its clients …      only by the gateway that leads
 *     a client of a gateway ── PUBLISH ──► s1, s2 …, and the other gateways' clients
 *
 * Relaying uses a separate connection to each slave, so that no command waits behind a message. Delivery is at most
 * once: a slave that is disconnected or too slow misses messages, like a disconnected Redis subscriber.
 */
import type { Message } from '../../../common/pubsub.ts';
import { messageOf, weightOf, argsOf } from '../../../redis/frontend/pubsub/relayed.ts';
import type { SlaveId } from '../../../common/ids.ts';
import type { ClusterSecret } from '../../../common/io/cluster-secret.ts';
import type { Reply } from '../../../common/reply.ts';
import { decodeReply } from '../../../redis/resp/scanner.ts';
import { encodeCommand } from '../../../redis/resp/writer.ts';
import type { DialAddress } from '../../dial-list.ts';
import { SlaveConnections } from '../../io/slave-connections.ts';

/** The limit on a slave's unacknowledged message bytes. Beyond it, messages to that slave are dropped. */
const WAITING_BYTES_MAX = 16 << 20;

export interface RelayEvents {
  /** Passes a message from this gateway's clients on to the other gateways. */
  share(message: Message): void;
  /** Whether this server is a standby, which leaves the relaying between slaves to the leader's gateway. */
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
    // The word SPARE tells the slave that this gateway supports the mesh, and opens the relay link only as a fallback.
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

  /** The number of messages that were dropped because a slave's backlog was full. */
  get missed(): number {
    return this.#missed;
  }

  follow(list: ReadonlyMap<SlaveId, DialAddress>): void {
    this.#slaves.follow(list);
  }

  /** Sends a message to all slaves except the one that it comes from. */
  publish(message: Message, from?: SlaveId): void {
    if (from === undefined) this.#events.share(message);
    const bytes = encodeCommand(['PIAZZA', 'DELIVER', ...argsOf(message)]);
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

  /** Handles a reply from a slave: a number acknowledges that many bytes, and a list is a published message. */
  #onReply(slave: SlaveId, raw: Buffer): void {
    const reply = decodeReply(raw);
    if (typeof reply === 'number') {
      this.#waiting.set(slave, (this.#waiting.get(slave) ?? 0) - reply);
      return;
    }
    const args: readonly Reply[] = Array.isArray(reply) ? reply : [];
    const message = messageOf(args);
    if (message === undefined) return this.#slaves.drop(slave, 'it sent an invalid message');
    this.#events.deliver(message);
    if (!this.#events.isSecond()) this.publish(message, slave);
  }
}
