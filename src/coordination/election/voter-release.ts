/** Holds back the message that lets a drained slave shut down, until that slave is no longer a voter. */
import { votersOf } from '../../common/metadata-log/votes.ts';
import type { LinkId } from '../state.ts';
import type { ElectionContext } from './election-context.ts';

interface DrainedSlave {
  readonly link: LinkId;
  readonly then: () => void;
}

export class VoterRelease {
  readonly #context: ElectionContext;
  #waiting: readonly DrainedSlave[] = [];

  constructor(context: ElectionContext) {
    this.#context = context;
  }

  whenReleased(link: LinkId, then: () => void): void {
    const slave = { link, then };
    if (!this.#release(slave)) this.#waiting = [...this.#waiting, slave];
  }

  tick(): void {
    this.#waiting = this.#waiting.filter((slave) => !this.#release(slave));
  }

  /** Returns false if the slave must go on waiting. */
  #release({ link, then }: DrainedSlave): boolean {
    const { election, callers } = this.#context;
    const caller = callers.get(link);
    // The slave has disconnected already.
    if (caller === undefined) return true;
    const { voter } = caller;
    if (voter !== undefined && votersOf(election.lists).has(voter.store)) return false;
    election.confirmLeadership(then);
    return true;
  }
}
