/** Saves memory for lists that usually hold one item. In V8, a push onto an empty array allocates 17 slots. */

/** Appends the item, and returns the list. If `list` is empty, the result is a new array instead. */
export function lengthened<Item>(list: Item[], item: Item): Item[] {
  if (list.length === 0) return [item];
  list.push(item);
  return list;
}
