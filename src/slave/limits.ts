/**
 * A slave's batch and queue limits. The simulation lowers them, since its short values and few clients would never
 * reach them.
 */
import { RECORD_BYTES_MAX } from '../common/limits.ts';

export interface Limits {
  /** The size at which no more commands are added to a log entry, since the entry must fit in a frame. */
  readonly entryBytes: number;
  /**
   * The logged bytes at which a step of the state machine stops evaluating writes. This bounds the size of a commit.
   */
  readonly stepBytes: number;
  /** The size at which no more log entries are merged into one message to a peer. */
  readonly messageBytes: number;
  /**
   * The most bytes of log entries in one message that brings a lagging replica up to date (the kinds `catch-up` and
   * `fetched`). The rest follows in further messages.
   */
  readonly catchUpBytes: number;
  /** The maximum log bytes in flight to a learner, or to a `raft` replica. A single entry may be larger. */
  readonly streamBytes: number;
  /** The maximum log bytes that replicas have not acknowledged yet. Beyond that, clients wait. */
  readonly unsettledBytes: number;
  /**
   * When a learner (a replica being built) is at most this many entries behind, new writes are held back briefly, so
   * that it can catch up completely.
   */
  readonly nearlyCaughtUpEntries: number;
  /**
   * While this many keys await the next checkpoint of a large store, commits stall, and a learner pauses its catch-up
   * from the replication backlog.
   */
  readonly waitingKeys: number;
  /** The most requests that wait for one partition. More are refused. */
  readonly parkedRequests: number;
  /** The number of keys that one step packs into checkpoints, which is a few milliseconds of work. */
  readonly checkpointKeys: number;
  /** A checkpoint up to this size into a small store is merged in the main thread. */
  readonly inPlace: { readonly keys: number; readonly bytes: number };
  /**
   * The largest store that counts as small. In a larger store each key dirties its own page, held in memory until the
   * commit.
   */
  readonly smallStoreBytes: number;
  /** How much of an obsolete table one transaction deletes. A checkpoint waits for at most one such transaction. */
  readonly clearingSlice: { readonly keys: number; readonly bytes: number };
  /**
   * How much the scrub (the background integrity check) reads at a time, in small records or in KiB: a millisecond or
   * two of work.
   */
  readonly scrubRecords: number;
  /**
   * A slave with a damaged store makes no checkpoints. It stops accepting log entries once this many bytes have piled
   * up in memtables and in the log.
   */
  readonly damagedBytes: number;
  /** The maximum size of a collection stored in a single record. A larger collection is split into pages. */
  readonly recordBytes: number;
  /**
   * A reply above `wholeElements` or `bytes` is sent in parts, limited by `elements` and `bytes`
   * (`serving/reads/long-replies.ts`).
   */
  readonly answer: { readonly wholeElements: number; readonly elements: number; readonly bytes: number };
  readonly search: {
    /** Searches run in time slices, each of at most this many steps. */
    readonly sliceSteps: number;
    /** An index with less garbage is not compacted. */
    readonly garbageBytes: number;
    /** How often the cache looks for indexes to save, and for graphs to build. */
    readonly reviewMs: number;
    /** An index with fewer changed documents is not saved again. */
    readonly savedChanges: number;
    /**
     * A field with fewer than `vectorsMin` vectors has no graph. One graph has at most `blockVectors`, since opening it
     * holds up clients, and is rebuilt for no fewer than `addedMin` new ones.
     */
    readonly graph: { readonly vectorsMin: number; readonly blockVectors: number; readonly addedMin: number };
  };
  /** With `raft`, members campaign this fraction of a lease time apart, to avoid split votes (R7). */
  readonly staggerShare: number;
}

export const LIMITS: Limits = {
  entryBytes: 8 << 20,
  stepBytes: 64 << 20,
  messageBytes: 8 << 20,
  catchUpBytes: 4 << 20,
  streamBytes: 4 << 20,
  unsettledBytes: 16 << 20,
  nearlyCaughtUpEntries: 64,
  waitingKeys: 24_576,
  parkedRequests: 10_000,
  checkpointKeys: 2_048,
  inPlace: { keys: 2_048, bytes: 4 << 20 },
  smallStoreBytes: 64 << 20,
  clearingSlice: { keys: 8_192, bytes: 16 << 20 },
  scrubRecords: 1_024,
  damagedBytes: 128 << 20,
  recordBytes: RECORD_BYTES_MAX,
  answer: { wholeElements: 4_096, elements: 512, bytes: 1 << 20 },
  search: {
    sliceSteps: 10_000,
    garbageBytes: 256 << 10,
    reviewMs: 1_000,
    savedChanges: 1_000,
    graph: { vectorsMin: 10_000, blockVectors: 131_072, addedMin: 256 },
  },
  staggerShare: 1 / 8,
};
