/**
 * The index of a NUMERIC field, and of the geohashes of a GEO field. A *row* is the number of a document version. The
 * values are stored twice: by value, to find the rows in a range, and by row, to test the few candidates that the
 * query's other conditions have left.
 */
import { noteProgress } from '../../../common/progress.ts';
import type { RowList } from '../index/visible-rows.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import { filtered, ordered, restricted, type Scope } from '../structures/row-lists.ts';
import { ROWS_PER_STEP, type Work } from '../work.ts';
import { type Bucket, Buckets, isInRange, type Range } from './buckets.ts';

export interface Selection {
  readonly ranges: readonly Range[];
  /** An extra predicate on the numbers in the ranges. It should take no more than about 0.1 µs per call. */
  readonly test?: (value: number) => boolean;
}

const TESTS_PER_STEP = 1024;
const BUCKETS_PER_STEP = 1024;

export class NumericIndex {
  readonly #buckets: Buckets;
  /** `#numbers` holds the numbers of all rows, concatenated. `#ends` holds each row's end offset in `#numbers`. */
  readonly #numbers: Column<Float64Array>;
  readonly #ends: Column<Uint32Array>;

  constructor(memory: MemoryAccount) {
    this.#buckets = new Buckets(memory);
    this.#numbers = new Column<Float64Array>(Float64Array, memory);
    this.#ends = new Column<Uint32Array>(Uint32Array, memory);
  }

  add(row: number, values: readonly number[]): void {
    this.#ends.padTo(row, this.#numbers.length);
    for (const value of values) {
      noteProgress();
      this.#numbers.push(value);
      this.#buckets.add(value, row);
    }
    this.#ends.push(this.#numbers.length);
  }

  /** An upper bound on the number of matching rows. */
  estimate(range: Range): number {
    return this.#buckets.covering(range).reduce((sum, { rows }) => sum + rows.length, 0);
  }

  match(range: Range, among: RowList | undefined, snapshot: Scope): Work<RowList> {
    return this.select({ ranges: [range] }, among, snapshot);
  }

  *select(selection: Selection, among: RowList | undefined, snapshot: Scope): Work<RowList> {
    const { ranges, test } = selection;
    if (among !== undefined && among.length < ranges.reduce((sum, range) => sum + this.estimate(range), 0)) {
      const numbersPerRow = Math.max(1, this.#numbers.length / this.#ends.length);
      const step = Math.ceil((test ? TESTS_PER_STEP : ROWS_PER_STEP) / numbersPerRow);
      return yield* filtered(
        among,
        (rows, target) => this.#copySelected(rows, target, selection),
        snapshot,
        step,
      );
    }
    const parts = yield* this.#partsOf(selection, snapshot);
    return yield* restricted(yield* ordered(parts, snapshot), among, snapshot);
  }

  *#partsOf({ ranges, test }: Selection, { memory }: Scope): Work<Uint32Array[]> {
    const parts: Uint32Array[] = [];
    for (const range of ranges) {
      const buckets = this.#buckets.covering(range);
      for (const bucket of buckets) {
        const isWhole = test === undefined && bucket !== buckets[0] && bucket !== buckets.at(-1);
        parts.push(
          isWhole ? bucket.rows.values.subarray(0, bucket.rows.length) : rowsIn(bucket, range, test, memory),
        );
        if (test !== undefined || parts.length % BUCKETS_PER_STEP === 0) yield;
      }
    }
    return parts;
  }

  #copySelected(rows: RowList, target: Uint32Array, selection: Selection): number {
    const numbers = this.#numbers.values;
    const ends = this.#ends.values;
    let length = 0;
    for (let index = 0; index < rows.length; index += 1) {
      const row = rows[index] ?? 0;
      if (row >= this.#ends.length) break;
      const end = ends[row] ?? 0;
      let at = row === 0 ? 0 : (ends[row - 1] ?? 0);
      while (at < end && !isSelected(numbers[at] ?? 0, selection)) at += 1;
      if (at < end) target[length++] = row;
    }
    return length;
  }
}

function isSelected(value: number, { ranges, test }: Selection): boolean {
  for (const range of ranges) if (isInRange(value, range)) return test === undefined || test(value);
  return false;
}

function rowsIn(
  { numbers, rows }: Bucket,
  range: Range,
  test: Selection['test'],
  memory: MemoryAccount,
): Uint32Array {
  const { values, length } = numbers;
  const found: number[] = [];
  for (let at = 0; at < length; at += 1) {
    const value = values[at] ?? 0;
    if (isInRange(value, range) && (test === undefined || test(value))) found.push(rows.at(at));
  }
  memory.take(found.length * Uint32Array.BYTES_PER_ELEMENT);
  return new Uint32Array(found);
}
