/** What tells the metadata log of a forced quorum from one that has gone on without it (J13). */

/** The epochs between these two were skipped, since voters that were given up may have used them. */
export interface LostEpochs {
  readonly after: number;
  readonly before: number;
}

/** Of a metadata log. */
export interface EpochHistory {
  readonly last: number;
  readonly lost: readonly LostEpochs[];
  /** It was forced, but has given no partition a new configuration, as when it has no data. */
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

/** Whether the first has an epoch that the second has skipped, also before it was forced itself. Then it may know of the only data. */
export const isAheadOfForced = (one: EpochHistory, forced: EpochHistory): boolean =>
  [one.last, ...one.lost.map(({ after }) => after)].some((epoch) => isLostEpoch(forced.lost, epoch));

/** Whether the other must not lead beside it. Of two forced quorums the later one counts. */
export const supersedes = (forced: EpochHistory, other: EpochHistory): boolean =>
  forced.isIdle !== true && other.last < forced.last && isAheadOfForced(other, forced);

export const LOST_QUORUM = 'see "a lost quorum" in docs/emergencies.md';
