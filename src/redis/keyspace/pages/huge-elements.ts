/**
 * Isolates huge elements in a B+ tree. Each gets a leaf to itself, never the root, so it is not rewritten when its
 * neighbours change. In a sorted tree its separator keys enclose it tightly, so lookups of other keys do not read its
 * page either.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { PART_BYTES_MAX } from '../../../common/limits.ts';
import type { Element } from '../packed.ts';
import type { OpenPages } from './open-pages.ts';
import { countAt, countIn, insertBranch, type Page, setCount, setId } from './page.ts';
import type { Step } from './path.ts';
import { lowBetween, split } from './rebalancing.ts';

/**
 * The maximum length of a separator key next to a huge element. Separators are stored in inner pages, which are
 * rewritten at every change below them, so long ones would slow down writes.
 */
const CLOSE_BYTES_MAX = 256;

export const isHuge = (bytes: number): boolean => bytes > PART_BYTES_MAX;

/** Moves the root's elements to a new leaf, which becomes the root's only child. */
export function sink(pages: OpenPages, root: Page): void {
  const only = pages.add(0);
  only.items = root.items;
  insertBranch(pages.add(1, root.id).items, 0, { id: only.id, count: countIn(only), low: EMPTY });
}

/**
 * Puts an element on a new page beside the leaf at the end of a path. The path must point before or after all elements
 * of that leaf, which does not change.
 */
export function putBeside(
  pages: OpenPages,
  isSorted: boolean,
  { page, place, above }: Step & { readonly above: Step },
  element: Element,
): void {
  const own = pages.add(0);
  own.items.put(0, 0, element);
  const [left, right] = place === 0 ? [own, page] : [page, own];
  const branches = above.page.items;
  setId(branches, above.place, left.id);
  setCount(branches, above.place, countIn(left));
  const low = isSorted ? lowFor(left, right) : EMPTY;
  insertBranch(branches, above.place + 1, { id: right.id, count: countIn(right), low });
  pages.change(above.page);
  for (let step = above.above; step !== undefined; step = step.above) {
    setCount(step.page.items, step.place, countAt(step.page.items, step.place) + 1);
    pages.change(step.page);
  }
  split(pages, isSorted, { ...above, place: above.place + 1 });
}

function lowFor({ items: left }: Page, { items: right }: Page): Buffer {
  const last = left.textAt(left.size - 1);
  const first = right.textAt(0);
  const close = isHuge(left.length) ? last : first;
  if (close.length > CLOSE_BYTES_MAX) return lowBetween(last, first);
  return close === first ? first : Buffer.concat([last, Buffer.of(0)]);
}
