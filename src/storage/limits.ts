/** The thresholds of the storage engine. The simulation lowers them, so that small stores reach them, too. */
import { scaledToMemory } from '../common/memory-limit.ts';

export interface StorageLimits {
  /** The usual size of a segment of the WAL. */
  readonly segmentBytes: number;
  /**
   * A start copies up to this much of the WAL into its new segment. Otherwise each start would leave a segment behind.
   */
  readonly mergedBytes: number;
  /** With the durability 'os', the WAL is flushed after this many bytes. */
  readonly unflushedBytes: number;
  /** If more than this is not on disk, new commits wait, because the disk is slower than the writers. */
  readonly unflushedBytesMax: number;
  /** After a start, this many flushes must have been fast before one may block the main thread. */
  readonly fastFlushesMin: number;
  readonly direct: DirectLimits;
  /** A transaction takes no more commits when it has this many changes, which take about a millisecond to prepare. */
  readonly transactionChanges: number;
  /**
   * A transaction takes no more commits when it has this many bytes, since its pages stay in memory until it is
   * written.
   */
  readonly transactionBytes: number;
  /** The largest size of the key index. */
  readonly indexBytesMax: number;
  /** One event-loop turn checks or updates this many keys in the index, which takes about a millisecond. */
  readonly indexedKeys: number;
  /** A start reads tables up to this size, in a few seconds. Larger ones get a deferred check. */
  readonly checkedBytesMax: number;
  /** The deferred check is given up when the keys that were written meanwhile take more bytes than this. */
  readonly checkBacklogBytesMax: number;
  /** One turn copies this many before-images for a long snapshot. */
  readonly imageSlice: { readonly keys: number; readonly bytes: number };
  /**
   * When the keys that wait for their before-images exceed this, a snapshot stays at its version, and LMDB's file grows
   * instead.
   */
  readonly imageBacklogBytesMax: number;
}

export interface DirectLimits {
  /** The alignment of memory, positions and lengths. A disk with larger blocks answers `EINVAL`. */
  readonly blockBytes: number;
  /** A file grows by this much at once, since a flush that makes it longer waits for the file system's journal, too. */
  readonly growthBytes: number;
  /** Longer appends go through the page cache. */
  readonly stagedBytesMax: number;
}

/** The limits of a server. */
export const storageLimits = (): StorageLimits => ({
  segmentBytes: 16 << 20,
  mergedBytes: 4 << 20,
  unflushedBytes: 8 << 20,
  unflushedBytesMax: 32 << 20,
  fastFlushesMin: 100,
  direct: { blockBytes: 4_096, growthBytes: 256 << 10, stagedBytesMax: 1 << 20 },
  transactionChanges: 2_048,
  transactionBytes: 8 << 20,
  // Enough for twelve million keys.
  indexBytesMax: scaledToMemory(256 << 20),
  indexedKeys: 8_192,
  checkedBytesMax: 256 << 20,
  checkBacklogBytesMax: scaledToMemory(128 << 20),
  imageSlice: { keys: 1_024, bytes: 4 << 20 },
  imageBacklogBytesMax: 64 << 20,
});
