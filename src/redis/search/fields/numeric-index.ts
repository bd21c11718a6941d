/**
 * The index of a NUMERIC field, and of the geohashes of a GEO field. A *doc id* is the number of a document version.
 * The values are stored twice: by value, to find the docs in a range, and by doc id, to test the few candidates that
 * the query's other conditions have left.
 */
import type { DocIdList } from '../index/visible-docs.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { filtered, ordered, restricted, type Scope } from '../structures/doc-id-lists.ts';
import { DOCS_PER_STEP, VALUES_PER_STEP, type Work } from '../work.ts';
import { type Bucket, NumericBuckets, isInRange, type Range } from './buckets.ts';

export interface Selection {
  readonly ranges: readonly Range[];
  /** An extra predicate on the numbers in the ranges. It should take no more than about 0.1 µs per call. */
  readonly test?: (value: number) => boolean;
}

const TESTS_PER_STEP = 1024;
const BUCKETS_PER_STEP = 1024;

export class NumericIndex {
  readonly #buckets: NumericBuckets;
  /** `#numbers` holds the numbers of all docs, concatenated. `#ends` holds each doc's end offset in `#numbers`. */
  readonly #numbers: Column<Float64Array>;
  readonly #ends: Column<Uint32Array>;

  constructor(memory: MemoryAccount) {
    this.#buckets = new NumericBuckets(memory);
    this.#numbers = new Column<Float64Array>(Float64Array, memory);
    this.#ends = new Column<Uint32Array>(Uint32Array, memory);
  }

  *add(docId: number, values: Iterable<number>): Work {
    this.#ends.padTo(docId, this.#numbers.length);
    let count = 0;
    for (const value of values) {
      this.#numbers.push(value);
      this.#buckets.add(value, docId);
      if ((count += 1) % VALUES_PER_STEP === 0) yield;
    }
    this.#ends.push(this.#numbers.length);
  }

  /** An upper bound on the number of matching docs. */
  estimate(range: Range): number {
    return this.#buckets.covering(range).reduce((sum, { docIds }) => sum + docIds.length, 0);
  }

  match(range: Range, among: DocIdList | undefined, snapshot: Scope): Work<DocIdList> {
    return this.select({ ranges: [range] }, among, snapshot);
  }

  *select(selection: Selection, among: DocIdList | undefined, snapshot: Scope): Work<DocIdList> {
    const { ranges, test } = selection;
    if (among !== undefined && among.length < ranges.reduce((sum, range) => sum + this.estimate(range), 0)) {
      const numbersPerDoc = Math.max(1, this.#numbers.length / this.#ends.length);
      const step = Math.ceil((test ? TESTS_PER_STEP : DOCS_PER_STEP) / numbersPerDoc);
      return yield* filtered(
        among,
        (docIds, target) => this.#copySelected(docIds, target, selection),
        snapshot,
        step,
      );
    }
    const parts = yield* this.#partsOf(selection, snapshot);
    return yield* restricted(yield* ordered(parts, snapshot), among, snapshot);
  }

  save(image: ImageWriter): void {
    this.#buckets.save(image);
    this.#numbers.share(image);
    this.#ends.share(image);
  }

  load(image: ImageReader): void {
    this.#buckets.load(image);
    this.#numbers.load(image);
    this.#ends.load(image);
  }

  *#partsOf({ ranges, test }: Selection, { memory }: Scope): Work<Uint32Array[]> {
    const parts: Uint32Array[] = [];
    for (const range of ranges) {
      const buckets = this.#buckets.covering(range);
      for (const bucket of buckets) {
        const isWhole = test === undefined && bucket !== buckets[0] && bucket !== buckets.at(-1);
        parts.push(
          isWhole
            ? bucket.docIds.values.subarray(0, bucket.docIds.length)
            : docIdsIn(bucket, range, test, memory),
        );
        if (test !== undefined || parts.length % BUCKETS_PER_STEP === 0) yield;
      }
    }
    return parts;
  }

  #copySelected(docIds: DocIdList, target: Uint32Array, selection: Selection): number {
    const numbers = this.#numbers.values;
    const ends = this.#ends.values;
    let length = 0;
    for (let index = 0; index < docIds.length; index += 1) {
      const docId = docIds[index] ?? 0;
      if (docId >= this.#ends.length) break;
      const end = ends[docId] ?? 0;
      let at = docId === 0 ? 0 : (ends[docId - 1] ?? 0);
      while (at < end && !isSelected(numbers[at] ?? 0, selection)) at += 1;
      if (at < end) target[length++] = docId;
    }
    return length;
  }
}

function isSelected(value: number, { ranges, test }: Selection): boolean {
  for (const range of ranges) if (isInRange(value, range)) return test === undefined || test(value);
  return false;
}

function docIdsIn(
  { numbers, docIds }: Bucket,
  range: Range,
  test: Selection['test'],
  memory: MemoryAccount,
): Uint32Array {
  const { values, length } = numbers;
  const found: number[] = [];
  for (let at = 0; at < length; at += 1) {
    const value = values[at] ?? 0;
    if (isInRange(value, range) && (test === undefined || test(value))) found.push(docIds.at(at));
  }
  memory.take(found.length * Uint32Array.BYTES_PER_ELEMENT);
  return new Uint32Array(found);
}
