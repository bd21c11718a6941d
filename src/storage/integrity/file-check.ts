/**
 * Checks whole trees of LMDB's file: every page, the counts, and that no page is used twice, or both used and free
 * (I12). LMDB would overwrite a used page that is also on the free list.
 *
 * A tree is read level by level, in the order of the file, so that neighbouring pages come in one read.
 */
import { noteProgress } from '../../common/progress.ts';
import { checksum } from '../../common/util/checksum.ts';
import { damage, EMPTY_TREE, META_PAGES, plainTreeAt, type Tree, TREE_BYTES, u64At } from '../lmdb/meta.ts';
import { checkPlace, type Overflow, LmdbPage, type PageRef, type TreeKind } from '../lmdb/page.ts';
import { valueOf, type Version } from '../lmdb/tree-reader.ts';

/** How many pages of a level are sorted together. Their parents are in memory meanwhile. */
const BATCH_PAGES = 32_768;

const READ_BYTES_MAX = 1_048_576;

/** The largest gap within one read. Reading this many unneeded pages is faster than a separate read. */
const GAP_PAGES_MAX = 8;

/**
 * How many pages the file may be shorter than its meta page says. Pages that a transaction allocates and frees again
 * are never written.
 */
const UNWRITTEN_PAGES_MAX = 1 << 20;

/** The most free-list entries for each page of the file. The list has empty entries, and may name a page twice. */
const FREE_LIST_SLACK = 8;

/**
 * `head` is the first `HEAD_BYTES` of a value on overflow pages, and undefined if the value is in the page, after its
 * key.
 */
export type OnRecord = (page: LmdbPage, index: number, head: Buffer | undefined) => void;

export const HEAD_BYTES = 4;

interface Walk {
  readonly kind: TreeKind;
  readonly onRecord: OnRecord;
  readonly seen: { -readonly [Name in Exclude<keyof Tree, 'root' | 'depth'>]: number };
}

/** Each method throws `BrokenStore` if it finds damage. */
export class FileCheck {
  readonly #version: Version;
  readonly #filePages: number;
  /** A bitmap of the pages found in use so far. */
  readonly #used: Uint8Array;

  constructor(version: Version, fileBytes: number) {
    const { lastPage, pageSize } = version.meta;
    this.#version = version;
    this.#filePages = Math.floor(fileBytes / pageSize);
    if (lastPage < META_PAGES - 1 || lastPage > this.#filePages + UNWRITTEN_PAGES_MAX)
      throw damage(`it has ${this.#filePages} pages, and calls page ${lastPage} its last`);
    this.#used = new Uint8Array(Math.floor(lastPage / 8) + 1);
  }

  /** Checks LMDB's main tree, and returns the named trees (sub-databases) listed in it. */
  namedTrees(): ReadonlyMap<string, Tree> {
    const trees = new Map<string, Tree>();
    this.#walk(this.#version.meta.main, 'trees', (page, index) => {
      if (page.valueBytesAt(index) !== TREE_BYTES) throw damage('a tree has a wrong size');
      const name = page.keyAt(index).toString('latin1').replace(/\0$/, '');
      trees.set(name, plainTreeAt(page.bytes, page.keyEnd(index)));
    });
    return trees;
  }

  checkTree(tree: Tree = EMPTY_TREE, onRecord: OnRecord = () => undefined): void {
    this.#walk(tree, 'records', onRecord);
  }

  /** Checks that no free page is used by the trees that were checked before. */
  checkFreeList(): void {
    const { meta } = this.#version;
    const runs: Overflow[] = [];
    let pages = 0;
    this.#walkFreeList((_, list) => {
      for (const run of freeRunsIn(list)) {
        checkPlace(run, meta);
        pages += run.pages;
        if (pages > FREE_LIST_SLACK * meta.lastPage) throw damage('its free list has too many pages');
        runs.push(run);
      }
    });
    for (const run of runs) {
      noteProgress();
      for (let number = run.number; number < run.number + run.pages; number += 1)
        if (this.#isUsed(number)) throw damage(`page ${number} is both used and free`);
    }
  }

  /** The pages that transactions before this one have freed. They are in no order, and may repeat. */
  freedBefore(transaction: number): readonly Overflow[] {
    const runs: Overflow[] = [];
    this.#walkFreeList((key, list) => {
      if (u64At(key, 0) < transaction) for (const run of freeRunsIn(list)) runs.push(run);
    });
    return runs;
  }

  checksumOfFreeList(): number {
    let sum = 0;
    this.#walkFreeList((key, list) => (sum = checksum(list, checksum(key, sum))));
    return sum;
  }

  #walkFreeList(take: (key: Buffer, list: Buffer) => void): void {
    const { meta } = this.#version;
    this.#walk(meta.free, 'free', (page, index) => {
      const transaction = u64At(page.bytes, page.keyStart(index));
      if (transaction < 1 || transaction > meta.transaction) throw damage('its free list has a wrong key');
      if (page.valueBytesAt(index) > meta.pageSize + 8 * FREE_LIST_SLACK * meta.lastPage)
        throw damage('a record of its free list is too long');
      take(page.keyAt(index), valueOf(this.#version, { page, index }));
    });
  }

  #walk(tree: Tree, kind: TreeKind, onRecord: OnRecord): void {
    const seen = { branchPages: 0, leafPages: 0, overflowPages: 0, records: 0 };
    if (tree.depth > 0) this.#level([{ number: tree.root, height: tree.depth }], { kind, onRecord, seen });
    if (seen.records !== tree.records) throw damage(`a tree of ${tree.records} records has ${seen.records}`);
    const isCounted =
      seen.branchPages === tree.branchPages &&
      seen.leafPages === tree.leafPages &&
      seen.overflowPages === tree.overflowPages;
    if (!isCounted) throw damage('a tree has a wrong number of pages');
  }

  #level(refs: PageRef[], walk: Walk): void {
    let children: PageRef[] = [];
    for (const page of this.#pages(refs, walk.kind)) {
      if (page.isLeaf) {
        this.#leaf(page, walk);
        continue;
      }
      walk.seen.branchPages += 1;
      for (let index = 0; index < page.count; index += 1) children.push(page.childAt(index));
      if (children.length < BATCH_PAGES) continue;
      this.#level(children, walk);
      children = [];
    }
    if (children.length > 0) this.#level(children, walk);
  }

  #leaf(page: LmdbPage, { seen, onRecord }: Walk): void {
    seen.leafPages += 1;
    seen.records += page.count;
    for (let index = 0; index < page.count; index += 1) {
      const overflow = page.overflowAt(index);
      if (overflow !== undefined) this.#use(overflow);
      seen.overflowPages += overflow?.pages ?? 0;
      onRecord(page, index, overflow && valueOf(this.#version, { page, index }, HEAD_BYTES));
    }
  }

  *#pages(refs: PageRef[], kind: TreeKind): IterableIterator<LmdbPage> {
    const { read, meta } = this.#version;
    const { pageSize } = meta;
    for (const { number } of refs) this.#use({ number, pages: 1 });
    for (const run of runsOf(
      refs.sort((one, other) => one.number - other.number),
      READ_BYTES_MAX / pageSize,
    )) {
      const first = run.at(0)?.number ?? 0;
      const last = run.at(-1)?.number ?? 0;
      const bytes = read(first * pageSize, (last - first + 1) * pageSize);
      for (const ref of run) {
        noteProgress();
        const own = bytes.subarray((ref.number - first) * pageSize, (ref.number - first + 1) * pageSize);
        // Copy branch pages: their keys are kept for a long time, and would otherwise pin the whole read buffer.
        yield new LmdbPage(ref.height > 1 ? Buffer.from(own) : own, ref, kind).checked(meta);
      }
    }
  }

  #use(run: Overflow): void {
    checkPlace(run, this.#version.meta);
    if (run.number + run.pages > this.#filePages)
      throw damage(`it ends before page ${run.number + run.pages - 1}`);
    for (let number = run.number; number < run.number + run.pages; number += 1) {
      if (this.#isUsed(number)) throw damage(`page ${number} is used twice`);
      const at = Math.floor(number / 8);
      this.#used[at] = (this.#used[at] ?? 0) | (1 << (number % 8));
    }
  }

  #isUsed(number: number): boolean {
    return ((this.#used[Math.floor(number / 8)] ?? 0) & (1 << (number % 8))) !== 0;
  }
}

/** Groups sorted pages that are near each other. */
function* runsOf(refs: readonly PageRef[], pagesMax: number): IterableIterator<readonly PageRef[]> {
  let run: PageRef[] = [];
  for (const ref of refs) {
    const first = run.at(0)?.number ?? ref.number;
    const last = run.at(-1)?.number ?? ref.number;
    if (ref.number - last > GAP_PAGES_MAX || ref.number - first >= pagesMax) {
      yield run;
      run = [];
    }
    run.push(ref);
  }
  yield run;
}

/**
 * Parses a free-list record: `u64 length │ entries`. An entry is a page number, 0 if unused, or a negated run length
 * followed by the run's first page.
 */
function* freeRunsIn(list: Buffer): IterableIterator<Overflow> {
  const entryAt = (index: number): number => {
    if (8 * index + 8 > list.length) throw damage('a record of its free list is too short');
    return Number(list.readBigInt64LE(8 * index));
  };
  const length = entryAt(0);
  if (length < 0) throw damage('a record of its free list has a wrong length');
  for (let index = 1; index <= length; index += 1) {
    const entry = entryAt(index);
    if (entry > 0) yield { number: entry, pages: 1 };
    else if (entry < 0) yield { number: entryAt((index += 1)), pages: -entry };
  }
}
