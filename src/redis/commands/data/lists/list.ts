/** A list as commands see it. Places are counted from the left. */
import type { Collection } from '../../../../common/collection.ts';
import { EMPTY } from '../../../../common/empty.ts';
import type { Elements, Kind } from '../elements.ts';
import { type Items, itemsOn, boundsOf } from '../pages/items.ts';
import type { Large } from '../pages/large.ts';
import type { Element } from '../packed.ts';

export type End = 'left' | 'right';

export interface List extends Elements {
  /** From left to right. */
  readonly texts: Items<Buffer>;
  /** One after the other, so that the last one is at the end. */
  push(end: End, texts: readonly Buffer[]): void;
  /** Takes up to so many away, the one at the end first. */
  pop(end: End, count: number): readonly Buffer[];
  replace(place: number, text: Buffer): void;
  /** Before what is at this place now. */
  insert(place: number, text: Buffer): void;
  /** `places`: in rising order. */
  remove(places: readonly number[]): void;
  /** Removes what `slice` would not give. */
  keep(from?: number, to?: number): void;
}

export const List: Kind<List> = {
  type: 'list',
  small: (held) => new SmallList(held),
  large: (held) => new LargeList(held),
};

/** Each change makes an array anew: that is little beside the record, which is read and written as a whole. */
class SmallList implements List {
  isChanged = false;
  #texts: readonly Buffer[];

  constructor({ texts }: Collection) {
    this.#texts = texts;
  }

  get size(): number {
    return this.#texts.length;
  }

  get texts(): readonly Buffer[] {
    return this.#texts;
  }

  #become(texts: readonly Buffer[]): void {
    this.#texts = texts;
    this.isChanged = true;
  }

  push(end: End, texts: readonly Buffer[]): void {
    this.#become(end === 'left' ? [...texts.toReversed(), ...this.#texts] : [...this.#texts, ...texts]);
  }

  pop(end: End, count: number): readonly Buffer[] {
    const at = end === 'left' ? Math.min(count, this.size) : Math.max(0, this.size - count);
    const [left, right] = [this.#texts.slice(0, at), this.#texts.slice(at)];
    this.#become(end === 'left' ? right : left);
    return end === 'left' ? left : right.toReversed();
  }

  replace(place: number, text: Buffer): void {
    this.#become(this.#texts.with(place, text));
  }

  insert(place: number, text: Buffer): void {
    this.#become(this.#texts.toSpliced(place, 0, text));
  }

  remove(places: readonly number[]): void {
    const removed = new Set(places);
    this.#become(this.#texts.filter((_, place) => !removed.has(place)));
  }

  keep(from?: number, to?: number): void {
    this.#become(this.#texts.slice(from, to));
  }

  toCollection(): Collection {
    return { type: List.type, isOutgrown: false, texts: this.#texts, scores: [] };
  }
}

const textIn = ([text = EMPTY]: Element): Buffer => text;

class LargeList implements List {
  isChanged = false;
  readonly #held: Large;

  constructor(held: Large) {
    this.#held = held;
  }

  get size(): number {
    return this.#held.elements.size;
  }

  get texts(): Items<Buffer> {
    return itemsOn(this.#held.elements, textIn);
  }

  push(end: End, texts: readonly Buffer[]): void {
    for (const text of texts) this.insert(end === 'left' ? 0 : this.size, text);
  }

  pop(end: End, count: number): readonly Buffer[] {
    const { size } = this;
    const [from, to] = end === 'left' ? [0, Math.min(count, size)] : [Math.max(0, size - count), size];
    const taken = this.texts.slice(from, to);
    this.#cut(from, to);
    return end === 'left' ? taken : taken.toReversed();
  }

  replace(place: number, text: Buffer): void {
    this.#held.elements.replace(place, [text]);
    this.isChanged = true;
  }

  insert(place: number, text: Buffer): void {
    this.#held.elements.insert(place, [text]);
    this.isChanged = true;
  }

  remove(places: readonly number[]): void {
    for (const place of places.toReversed()) this.#cut(place, place + 1);
  }

  keep(first?: number, last?: number): void {
    const { size } = this;
    const [from, to] = boundsOf(size, first, last);
    this.#cut(Math.max(from, to), size);
    this.#cut(0, Math.min(from, this.size));
  }

  #cut(from: number, to: number): void {
    this.#held.elements.cut(from, to);
    this.isChanged = true;
  }

  toCollection(): Large {
    return this.#held;
  }
}
