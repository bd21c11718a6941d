/** A set of index rows, stored as a copy-on-write bitmap. */
import { isVisible } from './visible-rows.ts';

export class LiveRows {
  bits = new Uint32Array(0);
  count = 0;
  /** The total text length of the rows, which BM25 needs. */
  totalLength = 0;
  #isShared = false;

  has(row: number): boolean {
    return isVisible(this.bits, row);
  }

  add(row: number, length: number): void {
    if (this.has(row)) return;
    this.#flip(row);
    this.count += 1;
    this.totalLength += length;
  }

  delete(row: number, length: number): void {
    if (!this.has(row)) return;
    this.#flip(row);
    this.count -= 1;
    this.totalLength -= length;
  }

  /**
   * Returns a copy that shares this bitmap. The copy becomes invalid when this set changes, unless `preserve` is called
   * first.
   */
  borrow(): LiveRows {
    const copy = new LiveRows();
    copy.bits = this.bits;
    copy.count = this.count;
    copy.totalLength = this.totalLength;
    copy.#isShared = true;
    return copy;
  }

  /** Keeps borrowed copies valid, by copy-on-write. Most queries end before the next write, and so cause no copying. */
  preserve(): void {
    this.#isShared = true;
  }

  #flip(row: number): void {
    const word = row >>> 5;
    const old = this.bits;
    if (this.#isShared || word >= old.length) {
      this.bits = new Uint32Array(word < old.length ? old.length : word + (word >>> 2) + 1);
      this.bits.set(old);
      this.#isShared = false;
    }
    this.bits[word] = (this.bits[word] ?? 0) ^ (1 << (row & 31));
  }
}
