/** Keeps a tree (`tree.ts`) balanced: splits pages that overflow, and merges those that have become sparse. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { OpenPages } from './open-pages.ts';
import {
  type Branch,
  countAt,
  countIn,
  HALF_MIN,
  idAt,
  insertBranch,
  isOverfull,
  isSparse,
  type Page,
  setCount,
  setLow,
} from './page.ts';
import type { Step } from './path.ts';

/**
 * Splits a page if an insertion at `place` has made it overfull. After an insertion at either end, more are likely
 * there, so the split is at that end and leaves the other page full.
 */
export function split(pages: OpenPages, isSorted: boolean, { page, place, above }: Step): void {
  const { height, items } = page;
  if (!isOverfull(height, items.size, items.length)) return;
  const least = height === 0 ? 1 : HALF_MIN;
  const middle = place === items.size - 1 ? items.size - least : place < least ? least : items.size >> 1;
  splitAt(pages, isSorted, { page, place: middle, above });
}

/** Moves the items from `place` on to a new page. The old page must already be marked as changed. */
export function splitAt(pages: OpenPages, isSorted: boolean, { page, place: middle, above }: Step): void {
  const { height, items } = page;
  const low = lowAt(isSorted, page, middle);
  const right = pages.add(height);
  right.items.append(items, middle);
  if (height > 0) setLow(right.items, 0, EMPTY);
  items.cut(middle, items.size);
  const branch = { id: right.id, count: countIn(right), low };
  if (above === undefined) return raise(pages, page, branch);
  setCount(above.page.items, above.place, countIn(page));
  insertBranch(above.page.items, above.place + 1, branch);
  pages.change(above.page);
  split(pages, isSorted, { page: above.page, place: above.place + 1, above: above.above });
}

/** The separator key for a new page that begins with the item at `place`. */
function lowAt(isSorted: boolean, { height, items }: Page, place: number): Buffer {
  if (height > 0) return items.textAt(place);
  return isSorted ? lowBetween(items.textAt(place - 1), items.textAt(place)) : EMPTY;
}

/** Adds a level after the root was split: the root's remaining items move to a new child page. */
function raise(pages: OpenPages, root: Page, right: Branch): void {
  const left = pages.add(root.height);
  left.items = root.items;
  const { items } = pages.add(root.height + 1, root.id);
  insertBranch(items, 0, { id: left.id, count: countIn(left), low: EMPTY });
  insertBranch(items, 1, right);
}

/** Removes the subtree's elements from index `from` up to `to`. Pages that are removed entirely are not read. */
export function cutBelow(pages: OpenPages, page: Page, from: number, to: number): void {
  const { height, items } = page;
  pages.change(page);
  if (height === 0) return items.cut(from, to);
  const shorter: number[] = [];
  for (let place = 0, start = 0; start < to;) {
    noteWork();
    const count = countAt(items, place);
    const first = Math.max(0, from - start);
    const last = Math.min(count, to - start);
    start += count;
    if (last - first === count) {
      drop(pages, page, place);
      continue;
    }
    if (first < last) {
      cutBelow(pages, pages.below(page, place), first, last);
      setCount(items, place, count - (last - first));
      shorter.unshift(place);
    }
    place += 1;
  }
  for (const place of shorter) merge(pages, page, Math.min(place, items.size - 1));
}

function drop(pages: OpenPages, { height, items }: Page, place: number): void {
  if (height > 1) pages.abandon(idAt(items, place));
  else pages.delete(idAt(items, place));
  items.cut(place, place + 1);
}

/** Merges a sparse page with its left or right sibling. */
function merge(pages: OpenPages, above: Page, small: number): void {
  const branches = above.items;
  if (branches.size < 2 || !isSparse(pages.below(above, small))) return;
  const place = Math.max(1, small);
  const left = pages.below(above, place - 1);
  const right = pages.below(above, place);
  const { height, items } = left;
  const { size } = items;
  const low = height > 0 ? branches.textAt(place) : EMPTY;
  if (isOverfull(height, size + right.items.size, items.length + right.items.length + low.length)) return;
  items.append(right.items, 0);
  // The right page's first branch had no valid separator, so give it the separator of the right page itself.
  if (height > 0) setLow(items, size, low);
  setCount(branches, place - 1, countIn(left));
  branches.cut(place, place + 1);
  pages.change(left);
  pages.delete(right.id);
}

/** Removes a level: the root takes over the contents of its only child. */
export function lower(pages: OpenPages, root: Page): void {
  if (root.items.size === 0) return void pages.add(0, root.id);
  const only = pages.below(root, 0);
  pages.add(only.height, root.id).items = only.items;
  pages.delete(only.id);
}

/** The shortest separator key that is above `last`, and not above `first`. */
export function lowBetween(last: Buffer, first: Buffer): Buffer {
  let same = 0;
  while (same < last.length && last[same] === first[same]) same += 1;
  return first.subarray(0, same + 1);
}
