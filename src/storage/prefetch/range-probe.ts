/**
 * Counts how many records at the start of a key range are in the OS page cache, and starts background reads for the
 * records that follow, up to about `limit` (a record count and a size). Unlike `read-ahead.ts`, it never blocks on the
 * disk: a read queued behind a checkpoint's writes could stall this process until the cluster declares it dead.
 */
import type { RangeLimit } from '../../common/store/ordered-store.ts';
import type { Overflow, LmdbPage, PageRef } from '../lmdb/page.ts';

export interface ProbedTree {
  page(ref: PageRef): LmdbPage;
  /** Whether the pages are missing from the page cache. If so, an asynchronous read of them is started. */
  isAwaited(pages: Overflow): boolean;
}

/**
 * The number of leaves to prefetch while no leaf's size is known yet. A missing branch page also counts as this many
 * leaves.
 */
const GUESSED_LEAVES = 32;

export class RangeProbe {
  /** The number of records before the first missing page. Undefined if no page is missing within the limit. */
  cached: number | undefined;
  readonly #tree: ProbedTree;
  readonly #from: Buffer;
  readonly #to: Buffer;
  readonly #limit: RangeLimit;
  readonly #seen = { records: 0, bytes: 0 };
  /** The number of leaves needed to fill `limit`, estimated from the last leaf read. */
  #leaves = GUESSED_LEAVES;
  /** How many more leaves are to be requested. Undefined while records are still being counted. */
  #ahead: number | undefined;

  constructor(
    tree: ProbedTree,
    { from, to }: { readonly from: Buffer; readonly to: Buffer },
    limit: RangeLimit,
  ) {
    this.#tree = tree;
    this.#from = from;
    this.#to = to;
    this.#limit = limit;
  }

  visit(ref: PageRef): void {
    const isAwaited = this.#tree.isAwaited({ number: ref.number, pages: 1 });
    if (isAwaited) this.#noteMissing();
    if (this.#ahead !== undefined && (isAwaited || ref.height === 1)) {
      this.#ahead -= ref.height === 1 ? 1 : GUESSED_LEAVES;
      return;
    }
    const page = this.#tree.page(ref);
    if (page.isLeaf) return this.#takeLeaf(page);
    const last = page.indexFor(this.#to);
    for (let index = page.indexFor(this.#from); index <= last && (this.#ahead ?? 1) > 0; index += 1)
      this.visit(page.childAt(index));
  }

  #noteMissing(): void {
    if (this.#ahead !== undefined) return;
    this.cached = this.#seen.records;
    this.#ahead = this.#leaves;
  }

  #takeLeaf(page: LmdbPage): void {
    const seen = this.#seen;
    const { records, bytes } = this.#limit;
    this.#leaves = Math.ceil(Math.min(records / page.count, (2 * bytes) / page.bytes.length));
    const end = page.indexFor(this.#to);
    for (let index = page.indexFor(this.#from); index < end && seen.bytes <= 2 * bytes; index += 1) {
      const overflow = page.overflowAt(index);
      if (overflow !== undefined && this.#tree.isAwaited(overflow)) this.#noteMissing();
      seen.records += 1;
      seen.bytes += page.valueBytesAt(index);
      if (seen.records >= records || seen.bytes > bytes) this.#ahead ??= this.#leaves;
    }
  }
}
