/**
 * Records where terms occur in documents. An *occurrence* packs a word position and a text field number into 30
 * bits. A *posting* is an integer that represents all occurrences of one term in one doc. Most terms occur once per
 * doc, and the posting then holds that occurrence inline. Otherwise its low bit is set, and it points into an array
 * that holds the count, the weighted frequency and the occurrences.
 */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';

/** An index has at most 128 text fields. */
const FIELD_BITS = 7;
const FIELD_MASK = (1 << FIELD_BITS) - 1;

/** Word positions are clamped to this maximum. */
const POSITION_MAX = 2 ** (30 - FIELD_BITS) - 1;

/** The cap on term frequencies and document lengths: 24 bits, as in RediSearch. */
export const FREQUENCY_MAX = 2 ** 24 - 1;

const FREQUENCY = 1;
const HEADER = 2;

/** An array indexed by text field number. */
export type ByField<Value> = readonly Value[];

export const occurrenceOf = (position: number, field: number): number =>
  (Math.min(position, POSITION_MAX) << FIELD_BITS) | field;

export const fieldOf = (occurrence: number): number => occurrence & FIELD_MASK;

const positionOf = (occurrence: number): number => occurrence >>> FIELD_BITS;

export const singlePostingOf = (occurrence: number): number => occurrence << 1;

export const isStored = (posting: number): boolean => (posting & 1) === 1;

export class Occurrences {
  readonly #store: Column<Uint32Array>;

  constructor(memory: MemoryAccount) {
    this.#store = new Column(Uint32Array, memory);
  }

  /** Returns an empty posting with room for `count` occurrences. */
  reserve(count: number): number {
    const at = this.#store.length;
    this.#store.set(at + HEADER + count - 1, 0);
    return at * 2 + 1;
  }

  append(posting: number, occurrence: number, weight: number): void {
    const { values } = this.#store;
    const at = posting >>> 1;
    const count = values[at] ?? 0;
    values[at] = count + 1;
    values[at + FREQUENCY] = Math.min((values[at + FREQUENCY] ?? 0) + weight, FREQUENCY_MAX);
    values[at + HEADER + count] = occurrence;
  }

  countOf(posting: number): number {
    return isStored(posting) ? (this.#store.values[posting >>> 1] ?? 0) : 1;
  }

  /** Copies the posting's word positions, in ascending order, to `target` at offset `from`. */
  copyPositions(posting: number, target: Uint32Array, from: number): void {
    const count = this.countOf(posting);
    for (let index = 0; index < count; index++) target[from + index] = positionOf(this.#at(posting, index));
  }

  save(image: ImageWriter): void {
    this.#store.share(image);
  }

  load(image: ImageReader): void {
    this.#store.load(image);
  }

  #at(posting: number, index: number): number {
    return isStored(posting) ? (this.#store.values[(posting >>> 1) + HEADER + index] ?? 0) : posting >>> 1;
  }

  /** The term frequency, with each occurrence weighted by its field. */
  frequencyOf(posting: number, weights: ByField<number>): number {
    const at = posting >>> 1;
    return (isStored(posting) ? this.#store.values[at + FREQUENCY] : weights[fieldOf(at)]) ?? 0;
  }

  isInFields(posting: number, fields: ByField<boolean>): boolean {
    const count = this.countOf(posting);
    for (let index = 0; index < count; index++) {
      if (fields[fieldOf(this.#at(posting, index))] === true) return true;
    }
    return false;
  }
}
