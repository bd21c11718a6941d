/** Tells a metadata log whose quorum was forced from a copy that the abandoned voters have continued (J13). */

/** The epochs between these two were skipped, since voters that were given up may have used them. */
export interface LostEpochs {
  readonly after: number;
  readonly before: number;
}

/** The epochs that a metadata log has used and skipped. */
export interface EpochHistory {
  readonly last: number;
  readonly lost: readonly LostEpochs[];
  /** The quorum was forced, but no partition has had a new configuration since, as when this side has no data. */
  readonly isIdle?: boolean | undefined;
}

export function historyOf(
  last: number,
  lost: readonly LostEpochs[],
  configurations: readonly { readonly epoch: number }[],
): EpochHistory {
  const forcedAt = lost.at(-1)?.before;
  return {
    last,
    lost,
    isIdle: forcedAt !== undefined && configurations.every(({ epoch }) => epoch < forcedAt),
  };
}

export const isLostEpoch = (lost: readonly LostEpochs[], epoch: number): boolean =>
  lost.some(({ after, before }) => after < epoch && epoch < before);

/**
 * Whether `one` has used an epoch that `forced` has skipped, now or before a forced quorum of its own. If so, `one` may
 * know of the only copy of the data.
 */
export const isAheadOfForced = (one: EpochHistory, forced: EpochHistory): boolean =>
  [one.last, ...one.lost.map(({ after }) => after)].some((epoch) => isLostEpoch(forced.lost, epoch));

/** Whether `other` must not lead alongside `forced`. Of two forced quorums, the later one wins. */
export const supersedes = (forced: EpochHistory, other: EpochHistory): boolean =>
  forced.isIdle !== true && other.last < forced.last && isAheadOfForced(other, forced);

export const LOST_QUORUM = 'see "a lost quorum" in docs/emergencies.md';
