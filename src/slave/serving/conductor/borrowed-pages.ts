/**
 * The pages that a round has borrowed or made, and the tree that each belongs to (protocol, Y4 and Y11). A page's id
 * does not tell its partition, so a page is placed by the record or the page that leads to it.
 */
import type { Partition } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Deque } from '../../../common/util/deque.ts';
import { idsBelow, type PageId } from '../../../redis/keyspace/pages/page.ts';

export interface Tree {
  /** Where the tree's old pages are stored. Undefined for a tree that this round has made. */
  readonly partition: Partition | undefined;
  /** The origin of the database whose key has the tree. */
  readonly origin?: number;
  /** Pages that are known to exist, in the order of their discovery. Some may have been lent since. */
  readonly unlent: Deque<PageId>;
}

export class BorrowedPages {
  readonly #trees = new Map<PageId, Tree>();
  readonly #lent = new Map<PageId, Buffer>();
  readonly #made = new Set<PageId>();

  treeOf(id: PageId): Tree | undefined {
    return this.#trees.get(id);
  }

  lent(id: PageId): Buffer | undefined {
    return this.#lent.get(id);
  }

  isMade(id: PageId): boolean {
    return this.#made.has(id);
  }

  noteRoot(root: PageId, partition: Partition, origin: number): void {
    if (!this.#trees.has(root)) this.#trees.set(root, { partition, origin, unlent: new Deque() });
  }

  /** A page that nothing known leads to is ignored, and is asked for again if it is needed. */
  noteLent(id: PageId, bytes: Buffer): void {
    const tree = this.#trees.get(id);
    if (tree === undefined || this.#lent.has(id)) return;
    this.#lent.set(id, bytes);
    for (const below of idsBelow(bytes)) {
      this.#trees.set(below, tree);
      tree.unlent.push(below);
    }
  }

  /** Up to `count` pages of this page's tree that were not lent yet. Each is returned only once. */
  takeUnlent(id: PageId, count: number): readonly PageId[] {
    const unlent = this.#trees.get(id)?.unlent;
    const ids: PageId[] = [];
    for (let next; ids.length < count && (next = unlent?.shift()) !== undefined;)
      if (!this.#lent.has(next)) ids.push(next);
    return ids;
  }

  /**
   * Places the new pages among those that one command has written. Such a page is in the tree of its parent or of a child.
   * If it has neither, it is the root of a new tree.
   */
  place(written: ReadonlyMap<PageId, Buffer>): void {
    const parents = new Map<PageId, PageId>();
    for (const [id, bytes] of written) {
      noteProgress();
      if (!this.#trees.has(id)) this.#made.add(id);
      for (const below of idsBelow(bytes)) parents.set(below, id);
    }
    const spread = (id: PageId, tree: Tree): void => {
      this.#trees.set(id, tree);
      const bytes = written.get(id);
      for (const below of bytes === undefined ? [] : idsBelow(bytes))
        if (!this.#trees.has(below)) spread(below, tree);
      const parent = parents.get(id);
      if (parent !== undefined && !this.#trees.has(parent)) spread(parent, tree);
    };
    for (const id of [...written.keys(), ...parents.keys()]) {
      const tree = this.#trees.get(id);
      if (tree !== undefined) spread(id, tree);
    }
    for (const id of written.keys())
      if (!this.#trees.has(id)) spread(id, { partition: undefined, unlent: new Deque() });
  }
}
