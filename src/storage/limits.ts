/** The thresholds of the storage engine. The simulation lowers them, so that small stores reach them, too. */
import { scaledToDisk } from '../common/disk-space.ts';
import { scaledToMemory } from '../common/memory/limits.ts';

export interface StorageLimits {
  /** The usual size of a segment of the WAL. */
  readonly segmentBytes: number;
  /**
   * At startup, up to this many bytes of the WAL are copied into the new segment. Otherwise each restart would leave a
   * small segment behind.
   */
  readonly mergedBytes: number;
  /** With the durability 'os', the WAL is flushed after this many bytes. */
  readonly unflushedBytes: number;
  /** If more than this is not on disk, new commits wait, because the disk is slower than the writers. */
  readonly unflushedBytesMax: number;
  /** After a start, this many flushes must have been fast before one may block the main thread. */
  readonly fastFlushesMin: number;
  readonly direct: DirectLimits;
  /** An LMDB transaction stops batching commits at this many changes, which take about a millisecond to prepare. */
  readonly transactionChanges: number;
  /**
   * An LMDB transaction stops batching commits at this many bytes, since its dirty pages stay in memory until it is
   * written.
   */
  readonly transactionBytes: number;
  /** The largest size of the key index. */
  readonly indexBytesMax: number;
  /** One event-loop turn checks or updates this many keys in the index, which takes about a millisecond. */
  readonly indexedKeys: number;
  /**
   * Tables up to this size are checked at startup, which takes a few seconds. Larger tables are checked in the
   * background.
   */
  readonly checkedBytesMax: number;
  /** The background check is abandoned when the keys written during it exceed this many bytes. */
  readonly checkBacklogBytesMax: number;
  /** How many before-images (old values kept for a long-lived snapshot) are copied per event-loop turn. */
  readonly imageSlice: { readonly keys: number; readonly bytes: number };
  /**
   * The maximum bytes of keys whose before-images are still to be copied. Beyond it, the snapshot keeps its LMDB
   * version pinned, and the file grows instead.
   */
  readonly imageBacklogBytesMax: number;
}

export interface DirectLimits {
  /** The alignment of memory, positions and lengths. A disk with larger blocks answers `EINVAL`. */
  readonly blockBytes: number;
  /**
   * The step by which a file is extended. A flush that extends a file is slower, since it also waits for the file
   * system's journal.
   */
  readonly growthBytes: number;
  /** The largest append that uses direct I/O. Longer appends go through the page cache. */
  readonly stagedBytesMax: number;
}

/** The limits used in production. */
export const storageLimits = (): StorageLimits => ({
  segmentBytes: scaledToDisk(16 << 20),
  mergedBytes: scaledToDisk(4 << 20),
  unflushedBytes: 8 << 20,
  unflushedBytesMax: 32 << 20,
  fastFlushesMin: 100,
  direct: { blockBytes: 4_096, growthBytes: 256 << 10, stagedBytesMax: 1 << 20 },
  transactionChanges: scaledToDisk(2_048),
  transactionBytes: scaledToDisk(8 << 20),
  // Enough for twelve million keys.
  indexBytesMax: scaledToMemory(256 << 20),
  indexedKeys: 8_192,
  checkedBytesMax: 256 << 20,
  checkBacklogBytesMax: scaledToMemory(128 << 20),
  imageSlice: { keys: 1_024, bytes: 4 << 20 },
  imageBacklogBytesMax: 64 << 20,
});
