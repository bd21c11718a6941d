/**
 * How a gateway in a world hears which keys change, as long as one of its clients waits for one.
 *
 * Its links to slaves belong to the gateway's desk (`gateway-desk.ts`).
 */
import type { SlaveId } from '../../src/common/ids.ts';
import type { KeyChange } from '../../src/common/key-change.ts';
import { type Reply, Simple } from '../../src/common/reply.ts';
import type { ChangeRelay } from '../../src/gateway/commands/gateway-host.ts';
import { Listening } from '../../src/gateway/listening.ts';
import { encodeCommand } from '../../src/redis/protocol/writer.ts';
import { changesFrom } from '../../src/redis/pubsub/relayed.ts';

/** For so long a client waits for slaves that do not agree, as in production. */
const AGREEING_MS = 1_000;

interface Around {
  in(ms: number, then: () => void): void;
  send(slave: SlaveId, bytes: Buffer): void;
  changed(changes: readonly KeyChange[]): void;
  missed(): void;
}

export class SimulatedRelay implements ChangeRelay {
  readonly listening: Listening;
  readonly #around: Around;

  constructor(around: Around) {
    this.#around = around;
    this.listening = new Listening({
      ask: (slave, isWanted) =>
        around.send(slave, encodeCommand(['PIAZZA', 'CHANGES', isWanted ? 'ON' : 'OFF'])),
      missed: () => around.missed(),
    });
  }

  get isListening(): boolean {
    return this.listening.isOn;
  }

  listen(then: () => void): boolean {
    this.listening.begin(then);
    if (!this.isListening) this.#around.in(AGREEING_MS, () => this.listening.hurry());
    return this.isListening;
  }

  stopListening(): void {
    this.listening.end();
  }

  hear(slave: SlaveId, reply: Reply): void {
    if (reply instanceof Simple && reply.text === 'ON') this.listening.agreed(slave);
    const changes = Array.isArray(reply) ? changesFrom(reply as readonly Reply[]) : undefined;
    if (changes !== undefined) this.#around.changed(changes);
  }
}
