/**
 * Stores (number, doc id) pairs in buckets that cover ascending ranges of numbers. Within a bucket, pairs are in
 * insertion order.
 *
 * Buckets are append-only. A full bucket is replaced by two new ones and left unchanged, so a paused query can keep
 * using the buckets that it already holds.
 */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';

const BUCKET_LENGTH_MAX = 1024;
/** The heap overhead of one bucket. */
const BUCKET_BYTES = 560;

export interface Bucket {
  readonly numbers: Column<Float64Array>;
  readonly docIds: Column<Uint32Array>;
}

export interface Range {
  readonly min: number;
  readonly max: number;
  readonly includesMin: boolean;
  readonly includesMax: boolean;
}

export const isInRange = (value: number, range: Range): boolean =>
  (range.includesMin ? value >= range.min : value > range.min) &&
  (range.includesMax ? value <= range.max : value < range.max);

export class NumericBuckets {
  readonly #memory: MemoryAccount;
  #buckets: Bucket[] = [];
  /** The boundary value between each bucket and the next. Both buckets may contain that value. */
  #bounds: number[] = [];

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
  }

  add(value: number, docId: number): void {
    const index = this.#boundsBelow(value, true);
    const bucket = (this.#buckets[index] ??= this.#newBucket(0));
    bucket.numbers.push(value);
    bucket.docIds.push(docId);
    if (bucket.docIds.length === BUCKET_LENGTH_MAX) this.#split(bucket, index);
  }

  /** The buckets that overlap the range. Only the first and the last can contain numbers outside it. */
  covering({ min, max, includesMin, includesMax }: Range): readonly Bucket[] {
    return this.#buckets.slice(this.#boundsBelow(min, !includesMin), this.#boundsBelow(max, includesMax) + 1);
  }

  save(image: ImageWriter): void {
    image.list(this.#buckets, ({ numbers, docIds }) => {
      numbers.share(image);
      docIds.share(image);
    });
    image.list(this.#bounds, (bound) => image.number(bound));
  }

  load(image: ImageReader): void {
    this.#buckets = image.list(() => {
      const { numbers, docIds } = this.#newBucket(0);
      return { numbers: numbers.load(image), docIds: docIds.load(image) };
    });
    this.#bounds = image.list(() => image.number());
  }

  #boundsBelow(value: number, countsEqual: boolean): number {
    let low = 0;
    let high = this.#bounds.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const bound = this.#bounds[middle] ?? 0;
      if (bound < value || (countsEqual && bound === value)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #split({ numbers, docIds }: Bucket, index: number): void {
    const half = BUCKET_LENGTH_MAX / 2;
    const sorted = numbers.values.slice(0, numbers.length).sort();
    const median = sorted[half] ?? 0;
    const lower = this.#newBucket(half);
    const upper = this.#newBucket(half);
    let lowerMedians = half - sorted.indexOf(median);
    for (let at = 0; at < numbers.length; at += 1) {
      const value = numbers.at(at);
      const target = value < median || (value === median && lowerMedians-- > 0) ? lower : upper;
      target.numbers.push(value);
      target.docIds.push(docIds.at(at));
    }
    this.#buckets.splice(index, 1, lower, upper);
    this.#bounds.splice(index, 0, median);
    this.#memory.release(numbers.values.byteLength + docIds.values.byteLength + BUCKET_BYTES);
  }

  #newBucket(capacity: number): Bucket {
    this.#memory.take(BUCKET_BYTES);
    const numbers = new Column<Float64Array>(Float64Array, this.#memory);
    const docIds = new Column<Uint32Array>(Uint32Array, this.#memory);
    numbers.reserve(capacity);
    docIds.reserve(capacity);
    return { numbers, docIds };
  }
}
