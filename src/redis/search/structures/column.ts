/** A growable typed array that charges its memory to an account. */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { ImageReader, ImageWriter, Numbers } from './image.ts';

const CAPACITY_MIN = 16;

export class Column<A extends Numbers> {
  /** The backing array. It is replaced when the column grows, and may be longer than `length`. */
  values: A;
  length = 0;
  readonly #type: new (length: number) => A;
  readonly #memory: MemoryAccount;

  constructor(type: new (length: number) => A, memory: MemoryAccount) {
    this.#type = type;
    this.#memory = memory;
    this.values = new type(0);
  }

  at(index: number): number {
    return index < this.length ? (this.values[index] ?? 0) : 0;
  }

  push(value: number): void {
    this.set(this.length, value);
  }

  set(index: number, value: number): void {
    if (index >= this.values.length) this.reserve(index + 1);
    if (index >= this.length) this.length = index + 1;
    this.values[index] = value;
  }

  /** Appends `value` until the column has `length` elements. */
  padTo(length: number, value: number): void {
    if (length <= this.length) return;
    this.reserve(length + 1);
    this.values.fill(value, this.length, length);
    this.length = length;
  }

  /** Saves a column that is only appended to. */
  share(image: ImageWriter): void {
    image.share(this.values, this.length);
  }

  /** Saves a column that changes in place. */
  copy(image: ImageWriter): void {
    image.copy(this.values, this.length);
  }

  load(image: ImageReader): this {
    ({ values: this.values, length: this.length } = image.array(this.#type));
    return this;
  }

  /** Grows `values` to at least `capacity`, for a loop that writes to it directly and sets `length` itself. */
  reserve(capacity: number): void {
    const old = this.values;
    if (capacity <= old.length) return;
    // Jitter the growth factor, so that the columns of an index do not all reallocate at the same document.
    const factor = 1.5 + (this.#memory.bytes % 251) / 1000;
    const length = Math.max(capacity, Math.ceil(old.length * factor), CAPACITY_MIN);
    this.#memory.take((length - old.length) * old.BYTES_PER_ELEMENT);
    this.values = new this.#type(length);
    this.values.set(old);
  }
}
