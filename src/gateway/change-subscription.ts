/**
 * Makes the slaves report changed keys to the gateway while any client needs such notifications. Reporting has a cost,
 * so it is off otherwise.
 *
 *     off ── a client asks ──► asking ── all connected slaves agree ──► on ── no client is left ──► off
 *
 * The client's subscribing command is answered only once the slaves are reporting, so the client misses no change after
 * the reply. When a slave connects or disconnects, changes may have been missed, so all client-side caches are
 * invalidated.
 */
import type { SlaveId } from '../common/ids.ts';

/** The greeting opens a read connection, on which a slave pushes nothing until it is asked to report changes. */
export const CHANGES_GREETING: readonly string[] = ['PIAZZA', 'READER'];

interface ListeningDeps {
  /** Asks a slave to start or stop reporting changes. */
  readonly ask: (slave: SlaveId, isWanted: boolean) => void;
  /** Changes may have been missed. */
  readonly missed: () => void;
}

export class ChangeSubscription {
  readonly #deps: ListeningDeps;
  /** The connected slaves, and whether each has confirmed that it reports changes. */
  readonly #slaves = new Map<SlaveId, boolean>();
  #stage: 'off' | 'asking' | 'on' = 'off';
  #waiting: (() => void)[] = [];

  constructor(deps: ListeningDeps) {
    this.#deps = deps;
  }

  get isOn(): boolean {
    return this.#stage === 'on';
  }

  begin(then: () => void): void {
    this.#waiting.push(then);
    if (this.#stage === 'off') {
      this.#stage = 'asking';
      for (const slave of this.#slaves.keys()) this.#deps.ask(slave, true);
    }
    this.#look();
  }

  /** Stops waiting for slaves that have not yet confirmed that they report changes. */
  hurry(): void {
    if (this.#stage === 'off') return;
    this.#stage = 'on';
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const then of waiting) then();
  }

  end(): void {
    if (this.#stage !== 'on') return;
    this.#stage = 'off';
    for (const slave of this.#slaves.keys()) {
      this.#slaves.set(slave, false);
      this.#deps.ask(slave, false);
    }
  }

  opened(slave: SlaveId): void {
    this.#slaves.set(slave, false);
    if (this.#stage !== 'off') this.#deps.ask(slave, true);
  }

  agreed(slave: SlaveId): void {
    this.#slaves.set(slave, true);
    this.#notice();
  }

  closed(slave: SlaveId): void {
    this.#slaves.delete(slave);
    this.#notice();
  }

  #notice(): void {
    if (this.#stage === 'on') this.#deps.missed();
    this.#look();
  }

  #look(): void {
    if (this.#stage !== 'off' && [...this.#slaves.values()].every((hasAgreed) => hasAgreed)) this.hurry();
  }
}
