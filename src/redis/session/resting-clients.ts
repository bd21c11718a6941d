/**
 * Backpressure: clients that wait while their server yields (rests) after slow commands (`scripting/rest.ts`). Reads, and
 * scripts that name no key, run as soon as they are received, so no command is received meanwhile.
 */
import type { Clock } from '../../common/runner.ts';
import { type Rest, takeInTurn } from '../scripting/rest.ts';
import type { Patient } from './client/client-pause.ts';

export class RestingClients {
  readonly #rest: Rest;
  readonly #clock: Pick<Clock, 'after'>;
  readonly #waiting = new Set<Patient>();

  constructor(rest: Rest, clock: Pick<Clock, 'after'>) {
    this.#rest = rest;
    this.#clock = clock;
  }

  /** Whether its next command has to wait. If so, the client is held back. */
  holds(client: Patient): boolean {
    const { leftMs } = this.#rest;
    if (leftMs === 0) return false;
    if (this.#waiting.size === 0) this.#clock.after(Math.ceil(leftMs), () => this.#letGo());
    this.#waiting.add(client);
    client.holdBack();
    return true;
  }

  /** For a client that has closed its connection. */
  forget(client: Patient): void {
    this.#waiting.delete(client);
  }

  #letGo(): void {
    for (const client of takeInTurn(this.#waiting)) client.letGo();
  }
}
