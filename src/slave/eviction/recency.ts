/**
 * When keys were last used, roughly. It is only in memory, so reads write nothing, and a new owner begins without it.
 *
 *     a key's hash ─► a cell ─► the age at its last use
 *
 * The age is no time: it rises as data is written. Keys that share a cell seem as recent as the most recent of them.
 */
import type { Key } from '../../common/ids.ts';
import { fnv1a } from '../../common/util/hash.ts';
import { scaledToMemory } from '../../common/memory-limit.ts';

const CELLS_MIN = 1 << 12;
const CELLS_A_KEY = 8;
const BYTES_MAX = 64 << 20;

/** How often the age rises while as much is written as there is room for. */
const AGES_A_SHARE = 256;

/** A cell has the low bits of an age. */
const AGE_MASK = 0xffff;

export class Recency {
  #cells = new Uint16Array(CELLS_MIN);
  #age = 1;
  /** Since the age has risen. */
  #writtenBytes = 0;

  /** `hash`: the key's FNV-1a. */
  touchHash(hash: number): void {
    this.#cells[this.#cellOf(hash)] = this.#age;
  }

  touch(key: Key): void {
    this.touchHash(fnv1a(key));
  }

  /** The age at its last use. */
  usedAt(key: Key): number {
    return this.#age - ((this.#age - (this.#cells[this.#cellOf(fnv1a(key))] ?? 0)) & AGE_MASK);
  }

  noteWritten(bytes: number, shareBytes: number): void {
    this.#writtenBytes += bytes;
    if (this.#writtenBytes * AGES_A_SHARE < shareBytes) return;
    this.#writtenBytes = 0;
    this.#age += 1;
  }

  /** Makes room for so many keys. Each keeps its age. */
  reserve(keys: number): void {
    while (this.#cells.length < keys * CELLS_A_KEY && this.#cells.byteLength < scaledToMemory(BYTES_MAX)) {
      const cells = new Uint16Array(2 * this.#cells.length);
      cells.set(this.#cells);
      cells.set(this.#cells, this.#cells.length);
      this.#cells = cells;
    }
  }

  #cellOf(hash: number): number {
    return (hash ^ (hash >>> 15)) & (this.#cells.length - 1);
  }
}
