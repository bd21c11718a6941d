/** The cut-off of a vector search: the distance beyond which a doc cannot be a result. */
import type { MemoryAccount } from '../../../common/memory/account.ts';

export interface Threshold {
  readonly value: number;
  /** Records an upper bound on the distance of one more doc. */
  offer(distance: number): void;
}

export const fixedThreshold = (value: number): Threshold => ({ value, offer: () => undefined });

/**
 * The largest of the `count` smallest distances, which are kept in a heap. Infinite until `count` distances have been
 * offered. This is not the heap of `results/sorting.ts`, whose comparison callback would slow down every scan.
 */
export class KthSmallest implements Threshold {
  value = Infinity;
  readonly #heap: Float64Array;

  constructor(count: number, memory: MemoryAccount) {
    memory.take(count * Float64Array.BYTES_PER_ELEMENT);
    this.#heap = new Float64Array(count).fill(Infinity);
  }

  offer(distance: number): void {
    if (distance < this.value) this.#replaceLargest(distance);
  }

  #replaceLargest(distance: number): void {
    const heap = this.#heap;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length) child += Number((heap[child + 1] ?? 0) > (heap[child] ?? 0));
      const larger = heap[child] ?? 0;
      if (larger <= distance) break;
      heap[at] = larger;
      at = child;
    }
    heap[at] = distance;
    this.value = heap[0] ?? 0;
  }
}
