/** For look-ups that cannot wait for another turn. In a cold store their pages are read from the disk together, not one after the other. */
import { noteProgress } from '../../common/progress.ts';
import type { Prefetch } from '../table-store.ts';

/** About what a disk takes at once. */
export const READS_AT_ONCE = 64;

export interface ColdTree {
  prefetch(key: Buffer): Prefetch | undefined;
  /** It waits for the disk. */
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
    // The others arrive meanwhile.
    tree.get(next.key);
    open = open.filter(({ prefetch }) => !prefetch.isDone());
  }
}
