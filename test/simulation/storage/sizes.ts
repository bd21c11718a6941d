/** The thresholds of one start of a simulated store. The seed draws them, so that small runs reach what only large stores do in a server. */
import { storageLimits, type StorageLimits } from '../../../src/storage/limits.ts';
import type { Nesting } from '../../../src/storage/lmdb/nested-writes.ts';
import type { World } from '../world.ts';

export interface StoreSizes {
  readonly limits: StorageLimits;
  readonly nesting: Nesting;
  /** Whether `malloc` may fail, as under a limit on the address space. */
  readonly mayRefuseMemory: boolean;
  /** How long a page stays in the page cache. */
  readonly residentMs: number;
  /** How long the thread of a deferred check takes. */
  readonly checkMs: number;
}

export function drawSizes(world: World): StoreSizes {
  const usual = storageLimits();
  // The disk's sectors may be larger, and then it refuses direct writes.
  const blockBytes = world.pick([128, 512, 512]);
  const unflushedBytes = world.pick([1_000, 20_000]);
  return {
    limits: {
      segmentBytes: world.pick([1 << 10, 1 << 13, 1 << 16]),
      mergedBytes: world.pick([0, 2_000, usual.mergedBytes]),
      unflushedBytes,
      unflushedBytesMax: 4 * unflushedBytes,
      fastFlushesMin: 3,
      direct: {
        blockBytes,
        growthBytes: blockBytes * world.pick([1, 4]),
        stagedBytesMax: blockBytes * world.pick([2, 4, 32]),
      },
      transactionChanges: world.pick([64, usual.transactionChanges]),
      transactionBytes: world.pick([16_000, usual.transactionBytes]),
      indexBytesMax: world.pick([0, usual.indexBytesMax, usual.indexBytesMax]),
      indexedKeys: world.pick([4, usual.indexedKeys]),
      checkedBytesMax: world.pick([0, 4_000, usual.checkedBytesMax]),
      checkBacklogBytesMax: world.pick([500, usual.checkBacklogBytesMax, usual.checkBacklogBytesMax]),
      imageSlice: world.pick([{ keys: 2, bytes: 200 }, usual.imageSlice]),
      imageBacklogBytesMax: world.pick([100, usual.imageBacklogBytesMax]),
    },
    nesting: { changes: world.pick([1, 3, 8]), children: world.pick([1, 14]) },
    mayRefuseMemory: world.chance(30),
    residentMs: world.pick([Infinity, Infinity, 2_000]),
    checkMs: world.pick([5, 100, 2_000]),
  };
}
