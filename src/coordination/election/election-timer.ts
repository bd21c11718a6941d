/**
 * The election timer: tracks whether this server hears from a leader, and when it may campaign (J9).
 *
 *     has a leader ──(timeout, or the link closes)──► no leader ──(a delay, by list position)──► may campaign
 *
 * A server that votes for a candidate also delays its own campaign, so as not to compete with that candidate. Votes
 * must be written to disk, which may be slow, so all timeouts back off while successive terms elect no leader.
 */
import { after, FOREVER, type Instant, LONG_AGO, NEVER } from '../../common/time.ts';
import { doublingPauseMs } from '../../common/util/doubling-pause.ts';

/** The delays that keep candidates apart. Safety does not depend on them, so the simulation also runs without them. */
export interface ElectionDelays {
  /** Each server waits this much longer to campaign than its predecessor in the configured list of servers. */
  readonly turnMs: number;
  /** The minimum wait before a campaign, so that a server that was paused first reads its pending messages. */
  readonly leastMs: number;
  /** How long a server that has voted for a candidate neither campaigns nor votes for another. */
  readonly candidateMs: number;
}

export const ELECTION_DELAYS: ElectionDelays = { turnMs: 150, leastMs: 30, candidateMs: 500 };

export interface ElectionTiming {
  /** The extra time added to timeouts while this host is starved of CPU (U9). */
  readonly slackMs?: () => number;
  readonly delays?: ElectionDelays;
}

/**
 * A multiplier that gives each term a different pseudo-random delay, so that two servers do not split the vote for
 * ever.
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

export class ElectionTimer {
  /** When this server last gained or lost a leader. */
  changedAt = LONG_AGO;
  #heard: { readonly server: string; readonly until: Instant; readonly isLeader: boolean } | undefined;
  #freeSince: Instant;
  /**
   * The leader or candidate that this server last lost contact with. If that server is first in the list, this server
   * does not wait for it to campaign.
   */
  #gone: string | undefined;
  #term: number | undefined;
  /** How many terms have begun since there was a leader. */
  #elections = 0;
  readonly #chance: number;
  readonly #slackMs: () => number;
  readonly #delays: ElectionDelays;

  /** `chance`: a random number below 1, which breaks ties between servers with the same index in the list. */
  constructor(
    startedAt: Instant,
    chance: number,
    { slackMs = () => 0, delays = ELECTION_DELAYS }: ElectionTiming = {},
  ) {
    this.#delays = delays;
    this.#slackMs = slackMs;
    this.#freeSince = startedAt;
    this.#chance = chance;
  }

  /** Records a message from the leader `server`, and restarts the election timer. */
  heard(server: string, now: Instant, failureTimeoutMs: number): void {
    if (this.#heard?.server !== server || !this.#heard.isLeader) this.changedAt = now;
    this.#heard = { server, until: after(now, failureTimeoutMs), isLeader: true };
  }

  /**
   * Counts elections for the backoff. `term`: the highest term that this server has voted in. `hasLeader`: whether this
   * server leads, or hears from a leader.
   */
  noteTerm(term: number, hasLeader: boolean): void {
    if (hasLeader) this.#elections = 0;
    else if (term > (this.#term ?? term)) this.#elections += 1;
    this.#term = term;
  }

  /** The extra time added to each election timeout after repeated failed elections. */
  get backoffMs(): number {
    return this.#elections < 2 ? 0 : doublingPauseMs(BACKOFF, this.#elections - 2);
  }

  /** Records that this server has voted for the candidate `server`. */
  supported(server: string, now: Instant): void {
    this.#heard = { server, until: after(now, this.#delays.candidateMs), isLeader: false };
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

  /** The leader that this server hears from, or the candidate that it has just voted for. */
  whom(now: Instant): string | undefined {
    // Count the wait from now, not from when the silence began: a paused server has not yet read what arrived
    // meanwhile.
    if (this.#heard !== undefined && now >= this.quietUntil) this.lost(this.#heard.server, now);
    return this.#heard?.server;
  }

  /** When the current leader or candidate times out, unless another message from it arrives. */
  get quietUntil(): Instant {
    return this.#heard === undefined ? NEVER : after(this.#heard.until, this.#slackMs() + this.backoffMs);
  }

  /** The current leader, if its messages are still arriving. */
  leader(now: Instant): string | undefined {
    const server = this.whom(now);
    return this.#heard?.isLeader === true ? server : undefined;
  }

  /**
   * When this server may campaign, unless a leader or candidate contacts it first. `last`: its last failed campaign.
   */
  standsAt(now: Instant, { place, first }: Places, last?: LastCandidacy): Instant {
    if (this.whom(now) !== undefined) return FOREVER;
    const turnMs = this.#delays.turnMs + this.backoffMs + (last === undefined ? 0 : this.#slackMs());
    if (last !== undefined && last.until > this.#freeSince)
      return after(last.until, (place + this.#chanceIn(last.term)) * turnMs);
    const turn = place > 0 && first !== undefined && first === this.#gone ? place - 1 : place;
    const chance = this.backoffMs > 0 ? this.#chanceIn(this.#term ?? 1) : this.#chance;
    return after(this.#freeSince, this.#delays.leastMs + (turn + chance) * turnMs);
  }

  #chanceIn(term: number): number {
    return (this.#chance * term * SCATTER) % 1;
  }
}
