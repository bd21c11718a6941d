/**
 * Records which slave processes have owned a partition, to detect a second (diverged) history, as arises when hosts are
 * rolled back to disk snapshots (N6). A *start* is one run of a slave process, identified by its boot nonce. Below, a1
 * and a3 are two starts of slave a.
 *
 *     ── epoch 5, start a1 ──┬── epoch 6, a1 ──── epoch 7, b2 ──►           the first history
 *                            └─ all are rolled back ─ epoch 6, a3 ──►       the second, which the log knows
 *
 * Both histories use the same epochs, but never the same start, since nonces are random. Every change of owner (a
 * fence) is recorded in the metadata log before it takes effect, and adding a replica keeps the owner. So in our own
 * history, each configuration's owner is a start that the metadata log lists as an owner around that epoch.
 */
import type { Epoch } from '../../common/ids.ts';
import type { HeldPartition } from '../../common/message/control.ts';
import type { Configuration } from '../../common/view.ts';

export interface PastOwners {
  /** The epoch from which `list` is complete. */
  readonly since: Epoch;
  /** The owners, ending with the current owner. */
  readonly list: readonly Tenure[];
}

/**
 * The range from the first to the last epoch in which one slave process was the owner. Other processes may have been
 * the owner in between.
 */
interface Tenure {
  readonly nonce: string;
  readonly from: Epoch;
  /** The leader's wall clock when this process became the owner; 0 if that is not known. */
  readonly at: number;
  /** The epoch at which the next owner took over. */
  readonly until?: Epoch | undefined;
}

/**
 * Records that a fence has turned the configuration `before` into `result`, at the wall time `at`. The list has at most
 * `keptMax` entries, one per process, so transfers back and forth do not lengthen it.
 */
export function withOwner(
  past: PastOwners | undefined,
  { before, result }: { readonly before: Configuration; readonly result: Configuration },
  at: number,
  keptMax: number,
): PastOwners {
  // Start the list anew if a returning member has brought in a configuration whose owner is not the last known one.
  const { since, list: known } =
    past?.list.at(-1)?.nonce === before.ownerNonce ? past : beginningWith(before);
  const { ownerNonce: nonce, epoch } = result;
  const own = known.find((one) => one.nonce === nonce);
  const others = known.filter((one) => one !== own).map((one) => ({ ...one, until: one.until ?? epoch }));
  const list: readonly Tenure[] = [...others, { nonce, from: own?.from ?? epoch, at: own?.at ?? at }];
  return { since: list.at(-keptMax - 1)?.until ?? since, list: list.slice(-keptMax) };
}

const beginningWith = ({ epoch, ownerNonce }: Configuration): PastOwners => ({
  since: epoch,
  list: [{ nonce: ownerNonce, from: epoch, at: 0 }],
});

/**
 * Whether the metadata log shows that the configuration's owner process was not the owner at that epoch. False if
 * unknown.
 */
export function hasUnknownOwner({ epoch, ownerNonce }: Configuration, past: PastOwners | undefined): boolean {
  if (past === undefined || epoch < past.since) return false;
  return !past.list.some(
    ({ nonce, from, until = Infinity }) => nonce === ownerNonce && from <= epoch && epoch < until,
  );
}

/**
 * Whether a slave's last log entry is dated before a recorded owner took over, yet has that owner's epoch or a later
 * one. That suggests that the entry was written in another history.
 */
export const predatesOwner = ({ last }: HeldPartition, past: PastOwners | undefined): boolean =>
  last !== undefined && (past?.list ?? []).some(({ from, at }) => last.epoch >= from && last.stamp < at);
