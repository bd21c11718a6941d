/** Lists that mostly have one item. An array that grows from nothing makes room for seventeen at once. */

/** Adds the item, and returns the list, which is a new one if it was empty. */
export function lengthened<Item>(list: Item[], item: Item): Item[] {
  if (list.length === 0) return [item];
  list.push(item);
  return list;
}
