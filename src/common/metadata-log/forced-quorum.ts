/**
 * Detects a split brain after a forced quorum (J13). When a majority of the metadata log's replicas (voters) is lost,
 * an operator can force the rest to continue. These then jump far ahead in their epochs, the version numbers of
 * partitions' replica lists. The abandoned voters may in fact still be running, and counting on from the old epoch. So
 * a log that contains a skipped epoch has diverged.
 */

/** A range of skipped epochs, exclusive at both ends. The abandoned voters may have used them. */
export interface LostEpochs {
  readonly after: number;
  readonly before: number;
}

/** The epochs that a metadata log has used and skipped. */
export interface EpochHistory {
  readonly last: number;
  readonly lost: readonly LostEpochs[];
  /**
   * Set if no partition has been reconfigured since the quorum was forced, for example because the remaining servers
   * have no data.
   */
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
 * Whether the voters of the log `one` kept working after the log `forced` abandoned them, and so may have the only copy
 * of some data. The evidence is that `one` used an epoch that `forced` skipped. The epochs checked are the latest of
 * `one`, and the last before each of its own forced quorums.
 */
export const isAheadOfForced = (one: EpochHistory, forced: EpochHistory): boolean =>
  [one.last, ...one.lost.map(({ after }) => after)].some((epoch) => isLostEpoch(forced.lost, epoch));

/**
 * Whether the log `forced` takes precedence, so that a server with the log `other` must not lead. If both quorums were
 * forced, the later one wins.
 */
export const supersedes = (forced: EpochHistory, other: EpochHistory): boolean =>
  forced.isIdle !== true && other.last < forced.last && isAheadOfForced(other, forced);

export const LOST_QUORUM = 'see "a lost quorum" in docs/emergencies.md';
