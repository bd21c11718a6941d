/** What Linux tells the prefetcher about a file and about this process. */
import type { Paging } from '../prefetcher.ts';
import { PageCache } from './page-cache.ts';

export const pagingOf = (fd: number): Paging => ({
  now: () => performance.now(),
  random: () => Math.random(),
  openCache: () => PageCache.of(fd),
  diskReads() {
    const { majorPageFault, fsRead } = process.resourceUsage();
    return majorPageFault + fsRead;
  },
});
