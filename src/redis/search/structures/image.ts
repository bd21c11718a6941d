/**
 * An *image* is the content of an index at one moment, as a list of numbers, texts and typed arrays. Each structure
 * writes its parts in `save`, and takes them back in the same order in `load`.
 *
 * Taking an image copies only the arrays that change in place. All others only grow, so the image shares them, and
 * stays valid while the index goes on.
 */
import { invariant } from '../../../common/invariant.ts';

/** Raise this whenever an image means something else: also if tokenizing, stemming, quantizing or graphs' sizes change. */
export const IMAGE_FORMAT = 3;

export const ARRAY_TYPES = [Uint8Array, Uint32Array, Float32Array, Float64Array] as const;

export type Numbers = Uint8Array | Uint32Array | Float32Array | Float64Array;

export interface ImageArray<A extends Numbers = Numbers> {
  readonly values: A;
  /** The number of values that are saved. A loaded array has zeros behind them. */
  readonly length: number;
  /** The length of the loaded array. */
  readonly capacity: number;
}

export interface Image {
  readonly numbers: ArrayLike<number>;
  readonly texts: readonly string[];
  readonly arrays: readonly ImageArray[];
}

export class ImageWriter implements Image {
  readonly numbers: number[] = [];
  readonly texts: string[] = [];
  readonly arrays: ImageArray[] = [];

  number(value: number): void {
    this.numbers.push(value);
  }

  text(value: string): void {
    this.texts.push(value);
  }

  list<Item>(items: readonly Item[], save: (item: Item) => void): void {
    this.number(items.length);
    for (const item of items) save(item);
  }

  /** For an array in which no value changes that is in use now. */
  share(values: Numbers, length = values.length): void {
    this.arrays.push({ values, length, capacity: values.length });
  }

  copy(values: Numbers, length = values.length): void {
    this.arrays.push({ values: values.slice(0, length), length, capacity: values.length });
  }
}

/** The memory of the image's arrays must be in the account of the index that takes them over. */
export class ImageReader {
  readonly #image: Image;
  readonly #next = { number: 0, text: 0, array: 0 };

  constructor(image: Image) {
    this.#image = image;
  }

  number(): number {
    return present(this.#image.numbers[this.#next.number++]);
  }

  text(): string {
    return present(this.#image.texts[this.#next.text++]);
  }

  list<Item>(load: (index: number) => Item): Item[] {
    return Array.from({ length: this.number() }, (_, index) => load(index));
  }

  array<A extends Numbers>(type: new (length: number) => A): ImageArray<A> {
    const { values, length, capacity } = present(this.#image.arrays[this.#next.array++]);
    invariant(values instanceof type, 'an image is loaded as it was saved');
    return { values, length, capacity };
  }
}

function present<Part>(part: Part | undefined): Part {
  invariant(part !== undefined, 'an image has all its parts');
  return part;
}
