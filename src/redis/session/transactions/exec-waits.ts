/**
 * Holds back an EXEC until the indexes that its transaction reads are built (protocol, Q12). A transaction runs at once,
 * so it would otherwise finish the build itself, while all other clients wait.
 */
import type { Failure } from '../../../common/reply.ts';
import type { Client } from '../role.ts';
import type { Queued } from './transaction.ts';
import type { Stepping } from '../../search/stepping.ts';
import { readsIndex } from '../../search/steps.ts';
import { failExec } from './exec-failure.ts';

/** Each index costs a round trip. After a start all are built together, so waiting for some of them is enough. */
const INDEXES_MAX = 100;

/** Longer than the name of any index. */
const NAME_BYTES_MAX = 1_024;

/** The first command on each index. */
function searchesIn(commands: readonly Queued[]): readonly Queued[] {
  const byIndex = new Map<string | undefined, Queued>();
  for (const command of commands) {
    if (!readsIndex(command.spec)) continue;
    const name = command.args[1]?.toString('latin1', 0, NAME_BYTES_MAX);
    if (!byIndex.has(name)) byIndex.set(name, command);
    if (byIndex.size === INDEXES_MAX) break;
  }
  return [...byIndex.values()];
}

export class ExecWaits<C extends Client> {
  readonly #stepping: Stepping<C>;
  /** How each wait has ended, by the transaction's list of commands. */
  readonly #outcomes = new WeakMap<readonly Queued[], Failure | 'waiting' | 'ready'>();

  constructor(stepping: Stepping<C>) {
    this.#stepping = stepping;
  }

  /** Returns true if the client's EXEC is held back, or was refused because the wait has failed. */
  stops(client: C): boolean {
    const { queued, isSpoiled } = client.transaction;
    if (isSpoiled || !queued.some(({ spec }) => readsIndex(spec))) return false;
    if (!this.#outcomes.has(queued)) this.#begin(client, queued);
    const outcome = this.#outcomes.get(queued);
    if (outcome === 'waiting') client.connection.holdBack();
    else if (typeof outcome === 'object') failExec(client, outcome);
    return outcome !== 'ready';
  }

  #begin(client: C, queued: readonly Queued[]): void {
    const searches = searchesIn(queued).values();
    let isHeld = false;
    const goOn = (failure?: Failure): void => {
      const { value: search } = searches.next();
      if (failure === undefined && search !== undefined)
        return this.#stepping.awaitIndex(client, search, goOn);
      this.#outcomes.set(queued, failure ?? 'ready');
      if (isHeld) client.connection.letGo();
    };
    this.#outcomes.set(queued, 'waiting');
    goOn();
    isHeld = true;
  }
}
