/**
 * A partition's recorded past. It serves to detect slaves whose history has diverged from the cluster's, because some
 * hosts were restored from disk or VM snapshots (N6). It consists of the log positions at which owners took over
 * ("openings", `past-openings.ts`), the owners (`past-owners.ts`) and, in this file, the members that failovers
 * ("fences") have removed.
 *
 * Within one history, a removed member cannot know a newer configuration than the remaining members did, unless that
 * configuration only added a replica. This rule detects divergence even if the owner has not restarted, as when a
 * virtual machine is resumed from a memory snapshot.
 */
import type { Epoch, Partition, StoreId } from '../../common/ids.ts';
import type { HeldPartition, LogEnd } from '../../common/message/control.ts';
import type { Configuration, Member } from '../../common/view.ts';
import { KEPT_MAX, openingsInForce, type PastOpenings, withOpening } from './past-openings.ts';
import { type PastOwners, withOwner } from './past-owners.ts';

export interface Removal {
  readonly store: StoreId;
  /** The epoch of the fence that removed the member. */
  readonly epoch: Epoch;
  /** The epoch and the number of members of the newest configuration before the removal. */
  readonly known: Epoch;
  readonly size: number;
  /**
   * The last sequence number of the log that the fence chose. Written only by older versions, in place of an opening.
   */
  readonly endSeq?: number | undefined;
}

export interface Removals extends PastOpenings {
  /** The epoch from which `list` is complete. Older Piazza versions did not record removals. */
  readonly since: Epoch;
  /** The removed members, oldest first. */
  readonly list: readonly Removal[];
  readonly owners?: PastOwners | undefined;
  /**
   * The epoch since which no fence can have dropped committed entries. With `--durability os`, a fence may drop some.
   */
  readonly wholeSince?: Epoch | undefined;
}

export interface FenceOutcome {
  readonly partition: Partition;
  readonly asked: readonly Member[];
  /** The newest configuration known to the remaining members. */
  readonly before: Configuration;
  readonly result: Configuration;
  /** Where the longest log of the remaining members ends. Undefined if each of them may have lost entries. */
  readonly endSeq: number | undefined;
  /** The end of the most up-to-date log among the remaining members, which they all adopt (F4). */
  readonly best: LogEnd;
  /** The leader's wall clock. */
  readonly at: number;
}

const REMOVALS_MAX = 16;

/**
 * The limit, across all partitions, on the recorded openings that followed a slave's restart. The total matters, since
 * a failover rewrites the recorded past of every affected partition.
 */
const STARTS_IN_ALL = 512;

/**
 * A partition's recorded past after a fence. `starts`: for each registered store, the nonce that identifies the current
 * run of its slave. `partitions`: the cluster's partition count.
 */
export function pastAfter(
  past: Removals | undefined,
  outcome: FenceOutcome,
  starts: ReadonlyMap<StoreId, string>,
  partitions: number,
): Removals {
  const { partition, asked, before, result, endSeq, best, at } = outcome;
  const startsMax = Math.min(KEPT_MAX, Math.ceil(STARTS_IN_ALL / partitions));
  const byStore = new Map([...result.members, ...asked, ...before.members].map((one) => [one.store, one]));
  const members = [...byStore.values()];
  const removed = members
    .slice(result.members.length)
    .map(({ store }) => ({ store, epoch: result.epoch, known: before.epoch, size: before.members.length }));
  const wholeSince = endSeq === undefined ? result.epoch : (past?.wholeSince ?? before.epoch);
  const removals = removalsAfter(past, result, removed);
  const opened = {
    partition,
    configuration: { ...result, members },
    committed: endSeq,
    endEpoch: best.epoch,
    wholeSince,
    formerMembers: removals.list.map(({ store }) => store),
  };
  return {
    ...removals,
    ...withOpening(
      openingsInForce(past ?? {}, before, best),
      opened,
      (store) => starts.get(store),
      startsMax,
    ),
    owners: withOwner(past?.owners, outcome, at, 2 * startsMax),
    wholeSince,
  };
}

/** The removals once `result` is in force, which removes the members in `removed`. */
export function removalsAfter(
  before: Removals | undefined,
  result: Configuration,
  removed: readonly Removal[],
): Removals {
  // If an operator has given up the partition's data (a forfeit), start a new list, since it is unknown what the
  // earlier members hold.
  if (before === undefined || result.since === result.epoch)
    return { since: result.epoch, list: removed, wholeSince: result.epoch };
  const isOutdated = ({ store }: Removal): boolean =>
    [...result.members, ...removed].some((other) => other.store === store);
  const list = [...before.list.filter((one) => !isOutdated(one)), ...removed];
  const dropped = list.slice(0, -REMOVALS_MAX).at(-1);
  return {
    ...before,
    since: dropped && dropped.epoch > before.since ? dropped.epoch : before.since,
    list: list.slice(-REMOVALS_MAX),
  };
}

/**
 * Whether the partition state that a store reports comes from a diverged history; false if unknown. Call this only for
 * a store that is neither a member nor part of a pending membership change.
 */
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
