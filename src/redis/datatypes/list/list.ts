/** A list as commands see it. A `place` is a zero-based index from the left. */
import type { Elements } from '../../keyspace/elements.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
import { PackedElements } from '../../keyspace/packed.ts';
import {
  asOnePage,
  boundsOf,
  type ItemAt,
  type Items,
  PagedItems,
  type Visited,
} from '../../keyspace/pages/items.ts';
import { listType } from './type.ts';

export type End = 'left' | 'right';

const textAt: ItemAt<Buffer> = (elements, place) => elements.textAt(place);

export class List implements Elements {
  static readonly type = listType;
  readonly #storage: CollectionStorage;

  constructor(storage: CollectionStorage) {
    this.#storage = storage;
  }

  get size(): number {
    return this.#storage.size;
  }

  /** The raw pages of the list, so that they can be searched without decoding. */
  get pages(): Visited {
    const { form } = this.#storage;
    return form instanceof PackedElements ? asOnePage(form) : form.elements;
  }

  /** The elements, from left to right. */
  get texts(): Items<Buffer> {
    return new PagedItems(this.pages, textAt);
  }

  /** Pushes the elements one by one, so the last of `texts` becomes the new head or tail. */
  push(end: End, texts: readonly Buffer[]): void {
    for (const text of texts) this.insert(end === 'left' ? 0 : this.size, text);
  }

  /** Removes up to `count` elements from one end, and returns them in the order in which they were popped. */
  pop(end: End, count: number): readonly Buffer[] {
    const { size } = this;
    const [from, to] = end === 'left' ? [0, Math.min(count, size)] : [Math.max(0, size - count), size];
    const taken = this.texts.slice(from, to);
    this.#cut(from, to);
    return end === 'left' ? taken : taken.toReversed();
  }

  replace(place: number, text: Buffer): void {
    const form = this.#storage.use();
    if (form instanceof PackedElements) form.put(place, place + 1, [text]);
    else form.elements.replace(place, [text]);
    this.#storage.noteChange(text.length);
  }

  /** Inserts before the element that is now at `place`. */
  insert(place: number, text: Buffer): void {
    const form = this.#storage.use();
    if (form instanceof PackedElements) form.put(place, place, [text]);
    else form.elements.insert(place, [text]);
    this.#storage.noteChange(text.length);
  }

  /** `places` must be in descending order. Adjacent elements are removed in one cut. */
  remove(places: readonly number[]): void {
    let count = 0;
    for (const [index, place] of places.entries()) {
      count += 1;
      if (places[index + 1] === place - 1) continue;
      this.#cut(place, place + count);
      count = 0;
    }
  }

  /** Keeps only the elements that `slice(first, last)` would return. */
  keep(first?: number, last?: number): void {
    const { size } = this;
    const [from, to] = boundsOf(size, first, last);
    this.#cut(Math.max(from, to), size);
    this.#cut(0, Math.min(from, this.size));
  }

  #cut(from: number, to: number): void {
    const form = this.#storage.use();
    (form instanceof PackedElements ? form : form.elements).cut(from, to);
    this.#storage.noteChange();
  }
}
