/**
 * What a gateway does before it writes to a link after a long turn (`gateway/io/gateway-server.ts`). Only then do simulated
 * commands wait for the end of their turn, as they always do in a server.
 */
import type { LinkName, State } from '../../src/gateway/state.ts';
import { hasAbandonedWrite } from '../../src/gateway/withdrawals.ts';

export interface OpenLink {
  readonly state: State;
  readonly connection: object | undefined;
  send(bytes: Buffer): void;
  lose(): void;
}

interface Deps {
  isRecent(): boolean;
  lookForEnds(): void;
  atTurnEnd(work: () => void): void;
  linkOf(name: LinkName): OpenLink;
}

export class LongTurns {
  readonly #deps: Deps;
  readonly #unsent = new Map<LinkName, { readonly parts: Buffer[]; commands: number }>();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Returns false if the commands may be sent at once. */
  holds(name: LinkName, parts: readonly Buffer[], commands: number): boolean {
    if (!this.#unsent.has(name) && this.#deps.isRecent()) {
      const { connection } = this.#deps.linkOf(name);
      this.#unsent.set(name, { parts: [], commands: 0 });
      this.#deps.atTurnEnd(() => this.#flush(name, connection));
    }
    const unsent = this.#unsent.get(name);
    if (unsent === undefined) return false;
    unsent.parts.push(...parts);
    unsent.commands += commands;
    return true;
  }

  #flush(name: LinkName, connection: object | undefined): void {
    this.#deps.lookForEnds();
    const { parts, commands } = this.#unsent.get(name);
    this.#unsent.delete(name);
    const link = this.#deps.linkOf(name);
    if (connection === undefined || link.connection !== connection) return;
    if (hasAbandonedWrite(link.state, name, commands)) link.lose();
    else link.send(Buffer.concat(parts));
  }
}
