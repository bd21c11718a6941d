/** The path from the root of a tree (`tree.ts`) down to an element. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { countWhile, type PackedElements } from '../packed.ts';
import type { OpenPages } from './open-pages.ts';
import { countAt, countBefore, type Page } from './page.ts';

/** One step of a path: a page, the index within it, and the parent's step. */
export interface Step {
  readonly page: Page;
  readonly place: number;
  readonly above: Step | undefined;
}

/** The path to the element with this key, or to the position where it would be inserted. */
export function pathToKey(pages: OpenPages, root: Page, key: Buffer): Step {
  noteWork();
  let above: Step | undefined;
  let page = root;
  while (page.height > 0) {
    above = { page, place: branchFor(page.items, key), above };
    page = pages.below(page, above.place);
  }
  return { page, place: countBelow(page.items, key), above };
}

/**
 * The path to the element at `index`. With `isRoom`, the path to that insertion point, which may also be after the last
 * element.
 */
export function pathToPlace(pages: OpenPages, root: Page, index: number, isRoom: boolean): Step {
  noteWork();
  let above: Step | undefined;
  let page = root;
  let left = index;
  while (page.height > 0) {
    let place = 0;
    for (const last = page.items.size - 1; place < last; place += 1) {
      const count = countAt(page.items, place);
      if (left < count || (isRoom && left === count)) break;
      left -= count;
    }
    above = { page, place, above };
    page = pages.below(page, place);
  }
  return { page, place: left, above };
}

/** The path to the position after the last element. */
export function pathToEnd(pages: OpenPages, root: Page): Step {
  noteWork();
  let above: Step | undefined;
  let page = root;
  while (page.height > 0) {
    above = { page, place: page.items.size - 1, above };
    page = pages.below(page, above.place);
  }
  return { page, place: page.items.size, above };
}

export const isAt = ({ page: { items }, place }: Step, key: Buffer): boolean =>
  place < items.size && items.isAt(place, key);

/** The number of elements in the tree before the position to which a path leads. */
export function placeAt({ place, above }: Step): number {
  let before = place;
  for (let step = above; step !== undefined; step = step.above)
    before += countBefore(step.page.items, step.place);
  return before;
}

/** The last branch whose separator key (`low`) is not above `key`. */
const branchFor = (branches: PackedElements, key: Buffer): number =>
  countWhile(branches.size - 1, (place) => branches.compareAt(place + 1, key) <= 0);

export const countBelow = (elements: PackedElements, key: Buffer): number =>
  countWhile(elements.size, (place) => elements.compareAt(place, key) < 0);
