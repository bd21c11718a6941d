/**
 * Makes the slaves report changed keys to the gateway while any client needs such notifications. Reporting has a cost,
 * so it is off otherwise.
 *
 *     off ── a client asks ──► asking ── all connected slaves agree ──► on ── no client is left ──► off
 *
 * The client's subscribing command is answered only once the slaves are reporting, so the client misses no change after
 * the reply. When a slave connects or disconnects, changes may have been missed, so all client-side caches are
 * invalidated. If that slave has been an owner, keyspace events may be lost, too (M12).
 */
import type { SlaveId } from '../common/ids.ts';
import { FOR_PROTOCOL } from '../common/wire/greeting.ts';

/** The greeting opens a read connection, on which a slave pushes nothing until it is asked to report changes. */
export const CHANGES_GREETING: readonly string[] = ['PIAZZA', 'READER', FOR_PROTOCOL];

/** How long a client that needs all changes waits for the slaves to confirm that they report them. */
const AGREEING_MS_MAX = 1_000;

interface ListeningDeps {
  /** Asks a slave to start or stop reporting changes. */
  readonly ask: (slave: SlaveId, isWanted: boolean) => void;
  readonly after: (ms: number, then: () => void) => void;
  /** Changes may have been missed. */
  readonly missed: () => void;
  /** Keyspace events of this slave may have been missed. */
  readonly lost: (slave: SlaveId) => void;
}

export class ChangeSubscription {
  readonly #deps: ListeningDeps;
  /** The connected slaves, and whether each has confirmed that it reports changes. */
  readonly #slaves = new Map<SlaveId, boolean>();
  #owners: ReadonlySet<SlaveId> = new Set();
  /** The slaves that have owned a partition since they last confirmed, and so may have had events to report. */
  readonly #sources = new Set<SlaveId>();
  #stage: 'off' | 'asking' | 'on' = 'off';
  /** Counts the changes from `off` to `asking`, so that a deadline ends only the wait for which it was set. */
  #askings = 0;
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
      const asking = (this.#askings += 1);
      this.#deps.after(AGREEING_MS_MAX, () => {
        if (asking === this.#askings) this.#turnOn();
      });
    }
    this.#look();
  }

  #turnOn(): void {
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

  /** Follows a view. `listed` has the slaves to which the gateway connects. */
  follow(listed: Pick<ReadonlySet<SlaveId>, 'has'>, owners: ReadonlySet<SlaveId>): void {
    this.#owners = owners;
    for (const slave of owners) if (listed.has(slave)) this.#sources.add(slave);
    for (const slave of this.#sources) {
      if (listed.has(slave)) continue;
      this.#sources.delete(slave);
      if (this.isOn) this.#deps.lost(slave);
    }
  }

  opened(slave: SlaveId): void {
    this.#slaves.set(slave, false);
    if (this.#stage !== 'off') this.#deps.ask(slave, true);
  }

  agreed(slave: SlaveId): void {
    this.#slaves.set(slave, true);
    this.#notice(slave);
    if (!this.#owners.has(slave)) this.#sources.delete(slave);
  }

  closed(slave: SlaveId): void {
    this.#slaves.delete(slave);
    this.#notice(slave);
  }

  #notice(slave: SlaveId): void {
    if (this.isOn) this.#deps.missed();
    if (this.isOn && this.#sources.has(slave)) this.#deps.lost(slave);
    this.#look();
  }

  #look(): void {
    if (this.#stage !== 'off' && [...this.#slaves.values()].every((hasAgreed) => hasAgreed)) this.#turnOn();
  }
}
