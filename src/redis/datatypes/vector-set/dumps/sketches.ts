/**
 * Short stand-ins for vectors, from which the graph of a dump is built. A vector of up to 64 dimensions is its own
 * *sketch*. A longer one is folded: each component is added to one of 64 sums, with a random sign. This *count sketch*
 * keeps distances to within about a tenth, so a member costs the same time and memory at any number of dimensions.
 */
import { draw } from '../../../../common/memory/drawing.ts';
import { finalise } from '../../../../common/util/hash.ts';

const { imul } = Math;

const WIDTH_MAX = 64;

/** A sketch is scaled to this length. Then its numbers fit into 16 bits, and a squared distance into 31. */
const LENGTH = 16_000;

/** Returns an array with room for at least `length` numbers, which begins with those of `array`. */
export function withRoom<Numbers extends Int16Array | Int32Array>(
  array: Numbers,
  length: number,
  Kind: new (length: number) => Numbers,
): Numbers {
  if (length <= array.length) return array;
  const room = Math.ceil(1.5 * length);
  draw(room * array.BYTES_PER_ELEMENT);
  const larger = new Kind(room);
  larger.set(array);
  return larger;
}

export class Sketches {
  /** The numbers per sketch, which are a multiple of 4. */
  readonly #width: number;
  readonly #signs: Float32Array;
  readonly #sums = new Float64Array(WIDTH_MAX);
  #numbers = new Int16Array(0);
  #end = 0;

  constructor(dimensions: number) {
    this.#width = Math.min(WIDTH_MAX, 4 * Math.ceil(dimensions / 4));
    this.#signs = new Float32Array(dimensions).map((_, index) => 1 - 2 * (finalise(index) & 1));
  }

  /** The sketches are numbered from 0, in the order in which they are added. */
  add(direction: Float32Array): void {
    const width = this.#width;
    const signs = this.#signs;
    const sums = this.#sums;
    let squares = 0;
    for (let at = 0; at < width; at += 1) {
      let sum = 0;
      for (let index = at; index < signs.length; index += width)
        sum += (direction[index] ?? 0) * (signs[index] ?? 0);
      sums[at] = sum;
      squares += sum * sum;
    }
    const scale = LENGTH / Math.sqrt(squares);
    const numbers = (this.#numbers = withRoom(this.#numbers, this.#end + width, Int16Array));
    // A vector without a direction gives NaN, which is stored as 0.
    for (let at = 0; at < width; at += 1) numbers[this.#end + at] = (sums[at] ?? 0) * scale;
    this.#end += width;
  }

  /** The squared distance between two sketches. */
  distance(one: number, other: number): number {
    const numbers = this.#numbers;
    const width = this.#width;
    let sum = 0;
    for (let at = one * width, to = other * width, end = at + width; at < end; at += 4, to += 4) {
      // All places are in bounds.
      const first = (numbers[at] as number) - (numbers[to] as number);
      const second = (numbers[at + 1] as number) - (numbers[to + 1] as number);
      const third = (numbers[at + 2] as number) - (numbers[to + 2] as number);
      const fourth = (numbers[at + 3] as number) - (numbers[to + 3] as number);
      sum = (sum + imul(first, first) + imul(second, second) + imul(third, third) + imul(fourth, fourth)) | 0;
    }
    return sum;
  }
}
