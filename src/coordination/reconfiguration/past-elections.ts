/**
 * The elections of a partition, as far as they are needed to recognize a second history (N6).
 *
 *     ── epoch 5 ──┬── epoch 6 ──── epoch 8 ──►                             the first history, which only B still has
 *                  └─ A is put back ─────────── epoch 6 ──── epoch 9 ──►    the second, which the journal knows
 *
 * An elected owner begins its epoch with an entry, and that entry divides all that is ever committed in its history. What has an
 * earlier epoch is in the log before it. What has the same epoch or a later one comes behind it, where the partition's clock has
 * reached its stamp. A committed entry that fits neither is of another history. No entry of this one is ever taken for that,
 * however old it is.
 *
 * Both histories may use the same epochs and sequence numbers. But the first was written before the second began, so the first
 * election of the second one convicts it. That election follows a restart, and the member with the first history is away at it.
 */
import type { StoreId } from '../../common/ids.ts';
import type { HeldPartition, Opening, StampedEntry } from '../../common/message/control.ts';
import { type Configuration, ELECTIONS_MAX } from '../../common/view.ts';

export interface PastElections {
  /** Oldest first. */
  readonly elections?: readonly Election[] | undefined;
  /** The nonces of the members' starts, as they were last seen at an election. */
  readonly starts?: Readonly<Record<StoreId, string>> | undefined;
}

/** Earlier versions keep only the epoch, the owner and `endSeq`. */
interface Election extends Pick<Configuration, 'epoch' | 'ownerNonce'> {
  /** Where the owner's log ended when it opened. */
  readonly endSeq: number;
  readonly opening?: Opening | undefined;
  /** A member has started since the election before, perhaps from a snapshot. */
  readonly followsStart?: boolean | undefined;
  /** The members that have been away since this election. */
  readonly missedBy?: readonly StoreId[] | undefined;
}

/** So many elections are kept of each kind: the latest, those that follow a start, and the first that somebody has missed. */
const KEPT_MAX = 16;

/** `startOf`: the nonce with which that store is registered; undefined if it is away. */
export function withElection(
  { elections: earlier = [], starts: known = {} }: PastElections,
  { configuration, committed: endSeq, opening }: HeldPartition,
  startOf: (store: StoreId) => string | undefined,
): PastElections {
  if (endSeq === undefined) return { elections: earlier, starts: known };
  const { epoch, ownerNonce, members } = configuration;
  const starts: Record<StoreId, string> = {};
  for (const [place, { store }] of members.entries()) {
    const start = place === 0 ? ownerNonce : (startOf(store) ?? known[store]);
    if (start !== undefined) starts[store] = start;
  }
  const followsStart = members.some(({ store }) => starts[store] !== known[store]);
  const missing = new Set(earlier.flatMap(({ missedBy = [] }) => missedBy));
  const missedBy = members.map(({ store }) => store).filter((store) => !missing.has(store));
  const elections = [...earlier, { epoch, ownerNonce, endSeq, opening, followsStart, missedBy }].map(
    (one) => ({ ...one, missedBy: (one.missedBy ?? []).filter((store) => startOf(store) === undefined) }),
  );
  return { elections: worthKeeping(elections), starts };
}

function worthKeeping(elections: readonly Election[]): readonly Election[] {
  const kinds = [
    elections,
    elections.filter(({ followsStart }) => followsStart === true),
    elections.filter(({ missedBy = [] }) => missedBy.length > 0),
  ];
  const kept = new Set(kinds.flatMap((kind) => kind.slice(-KEPT_MAX)));
  return elections.filter((one) => kept.has(one));
}

/** A forfeit may drop committed entries. It begins a new range of epochs, and nothing is compared across those. */
const lifeOf = ({ epoch }: Pick<Configuration, 'epoch'>): number => Math.floor(epoch / ELECTIONS_MAX);

export function contradictsElections(claim: HeldPartition, past: PastElections | undefined): boolean {
  const { configuration: theirs, committed = 0, last } = claim;
  return (past?.elections ?? []).some((ours) => {
    if (lifeOf(ours) !== lifeOf(theirs)) return false;
    if (ours.epoch === theirs.epoch && ours.ownerNonce !== theirs.ownerNonce) return true;
    if (ours.epoch > theirs.epoch && committed > ours.endSeq) return true;
    return last !== undefined && !hasPlaceFor(last, ours);
  });
}

function hasPlaceFor(entry: StampedEntry, { epoch, opening }: Election): boolean {
  if (opening === undefined) return true;
  const { before, stamp } = opening;
  return entry.epoch < epoch ? entry.epoch <= before.epoch && entry.seq <= before.seq : entry.stamp >= stamp;
}
