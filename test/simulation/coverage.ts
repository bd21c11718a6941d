/**
 * What happened in a run, counted: a suite of runs in which something never happened has not tested it.
 */
import { type Replication, traits } from '../../src/common/replication.ts';
import { newStorageCounts, type StorageCounts } from './storage/counts.ts';

export interface Coverage extends StorageCounts {
  /** Partitions whose owner is another one than before. */
  failovers: number;
  fencesAnswered: number;
  fencesThatWaited: number;
  staleEpochsRefused: number;
  tailsReconciled: number;
  growsAdopted: number;
  learnersDiedHalfway: number;
  handOversUnderLoad: number;
  restartsInMidPlan: number;
  strangersTurnedAway: number;
  buriedAndHeard: number;
  disksFailed: number;
  /** Times that a disk had no space for what it had taken. */
  flushesWithoutSpace: number;
  storesFoundBroken: number;
  partitionsLost: number;
  unknownOutcomes: number;
  refusals: number;
  readsAtCopies: number;
  answersInParts: number;
  /** Times that a chain's tail said how far the log is committed, for a read of what was not settled. */
  versionsTold: number;
  leftoversCleared: number;
  /** See `rewrites.ts`. */
  flushes: number;
  edits: number;
  /** Slaves that handed everything over and left. */
  drained: number;
  steppedDown: number;
  /** Partitions that were learnt from where they had been left. */
  ledOn: number;
  /** Those of them that needed the backlog. */
  ledOnFromBacklog: number;
  crashesBehindAWord: number;
  coordinationCrashesBehindAWord: number;
  /** Directories that were lost with a copy of the metadata log, and with the coordination server's own. */
  metadataLogsLost: number;
  coordinationsLost: number;
  /** Coordination servers that were replaced, or heard nobody any more, and went on as one of the others. */
  leadersReplaced: number;
  loneReturns: number;
  oldCopiesAlone: number;
  slowControlLinks: number;
  slowPeerLinks: number;
  rushes: number;
  /** Times that a slave was busy with one long piece of work. */
  busySlaves: number;
  /** Registrations of slaves whose place was kept for them. */
  cameBackInTime: number;
  partitionsForfeited: number;
  /** Times that somebody got the processor only now and then, and that everybody did. */
  starved: number;
  allStarved: number;
  /** Parts of snapshots behind the first. */
  laterParts: number;
  /** Steps that handled several arrivals. */
  busyTurns: number;
  /** Times that a stranger came, and that what a slave had told the coordination server came again. */
  strangersAtThePorts: number;
  repeatedControl: number;
  /** Wall clocks that were wrong for a while. */
  wallSlips: number;
  /** At a slave's gateway: commands that were handed to the slave, those of them that it refused, and numbered reads. */
  commandsDirect: number;
  refusedAndForwarded: number;
  readsAsTransactions: number;
  /** By slaves that have not restarted since. */
  evictedKeys: number;
}

export const newCoverage = (): Coverage => ({
  ...newStorageCounts(),
  failovers: 0,
  fencesAnswered: 0,
  fencesThatWaited: 0,
  staleEpochsRefused: 0,
  tailsReconciled: 0,
  growsAdopted: 0,
  learnersDiedHalfway: 0,
  handOversUnderLoad: 0,
  restartsInMidPlan: 0,
  strangersTurnedAway: 0,
  buriedAndHeard: 0,
  disksFailed: 0,
  flushesWithoutSpace: 0,
  storesFoundBroken: 0,
  partitionsLost: 0,
  unknownOutcomes: 0,
  refusals: 0,
  readsAtCopies: 0,
  answersInParts: 0,
  versionsTold: 0,
  leftoversCleared: 0,
  flushes: 0,
  edits: 0,
  drained: 0,
  steppedDown: 0,
  ledOn: 0,
  ledOnFromBacklog: 0,
  crashesBehindAWord: 0,
  coordinationCrashesBehindAWord: 0,
  metadataLogsLost: 0,
  coordinationsLost: 0,
  leadersReplaced: 0,
  loneReturns: 0,
  oldCopiesAlone: 0,
  slowControlLinks: 0,
  slowPeerLinks: 0,
  rushes: 0,
  busySlaves: 0,
  cameBackInTime: 0,
  partitionsForfeited: 0,
  starved: 0,
  allStarved: 0,
  laterParts: 0,
  busyTurns: 0,
  strangersAtThePorts: 0,
  repeatedControl: 0,
  wallSlips: 0,
  commandsDirect: 0,
  refusedAndForwarded: 0,
  readsAsTransactions: 0,
  evictedKeys: 0,
});

export function addCoverage(sum: Coverage, one: Coverage): void {
  for (const name of Object.keys(sum) as (keyof Coverage)[]) sum[name] += one[name]; // Its own names.
}

const FENCES: readonly (keyof Coverage)[] = ['fencesAnswered', 'fencesThatWaited', 'restartsInMidPlan'];
const VERSIONS: readonly (keyof Coverage)[] = ['versionsTold'];
const DIRECT: readonly (keyof Coverage)[] = ['commandsDirect', 'refusedAndForwarded'];
const CACHES: readonly (keyof Coverage)[] = ['evictedKeys'];
const ONE_PARTITION: readonly (keyof Coverage)[] = [...DIRECT, 'readsAsTransactions'];

/** What cannot happen with each replication; undefined: with all of them. */
function impossibleWith(replication: Replication | undefined): readonly (keyof Coverage)[] {
  if (replication === undefined) return [];
  return [
    ...(traits[replication].isReadAnywhere ? [] : VERSIONS),
    ...(traits[replication].isSelfGoverned ? [...FENCES, ...DIRECT] : []),
  ];
}

/** What a suite of runs should have met and has not. */
export function neverHappened(
  coverage: Coverage,
  replication: Replication | undefined,
  partitions = 1,
): readonly (keyof Coverage)[] {
  const impossible = [
    ...impossibleWith(replication),
    ...(partitions > 1 ? ONE_PARTITION : []),
    ...(partitions > 8 ? CACHES : []),
  ];
  return (Object.keys(coverage) as (keyof Coverage)[]) // Its own names.
    .filter((name) => coverage[name] === 0 && !impossible.includes(name));
}
