/** Deletes a large range in steps, so that no transaction is large. */

/** `firstKeys` returns some of the keys that are left. Ask for the next step only when those of the one before have been removed. */
export function* keysInSteps(firstKeys: () => readonly Buffer[]): IterableIterator<readonly Buffer[]> {
  for (let keys = firstKeys(); keys.length > 0; keys = firstKeys()) yield keys;
}

export function firstOf(keys: Iterable<Buffer>, count: number): readonly Buffer[] {
  const first: Buffer[] = [];
  for (const key of keys) if (first.push(key) === count) break;
  return first;
}
