/** Deletes a large range in steps, so that no transaction is large. */

/**
 * Yields batches of keys to delete. `firstKeys` returns the first few remaining keys, so the caller must delete each
 * batch before requesting the next.
 */
export function* keysInSteps(firstKeys: () => readonly Buffer[]): IterableIterator<readonly Buffer[]> {
  for (let keys = firstKeys(); keys.length > 0; keys = firstKeys()) yield keys;
}

export function firstOf(keys: Iterable<Buffer>, count: number): readonly Buffer[] {
  const first: Buffer[] = [];
  for (const key of keys) if (first.push(key) === count) break;
  return first;
}
