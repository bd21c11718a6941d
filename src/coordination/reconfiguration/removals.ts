/**
 * Where each removed member has left a partition, so that a *second history* is recognized when it returns (N6).
 *
 *     A B C ── writes ──► A B ── more writes              the first history, which only B still has
 *       └── A is put back from a snapshot, and starts with C ──► A C         the second
 *
 * Every committed entry is in the log of every member. So a member that a fence removes has applied nothing beyond the best log of
 * those that stay, and has adopted no configuration that they do not know, except one with an added member.
 *
 * Members that elect their owner stay members while they are away. There an election takes the place of the fence
 * (`past-elections.ts`).
 */
import type { Epoch, StoreId } from '../../common/ids.ts';
import type { HeldPartition } from '../../common/message/control.ts';
import type { Configuration } from '../../common/view.ts';
import type { PastElections } from './past-elections.ts';

export interface Removal {
  readonly store: StoreId;
  /** Of the fence that has removed it. */
  readonly epoch: Epoch;
  /** The epoch and the number of members of the newest configuration before that. */
  readonly known: Epoch;
  readonly size: number;
  /** Where the best log ended. Left out if its member may have lost entries, as with `--durability os`. */
  readonly endSeq?: number | undefined;
}

export interface Removals extends PastElections {
  /** The list has all that were members of this epoch or a later one, and are none now. Earlier versions keep no list. */
  readonly since: Epoch;
  /** Oldest first. */
  readonly list: readonly Removal[];
}

const REMOVALS_MAX = 16;

/** When this configuration comes into force, and these members are removed by it. */
export function removalsAfter(
  before: Removals | undefined,
  result: Configuration,
  removed: readonly Removal[],
): Removals {
  // Those who have lost their place by a forfeit may have anything.
  if (before === undefined || result.since === result.epoch) return { since: result.epoch, list: removed };
  const isOutdated = ({ store }: Removal): boolean =>
    [...result.members, ...removed].some((other) => other.store === store);
  const list = [...before.list.filter((one) => !isOutdated(one)), ...removed];
  const dropped = list.slice(0, -REMOVALS_MAX).at(-1);
  return {
    since: dropped && dropped.epoch > before.since ? dropped.epoch : before.since,
    list: list.slice(-REMOVALS_MAX),
  };
}

/** For a store that is no member of `ours`, and that no intention names. False if it cannot be told. */
export function isOfOtherHistory(
  { configuration: theirs, committed = 0 }: HeldPartition,
  store: StoreId,
  removals: Removals | undefined,
): boolean {
  if (removals === undefined || !theirs.members.some((member) => member.store === store)) return false;
  const removal = removals.list.find((one) => one.store === store);
  if (removal === undefined) return theirs.epoch >= removals.since;
  const isGrown = theirs.epoch < removal.epoch && theirs.members.length > removal.size;
  return (theirs.epoch > removal.known && !isGrown) || committed > (removal.endSeq ?? Infinity);
}
