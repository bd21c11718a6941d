/** Counts a connection's input: what it has read in all, and what it holds now. Both go into the server's totals, too. */
import type { ClientMemory } from '../client-memory.ts';
import type { Traffic } from './shared.ts';

interface InputAccounts {
  readonly traffic: Traffic;
  readonly clientMemory: Pick<ClientMemory<never>, 'gathered'>;
}

export class InputTally {
  read = 0;
  reads = 0;
  heldBytes = 0;
  readonly #accounts: InputAccounts;

  constructor(accounts: InputAccounts) {
    this.#accounts = accounts;
  }

  noteRead(bytes: number): void {
    const { traffic } = this.#accounts;
    this.read += bytes;
    this.reads += 1;
    traffic.read += bytes;
    traffic.reads += 1;
  }

  /** Returns whether the connection holds more than before. */
  noteHeld(bytes: number): boolean {
    const grown = bytes - this.heldBytes;
    this.heldBytes = bytes;
    if (grown !== 0) this.#accounts.clientMemory.gathered(grown);
    return grown > 0;
  }
}
