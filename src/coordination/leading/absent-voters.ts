/**
 * Decides which unreachable voters keep their vote: coordination servers do, while fewer of them are connected than the
 * list of servers names (J15).
 *
 * The journal names directories, and not what runs in them. So a server remembers who has left it. Of a voter that was
 * away when it started it knows nothing, and takes it for a coordination server unless all missing ones are accounted for.
 */
import type { StoreId } from '../../common/ids.ts';
import { votersOf, type List } from '../../common/journal/votes.ts';
import { type Caller, isServer } from './callers.ts';
import type { Candidate } from './voter-choice.ts';

export interface Presence {
  /** The current lists of voters. */
  readonly lists: readonly List[];
  /** The directories that could keep the journal now, our own among them. */
  readonly candidates: readonly Candidate[];
  /** The other coordination servers that are connected. */
  readonly servers: readonly Caller[];
  /** How many coordination servers the list names. */
  readonly listed: number;
}

export class AbsentVoters {
  /** Disconnected voters, as they last described themselves. Only those with a vote are kept, so there are few. */
  readonly #left = new Map<StoreId, Caller>();

  /** The link of a caller has ended. */
  left(caller: Caller, lists: readonly List[]): void {
    if (caller.voter !== undefined) this.#left.set(caller.voter.store, caller);
    const voters = votersOf(lists);
    for (const voter of this.#left.keys()) if (!voters.has(voter)) this.#left.delete(voter);
  }

  get callers(): readonly Caller[] {
    return [...this.#left.values()];
  }

  /** The absent coordination servers that stay candidates. */
  keptCandidatesOf({ lists, candidates, servers, listed }: Presence): readonly Candidate[] {
    const missing = listed - candidates.filter((candidate) => candidate.isServer).length;
    if (missing <= 0) return [];
    const away = [...votersOf(lists)].filter(
      (voter) => !candidates.some((candidate) => candidate.voter === voter),
    );
    const isReplaced = (voter: StoreId): boolean =>
      servers.some(({ name }) => name === this.#left.get(voter)?.name);
    const sure = away.filter((voter) => this.#wasServer(voter) && !isReplaced(voter));
    // A name proves little: behind NAT several servers may have the same.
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
