/**
 * Records where a partition's log ended whenever an owner (primary) took over, to detect diverged histories (N6). They
 * arise when machines are restored from disk snapshots. Below, replica A is restored together with the cluster's
 * metadata log, while replica B is away and keeps the later writes.
 *
 *     ── epoch 5 ──┬── epoch 6 ──── epoch 8 ──►                             the first history, which only B still has
 *                  └─ A is rolled back ──────── epoch 6 ──── epoch 9 ──►    the second, which the log knows
 *
 * An *opening* is the moment at which an owner begins to serve, after a Raft election or a fence (a failover run by the
 * coordination server). Within one history, two rules hold. The owner's log at its opening contains every committed
 * entry of earlier epochs. And an elected owner logs a first entry, whose timestamp is a lower bound for all later
 * entries. A committed entry that breaks a rule must come from another history. A fence logs no first entry, so
 * `past-owners.ts` replaces the second rule there.
 *
 * Both histories may use the same epochs and sequence numbers, and the second may grow longer. But the second began
 * with a shorter log, so B's later entries conflict with the first opening after the rollback. To preserve that
 * opening, pruning spares the openings that follow a restart, and the first one that each absent replica missed.
 */
import type { Epoch, StoreId } from '../../common/ids.ts';
import type { HeldPartition, LogEnd, Opening, StampedEntry } from '../../common/message/control.ts';
import { type Configuration, ELECTIONS_MAX } from '../../common/view.ts';

export interface PastOpenings {
  /** The openings of both elections and fences, oldest first. */
  readonly elections?: readonly PastOpening[] | undefined;
  /** Each member's boot nonce (the random id of its current process), as last seen at an opening. */
  readonly starts?: Readonly<Record<StoreId, string>> | undefined;
}

/** A recorded opening. Older Piazza versions stored only the epoch, the owner and `endSeq`. */
interface PastOpening extends Pick<Configuration, 'epoch' | 'ownerNonce'> {
  /** Where the owner's log ended when it opened. */
  readonly endSeq: number;
  /** The epoch of the last entry in the owner's log. Set only after a fence. */
  readonly endEpoch?: Epoch | undefined;
  readonly opening?: Opening | undefined;
  /**
   * Only after a fence: entries committed before this epoch may have been lost legitimately, so they are not compared.
   */
  readonly wholeSince?: Epoch | undefined;
  /** Whether a member has restarted since the previous opening, perhaps from a snapshot. */
  readonly followsStart?: boolean | undefined;
  /** The members that have been away since this opening. */
  readonly missedBy?: readonly StoreId[] | undefined;
}

/**
 * How many openings the metadata log keeps of each kind: elections, openings after a restart, and the first opening
 * that an absent member missed.
 */
export const KEPT_MAX = 16;

interface Opened extends HeldPartition, Pick<PastOpening, 'wholeSince' | 'endEpoch'> {
  /** Stores that were members once, and may return with what they had then. */
  readonly formerMembers?: readonly StoreId[];
}

/**
 * Adds an opening. `startOf`: a store's boot nonce; undefined if it is not registered. `startsMax`: how many openings
 * after a restart are kept.
 */
export function withOpening(
  { elections: earlier = [], starts: known = {} }: PastOpenings,
  { configuration, committed: endSeq, endEpoch, opening, wholeSince, formerMembers = [] }: Opened,
  startOf: (store: StoreId) => string | undefined,
  startsMax = KEPT_MAX,
): PastOpenings {
  if (endSeq === undefined) return { elections: earlier, starts: known };
  const { epoch, ownerNonce, members } = configuration;
  const starts: Record<StoreId, string> = {};
  for (const [place, { store }] of members.entries()) {
    const start = place === 0 ? ownerNonce : (startOf(store) ?? known[store]);
    if (start !== undefined) starts[store] = start;
  }
  const followsStart = members.some(({ store }) => starts[store] !== known[store]);
  // An absent store is normally listed only in the first opening that it missed, to be checked against it on return.
  // But after a rollback the new opening has a shorter or older log, which is a stricter check, so it lists the store
  // too.
  const convictsAsMuch = (one: PastOpening): boolean =>
    one.endSeq <= endSeq && (one.endEpoch ?? 0) <= (endEpoch ?? epoch);
  const missing = new Set(missedIn(earlier.filter(convictsAsMuch)));
  const stores = new Set([...members.map(({ store }) => store), ...formerMembers, ...missedIn(earlier)]);
  const missedBy = [...stores].filter((store) => !missing.has(store));
  const begun = wholeSince === undefined ? { opening } : { wholeSince, endEpoch };
  const elections = [...earlier, { epoch, ownerNonce, endSeq, ...begun, followsStart, missedBy }].map(
    (one) => ({ ...one, missedBy: (one.missedBy ?? []).filter((store) => startOf(store) === undefined) }),
  );
  return { elections: worthKeeping(elections, startsMax), starts };
}

const missedIn = (openings: readonly PastOpening[]): readonly StoreId[] =>
  openings.flatMap(({ missedBy = [] }) => missedBy);

/**
 * The openings that remain valid in a failover (fence). `before` is the old list of replicas, and `best` is the end of
 * the most advanced log among them.
 *
 * The replicas in `before` are removed from `missedBy`: an absent store may have been added back as a new replica,
 * which records no opening. Openings that contradict `best` are dropped, since the failover commits that whole log
 * (F4). That includes entries which an earlier failover discarded, and a restored snapshot brought back.
 */
export function openingsInForce(
  { elections = [], starts }: PastOpenings,
  before: Configuration,
  best: LogEnd,
): PastOpenings {
  const isAway = (store: StoreId): boolean => !before.members.some((member) => member.store === store);
  return {
    elections: elections
      .filter((one) => hasPlaceInLog(best, one))
      .map((one) => ({ ...one, missedBy: one.missedBy?.filter(isAway) })),
    starts,
  };
}

function worthKeeping(openings: readonly PastOpening[], startsMax: number): readonly PastOpening[] {
  const kinds = [
    openings.slice(-1),
    openings.filter(({ wholeSince }) => wholeSince === undefined),
    openings.filter(({ followsStart }) => followsStart === true).slice(-startsMax),
    openings.filter(({ missedBy = [] }) => missedBy.length > 0),
  ];
  const kept = new Set(kinds.flatMap((kind) => kind.slice(-KEPT_MAX)));
  return openings.filter((one) => kept.has(one));
}

/**
 * The index of the epoch range that contains `epoch`. With `raft`, an operator's `forfeit` of a lost partition starts a
 * new range, and may drop committed entries.
 */
const lifeOf = (epoch: Epoch): number => Math.floor(epoch / ELECTIONS_MAX);

/** Nothing is compared across a point at which committed entries may have been dropped. */
const isComparable = ({ epoch, wholeSince }: PastOpening, theirs: Epoch): boolean =>
  wholeSince === undefined ? lifeOf(epoch) === lifeOf(theirs) : theirs >= wholeSince;

export function contradictsOpenings(claim: HeldPartition, past: PastOpenings | undefined): boolean {
  const { configuration: theirs, committed = 0, last } = claim;
  return (past?.elections ?? []).some((ours) => {
    if (!isComparable(ours, theirs.epoch)) return false;
    if (ours.epoch === theirs.epoch && ours.ownerNonce !== theirs.ownerNonce) return true;
    if (ours.epoch > theirs.epoch && committed > ours.endSeq) return true;
    return last !== undefined && !hasPlaceFor(last, ours);
  });
}

const hasPlaceInLog = (entry: LogEnd, { epoch, endSeq, endEpoch = epoch }: PastOpening): boolean =>
  entry.epoch >= epoch || (entry.epoch <= endEpoch && entry.seq <= endSeq);

function hasPlaceFor(entry: StampedEntry, ours: PastOpening): boolean {
  const { epoch, opening } = ours;
  if (opening === undefined) return hasPlaceInLog(entry, ours);
  const { before, stamp } = opening;
  return entry.epoch < epoch ? entry.epoch <= before.epoch && entry.seq <= before.seq : entry.stamp >= stamp;
}
