/**
 * Loads the pages of several keys from disk in parallel, but synchronously, for lookups that cannot yield to the event
 * loop.
 */
import { noteProgress } from '../../common/progress.ts';
import type { Prefetch } from '../table-store.ts';

/** Roughly the number of reads that a disk handles at once. */
export const READS_AT_ONCE = 64;

export interface ColdTree {
  prefetch(key: Buffer): Prefetch | undefined;
  /** Reads a key, and waits for the disk. */
  get(key: Buffer): unknown;
}

/** Returns when the records of these keys are in memory. */
export function readTogether(tree: ColdTree, keys: readonly Buffer[]): void {
  let open = keys.flatMap((key) => {
    const prefetch = tree.prefetch(key);
    return prefetch === undefined ? [] : [{ key, prefetch }];
  });
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    noteProgress();
    // While this read blocks, the pages of the other keys arrive.
    tree.get(next.key);
    open = open.filter(({ prefetch }) => !prefetch.isDone());
  }
}
