/**
 * Reads one version of a B-tree from LMDB's file, validating every page on the way (I12). LMDB itself validates
 * nothing, and can crash on damage. The caller must ensure that no page of this version is overwritten meanwhile.
 */
import { noteProgress } from '../../common/progress.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import type { RangeLimit, StoredRecord } from '../../common/store/ordered-store.ts';
import type { Meta, ReadAt, Tree } from './meta.ts';
import {
  checkOverflow,
  checkPlace,
  HEADER_BYTES,
  type Overflow,
  LmdbPage,
  type PageRef,
  type TreeKind,
} from './page.ts';
import { RangeProbe } from '../prefetch/range-probe.ts';
import { ReadAhead } from '../prefetch/read-ahead.ts';

/** The maximum number of cached, checked branch pages. A full cache is cleared. */
const BRANCHES_MAX = 1_024;

export interface Version {
  readonly read: ReadAt;
  readonly meta: Meta;
}

/** A record whose value has not been read yet. */
export interface UnreadRecord {
  readonly page: LmdbPage;
  readonly index: number;
}

/** The records of a leaf from `first` up to, but not including, `end`. */
interface Run {
  readonly page: LmdbPage;
  readonly first: number;
  readonly end: number;
}

/** A part of the file, in bytes. */
export interface Extent {
  readonly position: number;
  readonly length: number;
}

interface Search {
  readonly from: Buffer;
  readonly to: Buffer;
  /** If set, damage is reported to this callback and skipped, instead of being thrown. */
  readonly onDamage?: (() => void) | undefined;
}

export class TreeReader {
  readonly #version: Version;
  readonly #tree: Tree;
  readonly #kind: TreeKind;
  readonly #branches = new Map<number, LmdbPage>();

  constructor(version: Version, tree: Tree, kind: TreeKind = 'records') {
    this.#version = version;
    this.#tree = tree;
    this.#kind = kind;
  }

  /** The value of a key or, if it is missing, its two neighbours in the page. Each value is cut to `bytesMax`. */
  lookup(
    key: Buffer,
    bytesMax = Infinity,
  ): { readonly value?: Buffer; readonly neighbours: readonly StoredRecord[] } {
    if (this.#tree.depth === 0) return { neighbours: [] };
    const page = this.#leafFor(key, false);
    const index = page.indexFor(key);
    if (index < page.count && page.compare(index, key) === 0)
      return { value: valueOf(this.#version, { page, index }, bytesMax), neighbours: [] };
    // On a miss at the edge of a leaf, also validate the adjacent leaf. If a damaged branch key has misdirected the
    // search, that leaf's keys violate its bounds.
    const { low, high } = page.ref;
    if (index === 0 && low !== undefined) this.#leafFor(low, true);
    if (index === page.count && high !== undefined) this.#leafFor(high, false);
    const neighbours = [index - 1, index]
      .filter((at) => at >= 0 && at < page.count)
      .map((at) => ({ key: page.keyAt(at), value: valueOf(this.#version, { page, index: at }, bytesMax) }));
    return { neighbours };
  }

  /**
   * The first extent on the path to a key's value that is not in the page cache, according to `isAwaited`. That extent
   * is not read.
   */
  firstAwaited(key: Buffer, isAwaited: (extent: Extent) => boolean): Extent | undefined {
    const awaited = (place: Overflow): Extent | undefined => {
      const extent = this.#extentOf(place);
      return isAwaited(extent) ? extent : undefined;
    };
    if (this.#tree.depth === 0) return undefined;
    for (let ref = this.#root; ;) {
      const extent = awaited({ number: ref.number, pages: 1 });
      if (extent !== undefined || (ref.height === 1 && this.#tree.overflowPages === 0)) return extent;
      const page = this.#page(ref);
      if (page.isLeaf) {
        const overflow = overflowOf(page, key);
        return overflow && awaited(overflow);
      }
      ref = page.childAt(page.indexFor(key));
    }
  }

  /**
   * Prefetches the pages that a read of this range will need (`read-ahead.ts`). Yields each extent before reading it,
   * so that the caller can wait for it.
   */
  *readAhead(search: Search, limit: RangeLimit, request: (extent: Extent) => void): IterableIterator<Extent> {
    if (this.#tree.depth === 0) return;
    const tree = {
      page: (ref: PageRef) => this.#page(ref),
      request: (place: Overflow) => request(this.#extentOf(place)),
    };
    for (const place of new ReadAhead(tree, search, limit).walk(this.#root)) yield this.#extentOf(place);
  }

  /**
   * How many records of this range precede the first page that is not in the page cache, according to `isAwaited`
   * (`range-probe.ts`).
   */
  probe(search: Search, limit: RangeLimit, isAwaited: (extent: Extent) => boolean): number | undefined {
    if (this.#tree.depth === 0) return undefined;
    const tree = {
      page: (ref: PageRef) => this.#page(ref),
      isAwaited: (place: Overflow) => isAwaited(this.#extentOf(place)),
    };
    const probe = new RangeProbe(tree, search, limit);
    probe.visit(this.#root);
    return probe.cached;
  }

  #extentOf(place: Overflow): Extent {
    const { meta } = this.#version;
    checkPlace(place, meta);
    return { position: place.number * meta.pageSize, length: place.pages * meta.pageSize };
  }

  *records(search: Search): IterableIterator<StoredRecord> {
    let last: Buffer | undefined;
    for (const { page, first, end } of this.#found(search))
      for (let index = first; index < end; index += 1) {
        const key = page.keyAt(index);
        if (search.onDamage !== undefined && last !== undefined && key.compare(last) <= 0) continue;
        const value = attempt(() => valueOf(this.#version, { page, index }), search);
        if (value === undefined) continue;
        last = key;
        yield { key, value };
      }
  }

  *keys(from: Buffer, to: Buffer): IterableIterator<Buffer> {
    for (const { page, first, end } of this.#found({ from, to }))
      for (let index = first; index < end; index += 1) yield page.keyAt(index);
  }

  get #root(): PageRef {
    return { number: this.#tree.root, height: this.#tree.depth };
  }

  /** The leaf for `key` or, with `isBelow`, for the keys just below it. */
  #leafFor(key: Buffer, isBelow: boolean): LmdbPage {
    let page = this.#page(this.#root);
    while (!page.isLeaf) {
      const index = page.indexFor(key);
      const isBound = isBelow && index > 0 && page.compare(index, key) === 0;
      page = this.#page(page.childAt(isBound ? index - 1 : index));
    }
    return page;
  }

  #found(search: Search): Iterable<Run> {
    return this.#tree.depth === 0 || search.from.compare(search.to) >= 0
      ? []
      : this.#below(this.#root, search);
  }

  *#below(ref: PageRef, search: Search): IterableIterator<Run> {
    const page = attempt(() => this.#page(ref), search);
    yield* page === undefined ? this.#remains(ref, search) : this.#within(page, search);
  }

  *#within(page: LmdbPage, search: Search): IterableIterator<Run> {
    const first = page.indexFor(search.from);
    if (page.isLeaf) yield { page, first, end: page.indexFor(search.to) };
    else
      for (let index = first; index < page.count; index += 1) {
        if (index > first && page.compare(index, search.to) >= 0) return;
        yield* this.#below(page.childAt(index), search);
      }
  }

  /** The records that can be salvaged from a damaged page, whose keys cannot guide a search any more. */
  *#remains(ref: PageRef, search: Search): IterableIterator<Run> {
    const page = attempt(() => this.#unchecked(ref), search);
    if (page === undefined) return;
    const indexes = Array.from({ length: page.count }, (_, index) => index).filter((at) => page.isInside(at));
    if (!page.isLeaf) {
      for (const index of indexes)
        yield* this.#below({ ...ref, number: page.childNumberAt(index), height: ref.height - 1 }, search);
      return;
    }
    const isWithin = (index: number, { low, high }: Pick<PageRef, 'low' | 'high'>): boolean =>
      (low === undefined || page.compare(index, low) >= 0) &&
      (high === undefined || page.compare(index, high) < 0);
    yield* indexes
      .filter((index) => isWithin(index, ref) && isWithin(index, { low: search.from, high: search.to }))
      .sort((one, other) => page.compare(one, page.keyAt(other)))
      .map((index) => ({ page, first: index, end: index + 1 }));
  }

  #page(ref: PageRef): LmdbPage {
    const known = this.#branches.get(ref.number);
    if (known !== undefined && isSameRef(known.ref, ref)) return known;
    const page = this.#unchecked(ref).checked(this.#version.meta);
    if (page.isLeaf) return page;
    if (this.#branches.size >= BRANCHES_MAX) this.#branches.clear();
    this.#branches.set(ref.number, page);
    return page;
  }

  #unchecked(ref: PageRef): LmdbPage {
    const { read, meta } = this.#version;
    noteProgress();
    checkPlace({ number: ref.number, pages: 1 }, meta);
    return new LmdbPage(read(ref.number * meta.pageSize, meta.pageSize), ref, this.#kind);
  }
}

/** Reads a record's value, or only its first `bytesMax` bytes. */
export function valueOf({ read, meta }: Version, { page, index }: UnreadRecord, bytesMax = Infinity): Buffer {
  const valueBytes = page.valueBytesAt(index);
  const wanted = Math.min(valueBytes, bytesMax);
  const overflow = page.overflowAt(index);
  if (overflow === undefined) return page.bytes.subarray(page.keyEnd(index), page.keyEnd(index) + wanted);
  checkPlace(overflow, meta);
  const bytes = read(
    overflow.number * meta.pageSize,
    Math.min(HEADER_BYTES + wanted, overflow.pages * meta.pageSize),
  );
  checkOverflow(bytes, { valueBytes, ...overflow }, meta);
  return bytes.subarray(HEADER_BYTES);
}

function overflowOf(leaf: LmdbPage, key: Buffer): Overflow | undefined {
  const index = leaf.indexFor(key);
  return index < leaf.count && leaf.compare(index, key) === 0 ? leaf.overflowAt(index) : undefined;
}

/** Runs a read. Returns undefined if it met damage that the search skips. */
function attempt<Result>(read: () => Result, { onDamage }: Search): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (onDamage === undefined || !(error instanceof BrokenStore)) throw error;
    onDamage();
    return undefined;
  }
}

/**
 * A cached page is reused only for the same height and bounds, since a damaged parent may point to a page that belongs
 * elsewhere in the tree.
 */
const isSameRef = (one: PageRef, other: PageRef): boolean =>
  one.height === other.height && isSameBound(one.low, other.low) && isSameBound(one.high, other.high);

const isSameBound = (one: Buffer | undefined, other: Buffer | undefined): boolean =>
  one === undefined || other === undefined ? one === other : one.equals(other);
