/**
 * Maps each item id to the item's location: chunk, offset and length. The table is split into pages, so growing it
 * copies at most one page.
 */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { ImageReader, ImageWriter } from './image.ts';

const PAGE_BITS = 14;
const PAGE_MASK = (1 << PAGE_BITS) - 1;
const WIDTH = 3;
const NO_PAGE = new Uint32Array(0);

export class Extents {
  readonly #memory: MemoryAccount;
  #pages: Uint32Array[] = [];

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
  }

  chunkOf(id: number): number {
    return this.#pageOf(id)[(id & PAGE_MASK) * WIDTH] ?? 0;
  }

  offsetOf(id: number): number {
    return this.#pageOf(id)[(id & PAGE_MASK) * WIDTH + 1] ?? 0;
  }

  lengthOf(id: number): number {
    return this.#pageOf(id)[(id & PAGE_MASK) * WIDTH + 2] ?? 0;
  }

  set(id: number, chunk: number, offset: number, length: number): void {
    const at = (id & PAGE_MASK) * WIDTH;
    if (at >= this.#pageOf(id).length) this.#grow(id);
    const page = this.#pageOf(id);
    page[at] = chunk;
    page[at + 1] = offset;
    page[at + 2] = length;
  }

  /** `how`: extents that are set only once can be shared. */
  save(image: ImageWriter, how: 'share' | 'copy'): void {
    // The list may have gaps, which `Array.from` visits too.
    image.list(
      Array.from(this.#pages, (page?: Uint32Array) => page ?? NO_PAGE),
      (page) => image[how](page),
    );
  }

  load(image: ImageReader): void {
    this.#pages = image.list(() => image.array(Uint32Array).values);
  }

  #pageOf(id: number): Uint32Array {
    return this.#pages[id >>> PAGE_BITS] ?? NO_PAGE;
  }

  #grow(id: number): void {
    const old = this.#pageOf(id);
    const length = Math.min(2 * id + 4, PAGE_MASK + 1) * WIDTH;
    this.#memory.take((length - old.length) * old.BYTES_PER_ELEMENT);
    const page = new Uint32Array(length);
    page.set(old);
    this.#pages[id >>> PAGE_BITS] = page;
  }
}
