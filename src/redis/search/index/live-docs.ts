/** A set of index docs, stored as a copy-on-write bitmap. */
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { isVisible } from './visible-docs.ts';

export class LiveDocs {
  bits: Uint32Array = new Uint32Array(0);
  count = 0;
  /** The total text length of the docs, which BM25 needs. */
  totalLength = 0;
  #isShared = false;

  has(docId: number): boolean {
    return isVisible(this.bits, docId);
  }

  add(docId: number, length: number): void {
    if (this.has(docId)) return;
    this.#flip(docId);
    this.count += 1;
    this.totalLength += length;
  }

  delete(docId: number, length: number): void {
    if (!this.has(docId)) return;
    this.#flip(docId);
    this.count -= 1;
    this.totalLength -= length;
  }

  /**
   * Returns a copy that shares this bitmap. The copy becomes invalid when this set changes, unless `preserve` is called
   * first.
   */
  borrow(): LiveDocs {
    const copy = new LiveDocs();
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

  save(image: ImageWriter): void {
    image.number(this.count);
    image.number(this.totalLength);
    image.copy(this.bits);
  }

  load(image: ImageReader): void {
    this.count = image.number();
    this.totalLength = image.number();
    this.bits = image.array(Uint32Array).values;
  }

  #flip(docId: number): void {
    const word = docId >>> 5;
    const old = this.bits;
    if (this.#isShared || word >= old.length) {
      this.bits = new Uint32Array(word < old.length ? old.length : word + (word >>> 2) + 1);
      this.bits.set(old);
      this.#isShared = false;
    }
    this.bits[word] = (this.bits[word] ?? 0) ^ (1 << (docId & 31));
  }
}
