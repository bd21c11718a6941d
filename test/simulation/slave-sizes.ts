/** What a simulated slave is started with: each draws one of these. */
import { checksum } from '../../src/common/util/checksum.ts';
import { below, prng } from '../../src/common/util/prng.ts';
import { type Limits, LIMITS } from '../../src/slave/limits.ts';
import type { Config } from '../../src/slave/state.ts';
import { MemoryBacklog } from '../support/fakes/backlog-files.ts';

/** Of its log a slave keeps a minute, or less than what its tables lack: then only what is filled may go. */
export const LOG_KEEP_BYTES = [1 << 11, 1 << 13, 1 << 15];

/** Bytes a second; 0: as fast as it goes. A partition has some thousand bytes, since every third value is long. */
export const COPY_RATES = [0, 0, 0, 1 << 15];

/** A partition has about twenty records: one part of a snapshot holds them all, or it takes several. */
export const COPY_PARTS: readonly Pick<Config, 'copyPart'>[] = [
  {},
  { copyPart: { records: 3, bytes: 1 << 20 } },
  { copyPart: { records: 8, bytes: 1 << 20 } },
];

/** Those of a server, which a world with short values never reaches, or lower ones. */
export const SLAVE_LIMITS: readonly Limits[] = [
  LIMITS,
  {
    ...LIMITS,
    entryBytes: 40,
    messageBytes: 300,
    catchUpBytes: 300,
    streamBytes: 300,
    unsettledBytes: 2_000,
    nearlyCaughtUpEntries: 4,
    parkedRequests: 30,
    checkpointKeys: 2,
    waitingKeys: 48,
    inPlace: { keys: 2, bytes: 200 },
    smallStoreBytes: 2_000,
    clearingSlice: { keys: 32, bytes: 8_000 },
    scrubRecords: 20,
    damagedBytes: 4_000,
    recordBytes: 0,
    stepBytes: 400,
    answer: { wholeElements: 1, elements: 1, bytes: 1 },
    search: {
      sliceSteps: 2,
      garbageBytes: 1,
      reviewMs: 100,
      savedChanges: 20,
      graph: { vectorsMin: 4, blockVectors: 64, addedMin: 2 },
    },
  },
];

/** Shorter than a server's, so that damage does not wait long, and many passes meet checkpoints and copies. */
export const SCRUB_INTERVALS_MS = [1_000, 4_000, 10_000];

/** With the lower ones and a slow disk, a partition would take a few writes a second. Where its service is judged, it must not. */
export function unthrottled(limits: Limits): Limits {
  const { unsettledBytes, streamBytes, parkedRequests, stepBytes, waitingKeys } = LIMITS;
  return limits === LIMITS
    ? limits
    : { ...limits, unsettledBytes, streamBytes, parkedRequests, stepBytes, waitingKeys };
}

/** A backlog that overflows at once, soon or never, on a disk that fails now and then. It takes no chance from the world. */
export function retentionOf(
  logKeepBytes: number,
  nonce: string,
): Pick<Config, 'logKeepBytes' | 'backlogFiles' | 'backlogSizeBytes'> {
  const random = prng(checksum(Buffer.from(`backlog ${nonce}`)));
  const backlogSizeBytes = [1, 1 << 14, 1 << 20][below(random, 3)];
  return { logKeepBytes, backlogSizeBytes, backlogFiles: new MemoryBacklog(() => below(random, 100) === 0) };
}
