/** A view of a list of items that skips some positions. Skipped items are not read. */
import { addAll } from '../../../common/util/add-to.ts';
import { countWhile } from '../../keyspace/packed.ts';
import { boundsOf, type Items } from '../../keyspace/pages/items.ts';
import { bytesOfItem, type Listable } from '../../keyspace/reply-part.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';

export class ItemsWithout<Item extends Listable> implements Items<Item> {
  readonly length: number;
  readonly #all: Items<Item>;
  readonly #skipped: readonly number[];

  /** `skipped` must be in ascending order. */
  constructor(all: Items<Item>, skipped: readonly number[]) {
    this.length = all.length - skipped.length;
    this.#all = all;
    this.#skipped = skipped;
  }

  at(index: number): Item | undefined {
    const place = index < 0 ? this.length + index : index;
    return place < 0 ? undefined : this.#all.at(place + this.#skippedBefore(place));
  }

  slice(first?: number, last?: number): readonly Item[] {
    const [from, to] = boundsOf(this.length, first, last);
    const found: Item[] = [];
    const budget = new ResultBudget(Math.max(0, to - from));
    for (let place = from; place < to; place = from + found.length) {
      const skipped = this.#skippedBefore(place);
      const run = this.#all.slice(
        place + skipped,
        Math.min(to + skipped, this.#skipped[skipped] ?? Infinity),
      );
      for (const item of run) budget.add(bytesOfItem(item));
      addAll(found, run);
    }
    return found;
  }

  every(goesOn: (item: Item) => boolean): boolean {
    let place = -1;
    let skipped = 0;
    return this.#all.every((item) => {
      place += 1;
      if (place !== this.#skipped[skipped]) return goesOn(item);
      skipped += 1;
      return true;
    });
  }

  /** The number of skipped items before position `place` of this view. */
  #skippedBefore(place: number): number {
    const skipped = this.#skipped;
    return countWhile(skipped.length, (index) => (skipped[index] ?? 0) - index <= place);
  }
}
