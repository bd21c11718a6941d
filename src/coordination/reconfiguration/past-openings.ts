/**
 * Records the state of a partition's log whenever an owner took over, to detect a second (diverged) history (N6).
 *
 *     ── epoch 5 ──┬── epoch 6 ──── epoch 8 ──►                             the first history, which only B still has
 *                  └─ A is put back ─────────── epoch 6 ──── epoch 9 ──►    the second, which the journal knows
 *
 * An *opening* is the moment at which an owner begins to serve. Every committed entry of an earlier epoch is in the log
 * with which that owner began. An elected owner also logs a first entry, and no entry of the same or a later epoch has
 * an older timestamp. A committed entry that breaks these rules is of another history; an entry of this history never
 * does, however old it is. A fence logs no entry, so `past-owners.ts` takes the place of the timestamp.
 *
 * Both histories may use the same epochs and sequence numbers, and the second may grow longer. But it began with a
 * shorter log, so its first opening exposes the first history. That opening follows a restart, or is missed by the
 * member with the first history.
 */
import type { Epoch, StoreId } from '../../common/ids.ts';
import type { HeldPartition, LogEnd, Opening, StampedEntry } from '../../common/message/control.ts';
import { type Configuration, ELECTIONS_MAX } from '../../common/view.ts';

export interface PastOpenings {
  /** The openings of both elections and fences, oldest first. */
  readonly elections?: readonly PastOpening[] | undefined;
  /** Each member's boot nonce, as last seen at an opening. */
  readonly starts?: Readonly<Record<StoreId, string>> | undefined;
}

/** Earlier versions keep only the epoch, the owner and `endSeq`. */
interface PastOpening extends Pick<Configuration, 'epoch' | 'ownerNonce'> {
  /** Where the owner's log ended when it opened. */
  readonly endSeq: number;
  /** Only after a fence: the epoch of that log's last entry. */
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
 * How many openings the journal keeps of each kind: elections, openings after a restart, and the first opening that an
 * absent member missed.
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
  // An opening with a shorter or older log detects more diverged entries. So after a rollback, the new opening lists
  // the absent stores again.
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
 * The openings that remain valid when a fence starts from the configuration `before`, with a log that ends at `best`.
 *
 * Members of `before` no longer count as absent: they may have returned by a grow, which records no opening. Openings
 * that contradict `best` are dropped, since that whole log is now committed (F4), even a tail that an earlier fence cut
 * off and a snapshot brought back.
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
 * The range of epochs that `epoch` is in. With `raft`, each forfeit starts a new range, and may drop committed entries.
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
