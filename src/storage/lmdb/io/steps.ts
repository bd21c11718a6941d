/** How much of the tree is changed in one transaction. */
import type { LmdbTree } from './lmdb-environment.ts';

/** Preparing so many changes takes about a millisecond. */
export const STEP_ENTRIES = 2_048;

/** The pages of a transaction are in memory until it has been written. */
export const STEP_BYTES = 8 * 1_048_576;

/** The keys in a range, in steps. Ask for the next step only when the keys of the one before have been removed. */
export function* keysInSteps(
  tree: Pick<LmdbTree, 'keys'>,
  from: Buffer,
  to: Buffer,
): IterableIterator<readonly Buffer[]> {
  for (;;) {
    const keys = tree.keys(from, to, STEP_ENTRIES);
    if (keys.length === 0) return;
    yield keys;
  }
}

export function firstOf(keys: Iterable<Buffer>, count: number): readonly Buffer[] {
  const first: Buffer[] = [];
  for (const key of keys) if (first.push(key) === count) break;
  return first;
}
