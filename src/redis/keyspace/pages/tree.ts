/**
 * The elements of a large collection, in order, on pages of about a kilobyte: a B+ tree.
 *
 *                          ┌─► elements, elements …
 *     root ─► pages below ─┼─► elements …
 *                          └─► elements …
 *
 * Each page knows how many elements are below it. So an element is found by its place, and in a sorted tree also by its first
 * text, on few pages; and a change writes only these. The root keeps its id as long as the collection lives.
 *
 * Changed pages are written by `save`. Each is a record like any other: so they are logged, copied and recovered like these, and
 * nothing else has to know of them. With a record for each element, all of that would need ranges and rules of its own.
 *
 * Invariants
 *   1. No page is empty, except the root.
 *   2. All pages with elements are equally far from the root.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { noteProgress } from '../../../common/progress.ts';
import { bytesOfElement, countWhile, type Element, type Packed } from '../packed.ts';
import { OpenPages, type Pages } from './open-pages.ts';
import {
  type Branch,
  countAt,
  countBefore,
  countIn,
  HALF_MIN,
  idAt,
  insertBranch,
  isOverfull,
  isSparse,
  type Page,
  PAGE_BYTES_MIN,
  type PageId,
  setCount,
  setId,
  setLow,
} from './page.ts';

/** What a tree consists of. */
export interface Form {
  /** How many texts an element has. */
  readonly width: number;
  /** By the first text of each element, of which there are no two equal ones. */
  readonly isSorted: boolean;
}

/** Gets the elements of a page between two of its places. `before`: how many the pages before it have. Returns whether to go on. */
export type Visit = (elements: Packed, from: number, to: number, before: number) => boolean;

/** Places, the second not included, and the direction in which they are visited. */
export interface Span {
  readonly from: number;
  readonly to: number;
  readonly isReversed?: boolean;
}

/** A page on the way to an element, and the place in it. */
interface Step {
  readonly page: Page;
  readonly place: number;
  readonly above: Step | undefined;
}

/** Only branches that are longer on average have made a tree so tall that its height overflowed. */
const LONG_BRANCH_BYTES = 128;

export class Tree {
  readonly root: PageId;
  readonly #pages: OpenPages;
  readonly #form: Form;
  #size: number;

  constructor(pages: Pages, form: Form, root: PageId, size: number) {
    this.root = root;
    this.#pages = new OpenPages(pages, form.width);
    this.#form = form;
    this.#size = size;
  }

  /** One that has these elements, in their order, on full pages. */
  static plant(pages: Pages, form: Form, elements: Iterable<Element> = []): Tree {
    const tree = new Tree(pages, form, pages.fresh(), 0);
    tree.#pages.add(0, tree.root);
    tree.append(elements);
    return tree;
  }

  get size(): number {
    return this.#size;
  }

  /** @throws Refusal if its height has overflowed. Any way down shows that. */
  checkHeight(): void {
    const { items } = this.#root;
    if (items.length > LONG_BRANCH_BYTES * items.size) this.#byPlace(0, false);
  }

  at(index: number): Element | undefined {
    if (index >= this.#size) return undefined;
    const { page, place } = this.#byPlace(index, false);
    return page.items.elementAt(place);
  }

  /** Both ends must be places; the second is not included. */
  slice(from: number, to: number): readonly Element[] {
    const found: Element[] = [];
    this.visit({ from, to }, (elements, first, last) => {
      for (let place = first; place < last; place += 1) found.push(elements.elementAt(place));
      return true;
    });
    return found;
  }

  /** Page by page. The tree must not change meanwhile. */
  visit(span: Span, visit: Visit): void {
    if (span.from < span.to) this.#visit(this.#root, 0, span, visit);
  }

  /** How many elements are before this key. In a sorted tree. */
  placeOf(key: Buffer): number {
    return placeAt(this.#byKey(key));
  }

  /** In a sorted tree. */
  has(key: Buffer): boolean {
    return isAt(this.#byKey(key), key);
  }

  /** The second text of the element with this key. In a sorted tree. */
  get(key: Buffer): Buffer | undefined {
    const step = this.#byKey(key);
    return isAt(step, key) ? step.page.items.valueAt(step.place) : undefined;
  }

  /** Puts an element in its place, and replaces the one with its key. In a sorted tree. */
  put(element: Element): void {
    const key = element[0] ?? EMPTY;
    const step = this.#byKey(key);
    this.#put(step, element, isAt(step, key));
  }

  /** The same for one of two texts. Returns the second text that it had. If that is the same, nothing changes. */
  swap(key: Buffer, value: Buffer): Buffer | undefined {
    const step = this.#byKey(key);
    const known = isAt(step, key) ? step.page.items.valueAt(step.place) : undefined;
    if (known?.equals(value) !== true) this.#put(step, [key, value], known !== undefined);
    return known;
  }

  /** As `put`, unless there is one with its key. Returns whether it is new. */
  add(element: Element): boolean {
    const key = element[0] ?? EMPTY;
    const step = this.#byKey(key);
    if (isAt(step, key)) return false;
    this.#put(step, element, false);
    return true;
  }

  /** Returns whether there was an element with this key. In a sorted tree. */
  delete(key: Buffer): boolean {
    const step = this.#byKey(key);
    if (!isAt(step, key)) return false;
    const { page, place } = step;
    const { items } = page;
    // Mostly so much stays that no page goes or is united.
    if (items.length - (items.startOf(place + 1) - items.startOf(place)) > PAGE_BYTES_MIN) {
      items.cut(place, place + 1);
      this.#count(step, -1);
    } else this.cut(placeAt(step), placeAt(step) + 1);
    return true;
  }

  /** Before the one that is there now. In a tree that is not sorted. */
  insert(index: number, element: Element): void {
    this.#put(this.#byPlace(index, true), element, false);
  }

  /** In a tree that is not sorted. */
  replace(index: number, element: Element): void {
    this.#put(this.#byPlace(index, false), element, true);
  }

  /** Adds these at its end. In a sorted tree that must be their place. */
  append(elements: Iterable<Element>): void {
    let end: Step | undefined;
    let added = 0;
    // The pages above learn of a page's new elements when it is full.
    const count = (): void => {
      if (end !== undefined) this.#count(end, added);
      [end, added] = [undefined, 0];
    };
    for (const element of elements) {
      const { items } = (end ??= this.#byPlace(this.#size, true)).page;
      if (isOverfull(0, items.size + 1, items.length + bytesOfElement(element))) {
        count();
        this.insert(this.#size, element);
      } else {
        items.put(items.size, items.size, element);
        added += 1;
      }
    }
    count();
  }

  /** Removes the elements between these places. */
  cut(from: number, to: number): void {
    if (from >= to) return;
    this.#cut(this.#root, from, to);
    this.#size -= to - from;
    while (this.#root.height > 0 && this.#root.items.size < 2) this.#lower(this.#root);
  }

  /** Writes its pages once more, with other ids, and returns that of the root. */
  copyTo(pages: Pick<Pages, 'fresh' | 'write'>): PageId {
    const copy = (page: Page): PageId => {
      noteProgress();
      const items = page.items.copy();
      for (let place = 0; page.height > 0 && place < items.size; place += 1)
        setId(items, place, copy(this.#pages.passed(page, place)));
      const id = pages.fresh();
      pages.write(id, items.encoded());
      return id;
    };
    return copy(this.#root);
  }

  /** Writes what has changed. */
  save(): void {
    this.#pages.save();
  }

  get #root(): Page {
    return this.#pages.root(this.root, this.#size);
  }

  /** To the element with this key, or to the one before which there is room for it. */
  #byKey(key: Buffer): Step {
    noteProgress();
    let above: Step | undefined;
    let page = this.#root;
    while (page.height > 0) {
      above = { page, place: branchFor(page.items, key), above };
      page = this.#pages.below(page, above.place);
    }
    return { page, place: countBelow(page.items, key), above };
  }

  /** To the element at this place; `isRoom`: to the room before it, so also behind the last one. */
  #byPlace(index: number, isRoom: boolean): Step {
    noteProgress();
    let above: Step | undefined;
    let page = this.#root;
    let left = index;
    while (page.height > 0) {
      let place = 0;
      for (const last = page.items.size - 1; place < last; place += 1) {
        const count = countAt(page.items, place);
        if (left < count || (isRoom && left === count)) break;
        left -= count;
      }
      above = { page, place, above };
      page = this.#pages.below(page, place);
    }
    return { page, place: left, above };
  }

  #visit(page: Page, before: number, span: Span, visit: Visit): boolean {
    noteProgress();
    const { items, height } = page;
    const { from, to } = span;
    const isReversed = span.isReversed === true;
    if (height === 0)
      return visit(items, Math.max(0, from - before), Math.min(items.size, to - before), before);
    let start = isReversed ? before + countIn(page) : before;
    for (let done = 0; done < items.size && (isReversed ? start > from : start < to); done += 1) {
      const place = isReversed ? items.size - 1 - done : done;
      const count = countAt(items, place);
      const first = isReversed ? start - count : start;
      start = isReversed ? first : first + count;
      if (first >= to || first + count <= from) continue;
      if (!this.#visit(this.#visited(page, place, span), first, span, visit)) return false;
    }
    return true;
  }

  /** Whoever asks for one element is likely to ask for more. */
  #visited(above: Page, place: number, { from, to }: Span): Page {
    return to - from === 1 ? this.#pages.below(above, place) : this.#pages.passed(above, place);
  }

  #put(step: Step, element: Element, isReplaced: boolean): void {
    const { page, place } = step;
    page.items.put(place, isReplaced ? place + 1 : place, element);
    this.#count(step, isReplaced ? 0 : 1);
    this.#divide(step);
  }

  /** The page at the end of this way has changed, and has so many elements more, or fewer. */
  #count({ page, above }: Step, added: number): void {
    this.#pages.change(page);
    this.#size += added;
    for (let step = above; step !== undefined && added !== 0; step = step.above) {
      const { items } = step.page;
      setCount(items, step.place, countAt(items, step.place) + added);
      this.#pages.change(step.page);
    }
  }

  /** Divides a page that has grown too much at this place. At an end it will go on there, so the others keep a full page. */
  #divide({ page, place, above }: Step): void {
    const { height, items } = page;
    if (!isOverfull(height, items.size, items.length)) return;
    const least = height === 0 ? 1 : HALF_MIN;
    const middle = place === items.size - 1 ? items.size - least : place < least ? least : items.size >> 1;
    const low = this.#lowAt(page, middle);
    const right = this.#pages.add(height);
    right.items.append(items, middle);
    if (height > 0) setLow(right.items, 0, EMPTY);
    items.cut(middle, items.size);
    const branch = { id: right.id, count: countIn(right), low };
    if (above === undefined) return this.#raise(page, branch);
    setCount(above.page.items, above.place, countIn(page));
    insertBranch(above.page.items, above.place + 1, branch);
    this.#pages.change(above.page);
    this.#divide({ page: above.page, place: above.place + 1, above: above.above });
  }

  /** Of a page that is to begin with this item. */
  #lowAt({ height, items }: Page, place: number): Buffer {
    if (height > 0) return items.textAt(place);
    return this.#form.isSorted ? lowBetween(items.textAt(place - 1), items.textAt(place)) : EMPTY;
  }

  /** The root was divided: what it has left goes to a new page below it. */
  #raise(root: Page, right: Branch): void {
    const left = this.#pages.add(root.height);
    left.items = root.items;
    const { items } = this.#pages.add(root.height + 1, root.id);
    insertBranch(items, 0, { id: left.id, count: countIn(left), low: EMPTY });
    insertBranch(items, 1, right);
  }

  /** Pages of which nothing stays are not read. */
  #cut(page: Page, from: number, to: number): void {
    const { height, items } = page;
    this.#pages.change(page);
    if (height === 0) return items.cut(from, to);
    const shorter: number[] = [];
    for (let place = 0, start = 0; start < to;) {
      noteProgress();
      const count = countAt(items, place);
      const first = Math.max(0, from - start);
      const last = Math.min(count, to - start);
      start += count;
      if (last - first === count) {
        this.#drop(page, place);
        continue;
      }
      if (first < last) {
        this.#cut(this.#pages.below(page, place), first, last);
        setCount(items, place, count - (last - first));
        shorter.unshift(place);
      }
      place += 1;
    }
    for (const place of shorter) this.#unite(page, Math.min(place, items.size - 1));
  }

  #drop({ height, items }: Page, place: number): void {
    if (height > 1) this.#pages.abandon(idAt(items, place));
    else this.#pages.delete(idAt(items, place));
    items.cut(place, place + 1);
  }

  /** Unites a page that has become small with the one before or behind it. */
  #unite(above: Page, small: number): void {
    const branches = above.items;
    if (branches.size < 2 || !isSparse(this.#pages.below(above, small))) return;
    const place = Math.max(1, small);
    const [left, right] = [this.#pages.below(above, place - 1), this.#pages.below(above, place)];
    const { height, items } = left;
    const { size } = items;
    const low = height > 0 ? branches.textAt(place) : EMPTY;
    if (isOverfull(height, size + right.items.size, items.length + right.items.length + low.length)) return;
    items.append(right.items, 0);
    // The low of a first branch says nothing. No key below it is lower than that of its page.
    if (height > 0) setLow(items, size, low);
    setCount(branches, place - 1, countIn(left));
    branches.cut(place, place + 1);
    this.#pages.change(left);
    this.#pages.delete(right.id);
  }

  /** The root takes the place of the only page below it. */
  #lower(root: Page): void {
    if (root.items.size === 0) return void this.#pages.add(0, root.id);
    const only = this.#pages.below(root, 0);
    this.#pages.add(only.height, root.id).items = only.items;
    this.#pages.delete(only.id);
  }
}

const isAt = ({ page: { items }, place }: Step, key: Buffer): boolean =>
  place < items.size && items.isAt(place, key);

/** How many elements are before the end of this way. */
function placeAt({ place, above }: Step): number {
  let before = place;
  for (let step = above; step !== undefined; step = step.above)
    before += countBefore(step.page.items, step.place);
  return before;
}

/** The last one whose low is not above the key. */
const branchFor = (branches: Packed, key: Buffer): number =>
  countWhile(branches.size - 1, (place) => branches.compareAt(place + 1, key) <= 0);

const countBelow = (elements: Packed, key: Buffer): number =>
  countWhile(elements.size, (place) => elements.compareAt(place, key) < 0);

/** The shortest text that is above the first one, and not above the second. */
function lowBetween(last: Buffer, first: Buffer): Buffer {
  let same = 0;
  while (same < last.length && last[same] === first[same]) same += 1;
  return first.subarray(0, same + 1);
}
