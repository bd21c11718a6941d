/**
 * Implements the prefetcher's `Paging` on Linux: access to a file's page cache, and this process's count of disk reads.
 */
import { readSync, statfsSync } from 'node:fs';

import { now } from '../../../common/io/clock.ts';
import { mapBytesMax } from '../../../common/io/resources.ts';
import type { Extent } from '../../lmdb/tree-reader.ts';
import { CheckedPageCache } from '../checked-page-cache.ts';
import type { CachedFile, Paging } from '../prefetcher.ts';
import { PageCache } from './page-cache.ts';

/** `ZFS_SUPER_MAGIC`. ZFS does not fill the page cache when asked to. */
const ZFS = 0x2f_c1_2f_c1;

export const pagingOf = (fd: number): Paging => ({
  now,
  random: () => Math.random(),
  openCache: () => cacheOf(fd),
  diskReads() {
    const { majorPageFault, fsRead } = process.resourceUsage();
    return majorPageFault + fsRead;
  },
});

/** Prefetching is disabled on ZFS, and where a limited address space has no room for a second map of the file. */
function cacheOf(fd: number): CachedFile | undefined {
  if (isOnZfs(fd) || mapBytesMax() !== undefined) return NEVER_AWAITED;
  const cache = PageCache.of(fd);
  const read = ({ position, length }: Extent): void => {
    try {
      readSync(fd, Buffer.allocUnsafe(length), 0, length, position);
    } catch {
      // This read only measures latency. The command that needs the page will hit the same error, and report it.
    }
  };
  return cache && new CheckedPageCache(cache, { now, read });
}

const NEVER_AWAITED: CachedFile = { isAwaited: () => false, close: () => undefined };

function isOnZfs(fd: number): boolean {
  try {
    return statfsSync(`/proc/self/fd/${fd}`).type === ZFS;
  } catch {
    // Without /proc the file system is unknown. On ZFS, `CheckedPageCache` then notices that prefetching has no effect.
    return false;
  }
}
