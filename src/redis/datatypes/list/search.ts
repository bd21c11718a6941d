/** Finds the indices at which an element occurs in a list. */
import type { Visited } from '../../keyspace/pages/items.ts';

export interface Search {
  /** The match to start with: 1 is the first, 2 the second. A negative rank searches from right to left. */
  readonly rank: number;
  /** The maximum number of matches, or 0 for no limit. */
  readonly count: number;
  /** The maximum number of elements to compare, or 0 for no limit. */
  readonly lengthMax?: number;
}

/**
 * The indices of the matches, in the order in which they are found. Elements are compared in place, without copying.
 */
export function placesOf(
  element: Buffer,
  list: Visited,
  { rank, count, lengthMax = 0 }: Search,
): readonly number[] {
  const { size } = list;
  const isReversed = rank < 0;
  const length = lengthMax === 0 ? size : Math.min(lengthMax, size);
  const wanted = count === 0 ? Infinity : count;
  let skipped = Math.abs(rank) - 1;
  const found: number[] = [];
  const span = isReversed ? { from: size - length, to: size, isReversed } : { from: 0, to: length };
  list.visit(span, (page, from, to, before) => {
    const [first, end, step] = isReversed ? [to - 1, from - 1, -1] : [from, to, 1];
    let place = page.placeOf(element, first, end);
    for (; place >= 0 && found.length < wanted; place = page.placeOf(element, place + step, end)) {
      if (skipped > 0) skipped -= 1;
      else found.push(before + place);
    }
    return found.length < wanted;
  });
  return found;
}
