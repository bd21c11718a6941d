/**
 * The election timer: whether a coordination server hears a leader, and when it may become a candidate (J9).
 *
 *     led ──(a silent window, or the link has ended)──► free ──(its turn among the servers)──► may stand
 *
 * Whoever supports a candidate gives it some time, too. Otherwise the next server would stand against it. A vote waits for a
 * disk, however slow, so all waits back off while term after term elects nobody.
 */
import { after, FOREVER, type Instant, LONG_AGO, NEVER } from '../../common/time.ts';

/** Each server waits this much longer than the one before it in the list. */
const TURN_MS = 150;

/** The minimum wait: enough to read all that has arrived, even after this server was paused. */
const LEAST_MS = 30;

const CANDIDATE_MS = 500;

/**
 * Derives a different random delay for each term. Otherwise two servers that have split the vote would do so for ever.
 */
const SCATTER = 89;

/** The backoff begins with the second term without a leader, and doubles with each further one. */
const BACKOFF = { firstMs: 500, maxMs: 2_000 };

export interface LastCandidacy {
  readonly term: number;
  readonly until: Instant;
}

interface Places {
  /** This server's index in the list of servers. */
  readonly place: number;
  /** The name of the first server in the list. */
  readonly first?: string;
}

export class Hearing {
  /** When a leader last came or went. */
  changedAt = LONG_AGO;
  #heard: { readonly server: string; readonly until: Instant; readonly isLeader: boolean } | undefined;
  #freeSince: Instant;
  /** The server that was heard last, and is gone. If it is first in the list, the others do not wait for its turn. */
  #gone: string | undefined;
  #term: number | undefined;
  /** How many terms have begun since there was a leader. */
  #elections = 0;
  readonly #chance: number;
  readonly #slackMs: () => number;

  /**
   * `chance`: a random number below 1, which separates servers with the same place in the list. `slackMs`: by how much
   * each wait is longer at present (U9).
   */
  constructor(startedAt: Instant, chance: number, slackMs = (): number => 0) {
    this.#slackMs = slackMs;
    this.#freeSince = startedAt;
    this.#chance = chance;
  }

  /** A server shows that it leads. */
  heard(server: string, now: Instant, failureTimeoutMs: number): void {
    if (this.#heard?.server !== server || !this.#heard.isLeader) this.changedAt = now;
    this.#heard = { server, until: after(now, failureTimeoutMs), isLeader: true };
  }

  /** `term`: the highest that this server has voted in. `hasLeader`: it leads, or hears who does. */
  noteTerm(term: number, hasLeader: boolean): void {
    if (hasLeader) this.#elections = 0;
    else if (term > (this.#term ?? term)) this.#elections += 1;
    this.#term = term;
  }

  /** By how much each wait of an election is longer at present. */
  get backoffMs(): number {
    return this.#elections < 2 ? 0 : Math.min(BACKOFF.maxMs, BACKOFF.firstMs * 2 ** (this.#elections - 2));
  }

  /** We have supported a server that wants to lead. */
  supported(server: string, now: Instant): void {
    this.#heard = { server, until: after(now, CANDIDATE_MS), isLeader: false };
  }

  /** The link to a server has ended. */
  lost(server: string, now: Instant): void {
    if (this.#heard?.server !== server) return;
    if (this.#heard.isLeader) this.changedAt = now;
    this.#heard = undefined;
    this.#gone = server;
    this.#freeSince = now;
  }

  /** This server has stopped leading. */
  freed(now: Instant): void {
    this.#freeSince = now;
  }

  /** The leader that we hear, or the candidate that we have supported. */
  whom(now: Instant): string | undefined {
    // Count the wait from now, not from when the silence began: a paused server has not yet read what arrived
    // meanwhile.
    if (this.#heard !== undefined && now >= this.quietUntil) this.lost(this.#heard.server, now);
    return this.#heard?.server;
  }

  /** When the server that we hear times out, unless it is heard again. */
  get quietUntil(): Instant {
    return this.#heard === undefined ? NEVER : after(this.#heard.until, this.#slackMs() + this.backoffMs);
  }

  /** The leader that we hear, if any. */
  leader(now: Instant): string | undefined {
    const server = this.whom(now);
    return this.#heard?.isLeader === true ? server : undefined;
  }

  /**
   * When this server may become a candidate, if it hears nobody until then. `last`: its last, unsuccessful candidacy.
   */
  standsAt(now: Instant, { place, first }: Places, last?: LastCandidacy): Instant {
    if (this.whom(now) !== undefined) return FOREVER;
    const turnMs = TURN_MS + this.backoffMs + (last === undefined ? 0 : this.#slackMs());
    if (last !== undefined && last.until > this.#freeSince)
      return after(last.until, (place + this.#chanceIn(last.term)) * turnMs);
    const turn = place > 0 && first !== undefined && first === this.#gone ? place - 1 : place;
    const chance = this.backoffMs > 0 ? this.#chanceIn(this.#term ?? 1) : this.#chance;
    return after(this.#freeSince, LEAST_MS + (turn + chance) * turnMs);
  }

  #chanceIn(term: number): number {
    return (this.#chance * term * SCATTER) % 1;
  }
}
