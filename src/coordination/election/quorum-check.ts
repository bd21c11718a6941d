/** A leader checks regularly that a majority still answers it, and steps down otherwise (check quorum, J10). */
import { votersOf } from '../../common/metadata-log/votes.ts';
import { after, type Instant } from '../../common/time.ts';
import { type ElectionContext, hasOtherServers } from './election-context.ts';

/** A leader that no majority has answered for this many election timeouts steps down. */
const UNANSWERED_TIMEOUTS = 2;

export class QuorumCheck {
  readonly #context: ElectionContext;
  readonly #electionTimeoutMs: () => number;
  /** This leader's term, and when it sent the last leadership check that a majority has answered. */
  #confirmed: { readonly term: number; readonly at: Instant };

  constructor(context: ElectionContext, electionTimeoutMs: () => number) {
    this.#context = context;
    this.#electionTimeoutMs = electionTimeoutMs;
    this.#confirmed = { term: 0, at: context.options.startedAt };
  }

  /** Whether this server leads, and a majority has answered within the last election timeout. */
  hasQuorum(now: Instant): boolean {
    const { isLeading, term } = this.#context.election;
    const { term: known, at } = this.#confirmed;
    return isLeading && (!hasOtherServers(this.#context) || term !== known || now < this.#repliesDue(at, 1));
  }

  /** Sends a leadership check to all voters and servers. Steps down if no majority has answered for too long. */
  tick(now: Instant): void {
    const { options, election, callers, timer } = this.#context;
    if (!election.isLeading) return;
    const { term, lists } = election;
    const voters = votersOf(lists);
    for (const [link, { voter }] of [...callers.servers, ...callers.gateways])
      if (voter !== undefined && !voters.has(voter.store))
        options.ask(link, { kind: 'sure', term, number: 0 });
    if (!hasOtherServers(this.#context)) return;
    if (this.#confirmed.term !== term) {
      this.#confirmed = { term, at: now };
      timer.changedAt = now;
    }
    election.confirmLeadership(() => {
      this.#confirmed = { term, at: now };
    });
    if (now > this.#repliesDue(this.#confirmed.at, UNANSWERED_TIMEOUTS)) election.stepDown();
  }

  #repliesDue(askedAt: Instant, timeouts: number): Instant {
    return after(askedAt, timeouts * (this.#electionTimeoutMs() + (this.#context.options.slackMs?.() ?? 0)));
  }
}
