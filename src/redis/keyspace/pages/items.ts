/**
 * An array-like view of a collection's elements, which reads pages only on demand. A plain array also implements
 * `Items`.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { replyBytesMax, ResultBudget, REPLY_TOO_LONG } from '../result-budget.ts';
import type { PackedElements } from '../packed.ts';
import { checksumsOf } from './names.ts';
import type { Span, Tree, Visit } from './tree.ts';

export interface Items<Item> {
  readonly length: number;
  /** A negative index counts from the end. */
  at(index: number): Item | undefined;
  /**
   * Like `Array.slice`: negative ends count from the end, and the default is all items.
   * @throws CommandError if the items are too large for a reply.
   */
  slice(from?: number, to?: number): readonly Item[];
  /**
   * Passes each item to `goesOn`, without keeping any, until it returns false. The collection must not change
   * meanwhile.
   */
  every(goesOn: (item: Item) => boolean): boolean;
}

/** One batch of a cursor scan over a collection. */
export interface Part<Item> {
  /** The cursor for the next part, or 0 after the last part. */
  readonly next: number;
  readonly items: readonly Item[];
}

/** Anything whose elements can be visited page by page: a tree, or a single record treated as one page. */
export type Visited = Pick<Tree, 'size' | 'visit'>;

export const asOnePage = (record: PackedElements): Visited => ({
  size: record.size,
  visit({ from, to }: Span, visit: Visit): void {
    if (from < to) visit(record, from, Math.min(to, record.size), 0);
  },
});

/** Consecutive elements on one page; `to` is exclusive. */
export interface PageRun {
  readonly page: PackedElements;
  readonly from: number;
  readonly to: number;
}

export type ItemAt<Item> = (elements: PackedElements, place: number) => Item;

/** Resolves `from` and `to` to positions, as `Array.slice` does. */
export function boundsOf(length: number, from = 0, to = length): readonly [from: number, to: number] {
  const place = (end: number): number => Math.min(length, end < 0 ? Math.max(0, length + end) : end);
  return [place(from), place(to)];
}

export class PagedItems<Item> implements Items<Item> {
  readonly length: number;
  readonly itemAt: ItemAt<Item>;
  /** The length of the checksum or score that a page stores before each field or member. 0 if there is none. */
  readonly prefixBytes: number;
  readonly #elements: Visited;

  constructor(elements: Visited, itemAt: ItemAt<Item>, prefixBytes = 0) {
    this.prefixBytes = prefixBytes;
    this.length = elements.size;
    this.#elements = elements;
    this.itemAt = itemAt;
  }

  at(index: number): Item | undefined {
    const place = index < 0 ? this.length + index : index;
    return place < 0 ? undefined : this.slice(place, place + 1)[0];
  }

  slice(first?: number, last?: number): readonly Item[] {
    const [from, to] = boundsOf(this.length, first, last);
    const found: Item[] = [];
    const budget = new ResultBudget(Math.max(0, to - from));
    let isWeighed = false;
    this.#elements.visit({ from, to }, (elements, start, end) => {
      budget.add(elements.startOf(end) - elements.startOf(start));
      for (let place = start; place < end; place += 1) found.push(this.itemAt(elements, place));
      if (isWeighed || budget.bytes < UNWEIGHED_BYTES_MAX) return true;
      isWeighed = true;
      if (isHeavier(this.#elements, { from, to }, replyBytesMax())) throw REPLY_TOO_LONG;
      return true;
    });
    return found;
  }

  /** The runs of elements in a span, page by page, and their total size. Stops once the size exceeds `bytesMax`. */
  runsOf(span: Span, bytesMax: number): { readonly runs: readonly PageRun[]; readonly bytes: number } {
    const runs: PageRun[] = [];
    let bytes = 0;
    this.#elements.visit(span, (page, from, to) => {
      runs.push({ page, from, to });
      bytes += page.startOf(to) - page.startOf(from);
      return bytes <= bytesMax;
    });
    return { runs, bytes };
  }

  every(goesOn: (item: Item) => boolean): boolean {
    let isGoingOn = true;
    this.#elements.visit({ from: 0, to: this.length }, (elements, start, end) => {
      for (let place = start; place < end && isGoingOn; place += 1) {
        noteWork();
        isGoingOn = goesOn(this.itemAt(elements, place));
      }
      return isGoingOn;
    });
    return isGoingOn;
  }
}

/**
 * Once a slice has collected this many bytes, its total size is checked, so that it is refused before it fills the
 * memory.
 */
const UNWEIGHED_BYTES_MAX = 16 << 20;

/** The bytes to read before the total size is extrapolated from them. */
const SAMPLE_BYTES = 1 << 20;

/**
 * Whether a span has more than `bytesMax` bytes. Keeps no elements, and returns false early if a sample predicts far
 * less.
 */
export function isHeavier(elements: Visited, span: Span, bytesMax: number): boolean {
  let bytes = 0;
  let count = 0;
  elements.visit(span, (page, from, to) => {
    bytes += page.startOf(to) - page.startOf(from);
    count += to - from;
    const isFar = bytes > SAMPLE_BYTES && (bytes / count) * (span.to - span.from) < bytesMax / 2;
    return bytes <= bytesMax && !isFar;
  });
  return bytes > bytesMax;
}

export interface Scan {
  /** The cursor. Elements are scanned in the order of their names' checksums, starting at this checksum. */
  readonly from: number;
  /** The number of elements wanted. More may be returned, because elements with the same checksum stay together. */
  readonly count: number;
}

export function partOn<Item>(tree: Tree, { from, count }: Scan, itemAt: ItemAt<Item>): Part<Item> {
  const first = Buffer.alloc(4);
  first.writeUInt32BE(from);
  const start = tree.placeOf(first);
  let end = start + count;
  const checksumAt = (place: number): number => tree.at(place)?.[0]?.readUInt32BE() ?? 0;
  while (end < tree.size && checksumAt(end) === checksumAt(end - 1)) end += 1;
  return {
    next: end < tree.size ? checksumAt(end) : 0,
    items: new PagedItems(tree, itemAt).slice(start, end),
  };
}

/**
 * Like `partOn`, for a small collection in a single record. Both use the same cursors, because the collection may grow
 * into a tree during a scan.
 */
export function partIn<Item>(
  record: PackedElements,
  { from, count }: Scan,
  itemAt: ItemAt<Item>,
): Part<Item> {
  const sums = checksumsOf(record);
  const left = sums.filter((sum) => sum >= from).sort();
  const last = left[count - 1] ?? Infinity;
  const items: Item[] = [];
  sums.forEach((sum, place) => {
    if (sum >= from && sum <= last) items.push(itemAt(record, place));
  });
  return { next: left.find((sum) => sum > last) ?? 0, items };
}
