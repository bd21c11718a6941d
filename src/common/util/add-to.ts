/** Appends to one of several lists, kept by key. Copying the list for each value would take quadratic time. */
export function addTo<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

/** Appends all values. `push(...values)` would overflow the stack with a few hundred thousand. */
export function addAll<V>(list: V[], values: Iterable<V>): void {
  for (const value of values) list.push(value);
}

/** Like `Array.flat`, but ten times as fast. */
export function flat<Item>(lists: readonly (readonly Item[])[]): Item[] {
  const items: Item[] = [];
  for (const list of lists) addAll(items, list);
  return items;
}
