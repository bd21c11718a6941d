/**
 * The connections on which slaves report changed keys, while a client of the gateway wants to hear of them
 * (`listening.ts`).
 *
 * There is a separate connection to each slave for this, so that no command waits behind a report.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import type { KeyChange } from '../../common/key-change.ts';
import { isList, Simple } from '../../common/reply.ts';
import { decodeReply } from '../../redis/protocol/scanner.ts';
import { encodeCommand } from '../../redis/protocol/writer.ts';
import { changesFrom } from '../../redis/pubsub/relayed.ts';
import type { Place } from '../dial-list.ts';
import type { ChangeRelay } from '../commands/gateway-host.ts';
import { CHANGES_GREETING, Listening } from '../listening.ts';
import { SlaveConnections } from './slave-connections.ts';

/** How long a client that asks for changes waits for slaves that do not agree to report them. */
const AGREEING_MS_MAX = 1_000;

export interface ChangeEvents {
  changed(changes: readonly KeyChange[]): void;
  /** Changes may have been missed. */
  missed(): void;
}

export class ChangeLinks implements ChangeRelay {
  readonly #slaves: SlaveConnections;
  readonly #events: ChangeEvents;
  readonly #listening: Listening;

  constructor(secret: ClusterSecret | undefined, events: ChangeEvents) {
    this.#events = events;
    this.#listening = new Listening({
      ask: (slave, isWanted) =>
        this.#slaves.send(slave, [encodeCommand(['PIAZZA', 'CHANGES', isWanted ? 'ON' : 'OFF'])], 1),
      missed: () => events.missed(),
    });
    this.#slaves = new SlaveConnections(CHANGES_GREETING, secret, {
      opened: (slave) => this.#listening.opened(slave),
      replies: (slave, replies) => {
        for (const raw of replies) this.#onReply(slave, raw);
      },
      closed: (slave) => this.#listening.closed(slave),
    });
  }

  follow(list: ReadonlyMap<SlaveId, Place>): void {
    this.#slaves.follow(list);
  }

  get isListening(): boolean {
    return this.#listening.isOn;
  }

  listen(then: () => void): boolean {
    this.#listening.begin(then);
    if (!this.isListening) setTimeout(() => this.#listening.hurry(), AGREEING_MS_MAX).unref();
    return this.isListening;
  }

  stopListening(): void {
    this.#listening.end();
  }

  close(): void {
    this.#slaves.close();
  }

  /** ON means that the slave reports changes, and a list is such a report. */
  #onReply(slave: SlaveId, raw: Buffer): void {
    const reply = decodeReply(raw);
    if (reply instanceof Simple) {
      if (reply.text === 'ON') this.#listening.agreed(slave);
      return;
    }
    const changes = isList(reply) ? changesFrom(reply) : undefined;
    if (changes === undefined) this.#slaves.drop(slave, 'it sent an invalid report of changed keys');
    else this.#events.changed(changes);
  }
}
