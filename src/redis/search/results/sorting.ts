/**
 * A pausable top-k sort. Items are identified by their index in the input (their *place*). A heap holds the best items
 * so far, with the worst of them at its root.
 */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { DOCS_PER_STEP, type Work } from '../work.ts';

/** Compares the items at two places. The result is negative if `a` sorts before `b`. */
export type Comparison = (a: number, b: number) => number;

/** Sorts `length` items, and returns the places of the first `count`. The sort is stable. */
export function* sortedPlaces(
  length: number,
  count: number,
  compare: Comparison,
  memory: MemoryAccount,
): Work<Uint32Array> {
  const size = Math.min(length, count);
  if (size === 0) return new Uint32Array(0);
  memory.take(size * Uint32Array.BYTES_PER_ELEMENT);
  const heap = new Heap(size, length, compare);
  while (!heap.select()) yield;
  while (!heap.drain()) yield;
  return heap.places;
}

class Heap {
  readonly places: Uint32Array;
  readonly #length: number;
  readonly #compare: Comparison;
  /**
   * Whether to scan the input from its end. Input is often nearly sorted (by time, say), and few items enter the heap
   * if the best are read first.
   */
  readonly #isBackward: boolean;
  #size: number;
  #seen = 0;

  constructor(size: number, length: number, compare: Comparison) {
    this.places = new Uint32Array(size);
    this.#size = size;
    this.#length = length;
    this.#compare = compare;
    this.#isBackward = this.#isBefore(length - 1, 0);
  }

  /**
   * Feeds the next batch of items to the heap, which is built bottom-up. Returns true once all items have been read.
   */
  select(): boolean {
    const length = this.#length;
    const size = this.#size;
    let seen = this.#seen;
    for (let cost = 0; cost < DOCS_PER_STEP && seen < length; cost += 1, seen += 1) {
      const place = this.#isBackward ? length - 1 - seen : seen;
      if (seen < size) cost += this.#sink(place, size - 1 - seen);
      else if (this.#isBefore(place, this.places[0] ?? 0)) cost += this.#sink(place, 0);
    }
    this.#seen = seen;
    return seen === length;
  }

  /** Runs a batch of heapsort steps, each moving the worst item to the end. Returns true once `places` is sorted. */
  drain(): boolean {
    const { places } = this;
    for (let cost = 0; cost < DOCS_PER_STEP && this.#size > 1; cost += 1) {
      this.#size -= 1;
      const last = places[this.#size] ?? 0;
      places[this.#size] = places[0] ?? 0;
      cost += this.#sink(last, 0);
    }
    return this.#size === 1;
  }

  /** Sifts an item down from heap position `from`, and returns the number of comparisons. */
  #sink(place: number, from: number): number {
    const { places } = this;
    let at = from;
    let cost = 0;
    for (let child = 2 * at + 1; child < this.#size; child = 2 * at + 1) {
      cost += 2;
      if (child + 1 < this.#size && this.#isBefore(places[child] ?? 0, places[child + 1] ?? 0)) child += 1;
      const worse = places[child] ?? 0;
      if (!this.#isBefore(place, worse)) break;
      places[at] = worse;
      at = child;
    }
    places[at] = place;
    return cost;
  }

  #isBefore(a: number, b: number): boolean {
    return (this.#compare(a, b) || a - b) < 0;
  }
}
