/**
 * An append-only store of strings, addressed by id, outside the JavaScript heap. Stored strings are never moved or
 * copied when the store grows.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { putPart, type Part } from '../../../common/util/short-copy.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Extents } from './extents.ts';
import type { ImageReader, ImageWriter } from './image.ts';

const CHUNK_BYTES_MIN = 256;
const CHUNK_BYTES_MAX = 1 << 20;

export class StringArena {
  size = 0;
  readonly #memory: MemoryAccount;
  readonly #extents: Extents;
  #chunks: Buffer[] = [EMPTY];
  /** How much of the last chunk is used. */
  #used = 0;
  readonly #compared = { bytes: EMPTY, from: 0, to: 0 };

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
    this.#extents = new Extents(memory);
  }

  /** Returns the text's id. */
  add(part: Part): number {
    const length = part.to - part.from;
    const chunk = this.#chunkWithRoom(length);
    this.#extents.set(this.size, this.#chunks.length - 1, this.#used, length);
    this.#used = putPart(chunk, this.#used, part);
    return this.size++;
  }

  textOf(id: number): string {
    const offset = this.#extents.offsetOf(id);
    return this.#chunkOf(id).toString('latin1', offset, offset + this.#extents.lengthOf(id));
  }

  bytesOf(id: number): Buffer {
    const offset = this.#extents.offsetOf(id);
    return this.#chunkOf(id).subarray(offset, offset + this.#extents.lengthOf(id));
  }

  /**
   * Compares a stored text with a byte range, skipping the first `equal` bytes, which are known to match. The result's
   * sign gives the order, and its magnitude is the 1-based position of the first difference.
   */
  compare(id: number, { bytes, from, to }: Part, equal: number): number {
    const chunk = this.#chunkOf(id);
    const offset = this.#extents.offsetOf(id);
    const length = this.#extents.lengthOf(id);
    const end = Math.min(length, to - from);
    let at = equal;
    while (at < end && chunk[offset + at] === bytes[from + at]) at += 1;
    const order = at < end ? (chunk[offset + at] ?? 0) - (bytes[from + at] ?? 0) : length - (to - from);
    if (order === 0) return 0;
    return order < 0 ? -at - 1 : at + 1;
  }

  /** Compares two stored texts in byte order, without allocating. */
  compareIds(id: number, otherId: number): number {
    const from = this.#extents.offsetOf(otherId);
    const part = this.#compared;
    part.bytes = this.#chunkOf(otherId);
    part.from = from;
    part.to = from + this.#extents.lengthOf(otherId);
    return this.compare(id, part, 0);
  }

  save(image: ImageWriter): void {
    image.number(this.size);
    image.number(this.#used);
    image.list(this.#chunks, (chunk) => image.share(chunk));
    this.#extents.save(image, 'share');
  }

  load(image: ImageReader): void {
    this.size = image.number();
    this.#used = image.number();
    this.#chunks = image.list(() => Buffer.from(image.array(Uint8Array).values.buffer));
    this.#extents.load(image);
  }

  #chunkOf(id: number): Buffer {
    return this.#chunks[this.#extents.chunkOf(id)] ?? EMPTY;
  }

  #chunkWithRoom(length: number): Buffer {
    const last = this.#chunks[this.#chunks.length - 1] ?? EMPTY;
    if (this.#used + length <= last.length) return last;
    const bytes = Math.max(length, CHUNK_BYTES_MIN, Math.min(2 * last.length, CHUNK_BYTES_MAX));
    this.#memory.take(bytes);
    const chunk = Buffer.alloc(bytes);
    this.#chunks.push(chunk);
    this.#used = 0;
    return chunk;
  }
}
