/**
 * Lets a client's reads outlast a failover, although it sends writes behind them without waiting (E12).
 *
 * A read is not sent again if a write is behind it: that may be done, and the read would show it (E8). So that never comes about:
 *
 *     a write while reads are open    waits for their answers, which need no disk
 *     a read while writes are open    goes as a transaction, so it is numbered and its answer is kept. It would wait for them anyway
 *
 * A read that lists elements stays a read, since its answer may be too long for one piece.
 */
import type { Ticket } from '../redis/protocol/answer-queue.ts';
import type { Patient } from '../redis/session/client-pause.ts';
import { after } from './tickets.ts';

/** What one client has forwarded. A read that goes as a transaction counts as a write. */
export class OpenReads {
  readonly #client: Patient;
  #reads = 0;
  #writes = 0;
  #isHeldBack = false;

  constructor(client: Patient) {
    this.#client = client;
  }

  get isWriting(): boolean {
    return this.#writes > 0;
  }

  /** Holds the client back, and returns true, if its next write must wait. */
  holdsWrite(): boolean {
    this.#isHeldBack = this.#reads > 0;
    if (this.#isHeldBack) this.#client.holdBack();
    return this.#isHeldBack;
  }

  forwarded(isWrite: boolean, ticket: Ticket): Ticket {
    if (isWrite) this.#writes += 1;
    else this.#reads += 1;
    return after(isWrite ? this.#written : this.#read, ticket);
  }

  readonly #written = (): void => {
    this.#writes -= 1;
  };

  readonly #read = (): void => {
    this.#reads -= 1;
    if (this.#reads > 0 || !this.#isHeldBack) return;
    this.#isHeldBack = false;
    this.#client.letGo();
  };
}
