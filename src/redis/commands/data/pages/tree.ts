/**
 * The elements of a large collection, in order, on pages of about a kilobyte.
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
import { addAll } from '../../../../common/add-to.ts';
import { EMPTY } from '../../../../common/empty.ts';
import {
  type Branch,
  bytesIn,
  bytesOfBranch,
  bytesOfElement,
  countIn,
  decodePage,
  type Element,
  encodePage,
  type Page,
  type PageId,
} from './page.ts';

/** Where pages are kept. */
export interface Pages {
  /** The id of a page that does not exist. */
  fresh(): PageId;
  read(id: PageId): Buffer;
  write(id: PageId, bytes: Buffer): void;
  delete(id: PageId): void;
  /** Deletes this page and all below it, by and by. */
  abandon(id: PageId): void;
}

/** What a tree consists of. */
export interface Form {
  /** How many texts an element has. */
  readonly width: number;
  /** By the first text of each element, of which there are no two equal ones. */
  readonly isSorted: boolean;
}

/** A larger page is divided. */
export const PAGE_BYTES_MAX = 1_024;

/** A smaller page is united with its neighbour, if both have room on one. */
const PAGE_BYTES_MIN = PAGE_BYTES_MAX / 4;

/** The way to an element. */
interface Way {
  /** Which of these pages it leads to. */
  through(branches: readonly Branch[]): number;
  /** Which of these elements it means; or before which one there is room for it. */
  within(elements: readonly Element[]): number;
}

export class Tree {
  readonly root: PageId;
  readonly #pages: Pages;
  readonly #form: Form;
  readonly #known = new Map<PageId, Page>();

  constructor(pages: Pages, form: Form, root: PageId) {
    this.root = root;
    this.#pages = pages;
    this.#form = form;
  }

  /** One that has these elements, in their order, on full pages. */
  static plant(pages: Pages, form: Form, elements: readonly Element[] = []): Tree {
    const tree = new Tree(pages, form, pages.fresh());
    let level: readonly Content[] = runsOf(elements, bytesOfElement).map(withElements);
    let height = 0;
    for (; level.length > 1; height += 1)
      level = runsOf(tree.#branchesTo(level, height), bytesOfBranch).map(withBranches);
    Object.assign(tree.#add(tree.root, height), level[0]);
    return tree;
  }

  /** Makes a page for each of these. */
  #branchesTo(level: readonly Content[], height: number): readonly Branch[] {
    let before: Page | undefined;
    return level.map((content) => {
      const page = Object.assign(this.#add(this.#pages.fresh(), height), content);
      const low = before === undefined ? EMPTY : this.#lowOf(before, page);
      before = page;
      return { id: page.id, count: countIn(page), low };
    });
  }

  get size(): number {
    return countIn(this.#page(this.root));
  }

  at(index: number): Element | undefined {
    return this.slice(index, index + 1)[0];
  }

  /** Both ends must be places; the second is not included. */
  slice(from: number, to: number): readonly Element[] {
    const found: Element[] = [];
    this.#collect(this.#page(this.root), from, to, found);
    return found;
  }

  /** How many elements are before this key. In a sorted tree. */
  placeOf(key: Buffer): number {
    const way = byKey(key);
    let page = this.#page(this.root);
    let before = 0;
    while (page.height > 0) {
      const at = way.through(page.branches);
      for (let index = 0; index < at; index += 1) before += page.branches[index]?.count ?? 0;
      page = this.#below(page, at);
    }
    return before + way.within(page.elements);
  }

  /** The element with this key. In a sorted tree. */
  find(key: Buffer): Element | undefined {
    const way = byKey(key);
    let page = this.#page(this.root);
    while (page.height > 0) page = this.#below(page, way.through(page.branches));
    const found = page.elements[way.within(page.elements)];
    return isNamed(found, key) ? found : undefined;
  }

  /** Puts an element in its place, and replaces the one with its key. In a sorted tree. */
  put(element: Element): void {
    this.#put(byKey(element[0] ?? EMPTY), element, false);
  }

  /** Returns whether there was an element with this key. In a sorted tree. */
  delete(key: Buffer): boolean {
    if (this.find(key) === undefined) return false;
    const place = this.placeOf(key);
    this.cut(place, place + 1);
    return true;
  }

  /** Before the one that is there now. In a tree that is not sorted. */
  insert(index: number, element: Element): void {
    this.#put(byPlace(index, true), element, false);
  }

  /** In a tree that is not sorted. */
  replace(index: number, element: Element): void {
    this.#put(byPlace(index, false), element, true);
  }

  /** Removes the elements with these keys. All of them must be there, and in order. In a sorted tree. */
  deleteAll(keys: readonly Buffer[]): void {
    if (keys.length > 0) this.#shrink((root) => this.#deleteBelow(root, keys));
  }

  /** Removes the elements between these places. */
  cut(from: number, to: number): void {
    if (from < to) this.#shrink((root) => this.#cut(root, from, to));
  }

  #shrink(remove: (root: Page) => void): void {
    const root = this.#page(this.root);
    remove(root);
    while (root.height > 0 && root.branches.length < 2) this.#lower(root);
  }

  /** Writes what has changed. */
  save(): void {
    for (const page of this.#known.values()) {
      if (page.isChanged) this.#pages.write(page.id, encodePage(page));
      page.isChanged = false;
    }
  }

  #page(id: PageId): Page {
    let page = this.#known.get(id);
    if (page === undefined)
      this.#known.set(id, (page = decodePage(id, this.#pages.read(id), this.#form.width)));
    return page;
  }

  #below({ branches }: Page, index: number): Page {
    return this.#page((branches[index] as Branch).id); // In bounds.
  }

  #add(id: PageId, height: number): Page {
    const page: Page = { id, height, elements: [], branches: [], isChanged: true };
    this.#known.set(id, page);
    return page;
  }

  #delete({ id }: Pick<Page, 'id'>): void {
    this.#known.delete(id);
    this.#pages.delete(id);
  }

  #collect(page: Page, from: number, to: number, found: Element[]): void {
    if (page.height === 0) for (const element of page.elements.slice(from, to)) found.push(element);
    let start = 0;
    for (const { id, count } of page.branches) {
      if (start >= to) return;
      if (start + count > from)
        this.#collect(this.#page(id), Math.max(0, from - start), Math.min(count, to - start), found);
      start += count;
    }
  }

  #put(way: Way, element: Element, isReplaced: boolean): void {
    const root = this.#page(this.root);
    const right = this.#putBelow(root, { way, element, isReplaced });
    if (right === undefined) return;
    const left = this.#add(this.#pages.fresh(), root.height);
    Object.assign(left, { elements: root.elements, branches: root.branches });
    root.height += 1;
    root.elements = [];
    root.branches = [{ id: left.id, count: countIn(left), low: EMPTY }, right];
  }

  /** Returns what the page above must know if this one was divided. */
  #putBelow(
    page: Page,
    put: { readonly way: Way; readonly element: Element; readonly isReplaced: boolean },
  ): Branch | undefined {
    page.isChanged = true;
    if (page.height === 0) {
      const { way, element, isReplaced } = put;
      const index = way.within(page.elements);
      const isThere =
        isReplaced || (this.#form.isSorted && isNamed(page.elements[index], element[0] ?? EMPTY));
      page.elements.splice(index, isThere ? 1 : 0, element);
      return this.#divide(page, index);
    }
    const index = put.way.through(page.branches);
    const below = this.#below(page, index);
    const right = this.#putBelow(below, put);
    (page.branches[index] as Branch).count = countIn(below); // In bounds.
    if (right === undefined) return undefined;
    page.branches.splice(index + 1, 0, right);
    return this.#divide(page, index + 1);
  }

  /** `grown`: where it has grown. At an end it will go on there, so the others keep a full page. */
  #divide(page: Page, grown: number): Branch | undefined {
    const items = page.height === 0 ? page.elements : page.branches;
    const last = items.length - 1;
    if (last === 0 || bytesIn(page) <= PAGE_BYTES_MAX) return undefined;
    const middle = grown === last ? last : grown === 0 ? 1 : items.length >> 1;
    const right = this.#add(this.#pages.fresh(), page.height);
    right.elements = page.elements.splice(middle);
    right.branches = page.branches.splice(middle);
    return { id: right.id, count: countIn(right), low: this.#lowOf(page, right) };
  }

  #lowOf(left: Page, { branches: [first], elements }: Page): Buffer {
    if (first !== undefined) return first.low;
    return this.#form.isSorted ? lowBetween(left.elements.at(-1)?.[0], elements[0]?.[0]) : EMPTY;
  }

  #cut(page: Page, from: number, to: number): void {
    page.isChanged = true;
    page.elements.splice(from, to - from);
    let [start, first, last] = [0, 0, 0];
    const goneOf = ({ count }: Branch): number => {
      [first, last] = [Math.max(0, from - start), Math.min(count, to - start)];
      start += count;
      return Math.max(0, last - first);
    };
    this.#thin(page, goneOf, (below) => this.#cut(below, first, last));
  }

  #deleteBelow(page: Page, keys: readonly Buffer[]): void {
    page.isChanged = true;
    const gone = keys.values();
    let next = gone.next().value;
    page.elements = page.elements.filter((element) => {
      const isGone = next !== undefined && isNamed(element, next);
      if (isGone) next = gone.next().value;
      return !isGone;
    });
    let [from, to] = [0, 0];
    const goneOf = (_: Branch, index: number): number => {
      from = to;
      if (from === keys.length) return 0;
      const low = page.branches[index + 1]?.low;
      to = low === undefined ? keys.length : countWhile(keys, (key) => Buffer.compare(key, low) < 0);
      return to - from;
    };
    this.#thin(page, goneOf, (below) => this.#deleteBelow(below, keys.slice(from, to)));
  }

  /** `goneOf` says how many elements below a branch go. If others stay, `cut` removes them. */
  #thin(page: Page, goneOf: (branch: Branch, index: number) => number, cut: (below: Page) => void): void {
    const kept: Branch[] = [];
    const shorter: Branch[] = [];
    for (const [index, branch] of page.branches.entries()) {
      const gone = goneOf(branch, index);
      if (gone === branch.count) this.#drop(branch.id, page.height - 1);
      else kept.push(branch);
      if (gone === 0 || gone === branch.count) continue;
      cut(this.#page(branch.id));
      branch.count -= gone;
      shorter.unshift(branch);
    }
    page.branches = kept;
    for (const branch of shorter) this.#unite(page, kept.indexOf(branch));
  }

  /** What has changed below an abandoned page is written, so that all of it is found later. */
  #drop(id: PageId, height: number): void {
    if (height > 0) return this.#pages.abandon(id);
    this.#known.delete(id);
    this.#pages.delete(id);
  }

  /** Unites a page that has become small with the one before or behind it. */
  #unite({ branches }: Page, index: number): void {
    const small = this.#known.get(branches[index]?.id ?? '');
    const place = Math.max(1, index);
    const [before, behind] = [branches[place - 1], branches[place]];
    if (small?.isChanged !== true || bytesIn(small) > PAGE_BYTES_MIN) return;
    if (before === undefined || behind === undefined) return;
    const [left, right] = [this.#page(before.id), this.#page(behind.id)];
    if (bytesIn(left) + bytesIn(right) > PAGE_BYTES_MAX) return;
    addAll(left.elements, right.elements);
    // The first one may have got keys below its `low`, but none below that of its page.
    addAll(
      left.branches,
      right.branches.map((one, at) => (at === 0 ? { ...one, low: behind.low } : one)),
    );
    left.isChanged = true;
    before.count += behind.count;
    branches.splice(place, 1);
    this.#delete(right);
  }

  /** The root takes the place of the only page below it. */
  #lower(root: Page): void {
    const [only] = root.branches;
    if (only === undefined) return void Object.assign(root, { height: 0 });
    const { height, elements, branches } = this.#page(only.id);
    Object.assign(root, { height, elements, branches });
    this.#delete(only);
  }
}

type Content = Pick<Page, 'elements' | 'branches'>;

const withElements = (elements: Element[]): Content => ({ elements, branches: [] });
const withBranches = (branches: Branch[]): Content => ({ elements: [], branches });

/** Each has room on one page. */
function runsOf<Item>(items: readonly Item[], bytesOf: (item: Item) => number): Item[][] {
  const runs: Item[][] = [];
  let left = 0;
  for (const item of items) {
    const bytes = bytesOf(item);
    if (bytes > left) {
      runs.push([]);
      left = PAGE_BYTES_MAX;
    }
    runs.at(-1)?.push(item);
    left -= bytes;
  }
  return runs;
}

const isNamed = (element: Element | undefined, key: Buffer): boolean => element?.[0]?.equals(key) === true;

const byKey = (key: Buffer): Way => ({
  through: (branches) => Math.max(0, countWhile(branches, ({ low }) => Buffer.compare(low, key) <= 0) - 1),
  within: (elements) => countWhile(elements, ([name = EMPTY]) => Buffer.compare(name, key) < 0),
});

/** How many this is true for: first come all of them, and then those for which it is not. */
function countWhile<Item>(items: readonly Item[], isTrue: (item: Item) => boolean): number {
  let [from, to] = [0, items.length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (isTrue(items[middle] as Item))
      from = middle + 1; // In bounds.
    else to = middle;
  }
  return from;
}

/** To the element at this place; `isRoom`: to the room before it, so also behind the last one. Each way can be gone once. */
function byPlace(index: number, isRoom: boolean): Way {
  let left = index;
  return {
    through: (branches) => {
      let at = 0;
      for (; at < branches.length - 1; at += 1) {
        const count = branches[at]?.count ?? 0;
        if (left < count || (isRoom && left === count)) break;
        left -= count;
      }
      return at;
    },
    within: () => left,
  };
}

/** The shortest text that is above the first one, and not above the second. */
function lowBetween(last: Buffer = EMPTY, first: Buffer = EMPTY): Buffer {
  let same = 0;
  while (same < last.length && last[same] === first[same]) same += 1;
  return first.subarray(0, same + 1);
}
