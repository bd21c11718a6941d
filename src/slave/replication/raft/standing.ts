/** What a member knows of elections, where the members elect their owner (`elections.ts`). */
import { epoch, type Epoch, type SlaveId } from '../../../common/ids.ts';
import { type Instant, NEVER } from '../../../common/time.ts';
import type { Member } from '../../../common/view.ts';
import type { Grow } from '../role.ts';

/** A member asks the others to make it the owner. */
export interface Candidacy {
  readonly epoch: Epoch;
  /** A pre-vote: the candidate only asks whether it would be supported (R4). */
  readonly isTrial: boolean;
  /** The members under the new epoch, with the candidate first. */
  readonly members: readonly Member[];
  /** The members whose majority decides. */
  readonly voters: readonly Member[];
  /** The epoch whose owner has closed for good, so that leases to it bind nobody (R10); 0: none. */
  readonly released: Epoch;
  /** An owner that changes the members goes on copying to this learner. */
  readonly grow: Grow | undefined;
  /** The voters that have said yes. */
  readonly supporters: Set<SlaveId>;
  readonly since: Instant;
  askedAt: Instant;
}

export interface Replaced {
  /** The epoch of the new member list, which takes effect once the owner has opened. */
  readonly epoch: Epoch;
  readonly members: readonly Member[];
  readonly at: Instant;
  /** Whether the old list is given up for good. The owner opens as soon as that is durable. */
  isOver: boolean;
}

export interface Standing {
  candidacy: Candidacy | undefined;
  /** The list that this owner has replaced. It goes back to that list if it cannot open with the new one (R13). */
  replaced: Replaced | undefined;
  /** The candidate that this member last voted for. It has one vote per epoch. */
  supported: { readonly epoch: Epoch; readonly slave: SlaveId } | undefined;
  /** No epoch above this one is known here. */
  highest: Epoch;
  /** This member does not stand before this time, so that another can be elected or make itself heard. */
  quietUntil: Instant;
}

export const newStanding = (): Standing => ({
  candidacy: undefined,
  replaced: undefined,
  supported: undefined,
  highest: epoch(0),
  quietUntil: NEVER,
});
