/** A member's election state, with `raft` (`elections.ts`). */
import { epoch, type Epoch, type SlaveId } from '../../common/ids.ts';
import { type Instant, NEVER } from '../../common/time.ts';
import type { Member } from '../../common/view.ts';
import type { Grow } from './role.ts';

/** A member's campaign to become the owner. */
export interface Candidacy {
  readonly epoch: Epoch;
  /** A pre-vote: the candidate only asks whether it would be supported (R4). */
  readonly isTrial: boolean;
  /** The members under the new epoch, with the candidate first. */
  readonly members: readonly Member[];
  /** The members whose majority decides. */
  readonly voters: readonly Member[];
  /** The epoch whose owner has stepped down for good, which voids the leases granted to it (R10), or 0. */
  readonly released: Epoch;
  /** A copy to a new replica, in progress when this election began. It continues if the owner is re-elected. */
  readonly grow: Grow | undefined;
  /** The voters that have said yes. */
  readonly supporters: Set<SlaveId>;
  readonly since: Instant;
  askedAt: Instant;
}

export interface Replaced {
  /** The epoch of the new member list, which takes effect once the owner begins to serve under it. */
  readonly epoch: Epoch;
  readonly members: readonly Member[];
  readonly at: Instant;
  /** Whether reverting to the old list is ruled out. The owner begins to serve as soon as this flag is durable. */
  isOver: boolean;
}

export interface ElectionState {
  candidacy: Candidacy | undefined;
  /** The previous member list. The owner reverts to it if it cannot get a quorum of the new list (R13). */
  replaced: Replaced | undefined;
  /** The candidate that this member last voted for. It has one vote per epoch. */
  supported: { readonly epoch: Epoch; readonly slave: SlaveId } | undefined;
  /** The highest epoch that this member knows of. */
  highest: Epoch;
  /** This member starts no election before this time, so that another can win or announce itself as the owner. */
  quietUntil: Instant;
}

export const newElectionState = (): ElectionState => ({
  candidacy: undefined,
  replaced: undefined,
  supported: undefined,
  highest: epoch(0),
  quietUntil: NEVER,
});
