/**
 * Decides which unreachable voters (replicas of the metadata log) keep their vote. An absent coordination server keeps
 * its vote as long as fewer servers are connected than are configured (J15).
 *
 * The metadata log identifies voters by store id, and does not say whether a voter is a coordination server or a slave.
 * So this class remembers the kind of each voter that disconnects. A voter that has not connected since this server
 * started is assumed to be a coordination server, unless all missing servers are already accounted for.
 */
import type { StoreId } from '../../common/ids.ts';
import { votersOf, type List } from '../../common/metadata-log/votes.ts';
import { type Caller, isServer } from './callers.ts';
import type { Candidate } from './voter-choice.ts';

export interface Presence {
  /** The current list of voters, or the old and the new list during a membership change. */
  readonly lists: readonly List[];
  /** The connected servers and slaves that could be voters now, including this server. */
  readonly candidates: readonly Candidate[];
  /** The other coordination servers that are connected. */
  readonly servers: readonly Caller[];
  /** The number of configured coordination servers. */
  readonly listed: number;
}

export class AbsentVoters {
  /**
   * The last known details of each disconnected voter. Entries of former voters are dropped, so the map stays small.
   */
  readonly #left = new Map<StoreId, Caller>();

  /** Records that a server or slave has disconnected. */
  left(caller: Caller, lists: readonly List[]): void {
    if (caller.voter !== undefined) this.#left.set(caller.voter.store, caller);
    const voters = votersOf(lists);
    for (const voter of this.#left.keys()) if (!voters.has(voter)) this.#left.delete(voter);
  }

  get callers(): readonly Caller[] {
    return [...this.#left.values()];
  }

  /** The absent coordination servers that remain eligible as voters. */
  keptCandidatesOf({ lists, candidates, servers, listed }: Presence): readonly Candidate[] {
    const missing = listed - candidates.filter((candidate) => candidate.isServer).length;
    if (missing <= 0) return [];
    const away = [...votersOf(lists)].filter(
      (voter) => !candidates.some((candidate) => candidate.voter === voter),
    );
    const isReplaced = (voter: StoreId): boolean =>
      servers.some(({ name }) => name === this.#left.get(voter)?.name);
    const sure = away.filter((voter) => this.#wasServer(voter) && !isReplaced(voter));
    // A connected server with the same name need not be a replacement: behind NAT, several servers may share a name.
    const possible = away.filter((voter) => !this.#left.has(voter) || this.#wasServer(voter));
    return (sure.length >= missing ? sure : possible).map((voter) => ({
      voter,
      machine: this.#left.get(voter)?.machine ?? voter,
      zone: this.#left.get(voter)?.zone,
      isServer: true,
      isLeaving: false,
      isAway: true,
    }));
  }

  #wasServer(voter: StoreId): boolean {
    const caller = this.#left.get(voter);
    return caller !== undefined && isServer(caller);
  }
}
