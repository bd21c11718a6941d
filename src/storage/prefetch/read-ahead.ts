/**
 * Requests the pages of a range from the disk together. Read one by one, each page would block the event loop for a
 * disk read. This way a range takes about one wait for each level of the tree.
 */
import type { RangeLimit } from '../../common/store/ordered-store.ts';
import type { Overflow, LmdbPage, PageRef } from '../lmdb/page.ts';

export interface ReadAheadTree {
  /** Reads a page, and waits for the disk. */
  page(ref: PageRef): LmdbPage;
  /** Asks the disk for pages, without waiting. */
  request(pages: Overflow): void;
}

export class ReadAhead {
  readonly #tree: ReadAheadTree;
  readonly #from: Buffer;
  readonly #to: Buffer;
  readonly #left: { records: number; bytes: number };
  readonly #values: Overflow[] = [];
  /** The number of further leaves that the range needs, estimated from the last leaf read. */
  #leaves = 0;

  constructor(
    tree: ReadAheadTree,
    { from, to }: { readonly from: Buffer; readonly to: Buffer },
    limit: RangeLimit,
  ) {
    this.#tree = tree;
    this.#from = from;
    this.#to = to;
    this.#left = { ...limit };
  }

  /**
   * Yields each page before reading it, so that the caller can wait for it to load. The overflow pages of large values
   * come last.
   */
  *walk(root: PageRef): IterableIterator<Overflow> {
    yield* this.#visit(root);
    yield* this.#values;
  }

  *#visit(ref: PageRef): IterableIterator<Overflow> {
    yield { number: ref.number, pages: 1 };
    const page = this.#tree.page(ref);
    if (page.isLeaf) return this.#takeLeaf(page);
    const first = page.indexFor(this.#from);
    const last = page.indexFor(this.#to);
    for (let index = first, requested = first; index <= last && !this.#isOver; index += 1) {
      const end = ref.height === 2 ? Math.min(last + 1, index + this.#leaves) : 0;
      for (; requested < end; requested += 1)
        this.#tree.request({ number: page.childNumberAt(requested), pages: 1 });
      yield* this.#visit(page.childAt(index));
    }
  }

  get #isOver(): boolean {
    return this.#left.records <= 0 || this.#left.bytes < 0;
  }

  #takeLeaf(page: LmdbPage): void {
    const left = this.#left;
    const { bytes } = left;
    const end = page.indexFor(this.#to);
    for (let index = page.indexFor(this.#from); index < end && !this.#isOver; index += 1) {
      const overflow = page.overflowAt(index);
      if (overflow !== undefined) {
        this.#tree.request(overflow);
        this.#values.push(overflow);
      }
      left.records -= 1;
      left.bytes -= page.valueBytesAt(index);
    }
    const leafBytes = Math.max(page.bytes.length / 2, bytes - left.bytes);
    this.#leaves = Math.ceil(Math.min(left.records / page.count, left.bytes / leafBytes));
  }
}
