/**
 * Finger search: looks up the keys on another tree's pages, starting from the last one found. Keys that come in order take
 * a few comparisons each, and no object. Keys in any other order are found too, from the root.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import type { PackedElements } from '../packed.ts';
import { isAt } from './path.ts';
import type { Tree } from './tree.ts';

export class Finger {
  /** Where the key is, after `find` has returned true. */
  page: PackedElements;
  place = 0;
  readonly #tree: Tree;

  /** The tree must be sorted, and must not change while the finger is in use. */
  constructor(tree: Tree) {
    this.#tree = tree;
    this.page = tree.pathTo(EMPTY).page.items;
  }

  /** Whether the tree has the first text of this element as a key. */
  find(other: PackedElements, otherPlace: number): boolean {
    const { page } = this;
    const key = other.partAt(otherPlace);
    for (let place = this.place; place < page.size; place += 1) {
      const order = page.compareWithPart(place, key);
      if (order < 0) continue;
      const isAbovePrevious = place > this.place || (place > 0 && page.compareWithPart(place - 1, key) < 0);
      if (order > 0 && !isAbovePrevious) break;
      this.place = place;
      return order === 0;
    }
    return this.#descend(other.textAt(otherPlace));
  }

  #descend(key: Buffer): boolean {
    const step = this.#tree.pathTo(key);
    this.page = step.page.items;
    this.place = step.place;
    return isAt(step, key);
  }
}
