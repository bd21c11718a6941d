/** What the storage engine has met in a run. A suite of runs in which a count stays 0 has not tested that. */

export const newStorageCounts = () => ({
  crashesInSystemCalls: 0,
  /** Commits that a start has found although nobody had heard of them, and those that it has not. */
  unreportedCommitsKept: 0,
  unreportedCommitsLost: 0,
  waitsForSpace: 0,
  jobsRun: 0,
  nestedTransactions: 0,
  deferredChecks: 0,
  readsWithoutIndex: 0,
  pagesPrefetched: 0,
});

export type StorageCounts = ReturnType<typeof newStorageCounts>;
