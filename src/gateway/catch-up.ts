/**
 * Waits until the gateway has received all reports of changed keys that slaves have sent so far. Reports use a separate
 * link from replies (`change-feed.ts`), so a PING on that link serves as a barrier.
 *
 * Invariant: at most one PING per slave is in flight. Callers that arrive meanwhile wait for the next PING.
 */
import type { SlaveId } from '../common/ids.ts';

/** The timeout of a PING. A slave that exceeds it is no longer waited for, until that slave answers the PING. */
const WAIT_MS_MAX = 1_000;

interface Links {
  ping(slave: SlaveId): void;
  after(ms: number, then: () => void): void;
}

/** An unanswered PING, with the callbacks that wait for it and those that wait for the next PING. */
interface Round {
  readonly waiting: (() => void)[];
  readonly next: (() => void)[];
  isLate: boolean;
}

export class CatchUp {
  readonly #links: Links;
  readonly #rounds = new Map<SlaveId, Round>();
  #isTimed = false;

  constructor(links: Links) {
    this.#links = links;
  }

  /**
   * Calls `then` once the reports of these connected slaves have arrived. Returns true instead if there is nothing to
   * wait for.
   */
  with(slaves: readonly SlaveId[], then: () => void): boolean {
    const asked = slaves.filter((slave) => this.#rounds.get(slave)?.isLate !== true);
    let left = asked.length;
    const heard = (): void => ((left -= 1) === 0 ? then() : undefined);
    for (const slave of asked) {
      const round = this.#rounds.get(slave);
      if (round === undefined) this.#begin(slave, [heard]);
      else round.next.push(heard);
    }
    return asked.length === 0;
  }

  answered(slave: SlaveId): void {
    const round = this.#rounds.get(slave);
    this.#rounds.delete(slave);
    if (round !== undefined && round.next.length > 0) this.#begin(slave, round.next);
    for (const then of round?.waiting ?? []) then();
  }

  closed(slave: SlaveId): void {
    const round = this.#rounds.get(slave);
    this.#rounds.delete(slave);
    if (round !== undefined) giveUp(round);
  }

  #begin(slave: SlaveId, waiting: (() => void)[]): void {
    this.#rounds.set(slave, { waiting, next: [], isLate: false });
    this.#links.ping(slave);
    if (!this.#isTimed) this.#time();
  }

  /** One timer serves all rounds, so a round may stay open for twice `WAIT_MS_MAX`. */
  #time(): void {
    const open = [...this.#rounds].filter(([, { isLate }]) => !isLate);
    this.#isTimed = open.length > 0;
    if (open.length === 0) return;
    this.#links.after(WAIT_MS_MAX, () => {
      for (const [slave, round] of open) if (this.#rounds.get(slave) === round) giveUp(round);
      this.#time();
    });
  }
}

function giveUp(round: Round): void {
  round.isLate = true;
  for (const then of [...round.waiting.splice(0), ...round.next.splice(0)]) then();
}
