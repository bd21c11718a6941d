/**
 * A collection of append-only lists of 32-bit values, addressed by list number. Short lists share chunks, in blocks
 * whose sizes are powers of two, and a long list has its own chunk. A block that a list has outgrown is never reused,
 * because a paused query may still read it.
 */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Extents } from './extents.ts';
import type { ImageReader, ImageWriter } from './image.ts';

const SHARED_LENGTH_MAX = 128;
const CHUNK_LENGTH_MAX = 1 << 16;
const VALUE_BYTES = 4;
/** The heap overhead of a typed array, excluding its elements. */
const ARRAY_BYTES = 200;
const NONE = new Uint32Array(0);

export class PostingLists {
  readonly #memory: MemoryAccount;
  readonly #extents: Extents;
  #chunks: Uint32Array[] = [NONE];
  /** The chunk from which blocks are taken, and how much of it is used. */
  #shared = 0;
  #used = 0;

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
    this.#extents = new Extents(memory);
  }

  lengthOf(list: number): number {
    return this.#extents.lengthOf(list);
  }

  /** Returns a view of the list's current values. The view stays valid, but does not show values pushed later. */
  of(list: number): Uint32Array {
    const offset = this.#extents.offsetOf(list);
    return this.#chunkOf(list).subarray(offset, offset + this.lengthOf(list));
  }

  lastOf(list: number): number | undefined {
    const length = this.lengthOf(list);
    return length === 0 ? undefined : this.#chunkOf(list)[this.#extents.offsetOf(list) + length - 1];
  }

  push(list: number, value: number): void {
    const extents = this.#extents;
    const length = extents.lengthOf(list);
    if (length < SHARED_LENGTH_MAX) {
      if ((length & (length - 1)) === 0) this.#moveToBlock(list, length);
    } else if (length === SHARED_LENGTH_MAX || length === this.#chunkOf(list).length) {
      this.#moveToOwnChunk(list, length);
    }
    const offset = extents.offsetOf(list);
    this.#chunkOf(list)[offset + length] = value;
    extents.set(list, extents.chunkOf(list), offset, length + 1);
  }

  save(image: ImageWriter): void {
    image.number(this.#shared);
    image.number(this.#used);
    image.list(this.#chunks, (chunk) => image.share(chunk));
    this.#extents.save(image, 'copy');
  }

  load(image: ImageReader): void {
    this.#shared = image.number();
    this.#used = image.number();
    this.#chunks = image.list(() => image.array(Uint32Array).values);
    this.#memory.take((this.#chunks.length - 1) * ARRAY_BYTES);
    this.#extents.load(image);
  }

  #chunkOf(list: number): Uint32Array {
    return this.#chunks[this.#extents.chunkOf(list)] ?? NONE;
  }

  #moveToBlock(list: number, length: number): void {
    const capacity = Math.max(1, 2 * length);
    let target = this.#chunks[this.#shared] ?? NONE;
    if (this.#used + capacity > target.length) {
      target = this.#allocate(Math.min(2 * target.length + SHARED_LENGTH_MAX, CHUNK_LENGTH_MAX));
      this.#shared = this.#chunks.push(target) - 1;
      this.#used = 0;
    }
    const source = this.#chunkOf(list);
    const offset = this.#extents.offsetOf(list);
    for (let at = 0; at < length; at += 1) target[this.#used + at] = source[offset + at] ?? 0;
    this.#extents.set(list, this.#shared, this.#used, length);
    this.#used += capacity;
  }

  #moveToOwnChunk(list: number, length: number): void {
    const isOwn = length > SHARED_LENGTH_MAX;
    // Jitter the growth factor, so that the lists of frequent words do not all reallocate at the same document.
    const target = this.#allocate(Math.ceil(length * (1.5 + (this.#memory.bytes % 251) / 1000)));
    target.set(this.of(list));
    if (isOwn) this.#memory.release(length * VALUE_BYTES + ARRAY_BYTES);
    const chunk = isOwn ? this.#extents.chunkOf(list) : this.#chunks.length;
    this.#chunks[chunk] = target;
    this.#extents.set(list, chunk, 0, length);
  }

  #allocate(length: number): Uint32Array {
    this.#memory.take(length * VALUE_BYTES + ARRAY_BYTES);
    return new Uint32Array(length);
  }
}
