/**
 * Maps strings to dense ids, and keeps the strings in byte order, outside the JavaScript heap.
 *
 * The ids are stored in sorted pages, where a binary search finds any string. The hash table in front of the pages is
 * only a cache. So it can grow without rehashing, and deliberate hash collisions cost no more than a binary search.
 */
import { finalise, fnv1aOfBytes } from '../../../common/util/hash.ts';
import { bytesOfText, type Part } from '../../../common/util/short-copy.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { ImageReader, ImageWriter } from './image.ts';
import { StringArena } from './string-arena.ts';

const PAGE_LENGTH = 512;
const ID_BYTES = 4;
const PAGE_HEAP_BYTES = 250;
const CACHE_LENGTH_MIN = 16;
const CACHE_LENGTH_MAX = 1 << 20;

interface Page {
  readonly ids: Uint32Array;
  length: number;
}

/** Where a text is, or would be inserted. */
interface Place {
  readonly page: number;
  readonly at: number;
  readonly id: number | undefined;
}

const partOf = (bytes: Buffer): Part => ({ bytes, from: 0, to: bytes.length });

const hashOf = ({ bytes, from, to }: Part): number => finalise(fnv1aOfBytes(bytes, from, to));

export class Dictionary {
  readonly #memory: MemoryAccount;
  readonly #arena: StringArena;
  #pages: Page[] = [];
  /**
   * The separator keys: a copy of the lowest text of every page after page 0. They are stored contiguously to stay in
   * the CPU cache.
   */
  readonly #boundTexts: StringArena;
  #bounds: number[] = [];
  /** The hash table. Each slot holds an id + 1, or 0 if empty. */
  #cache = new Uint32Array(CACHE_LENGTH_MIN);
  /**
   * During a binary search: the length of the prefix that the sought text shares with the current lower and upper
   * bound. Comparisons skip the shared bytes.
   */
  #sharedBelow = 0;
  #sharedAbove = 0;

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
    this.#arena = new StringArena(memory);
    this.#boundTexts = new StringArena(memory);
  }

  get size(): number {
    return this.#arena.size;
  }

  add(text: string): number {
    return this.addBytes(bytesOfText(text), 0, text.length);
  }

  addBytes(bytes: Buffer, from: number, to: number): number {
    const part = { bytes, from, to };
    const hash = hashOf(part);
    const found = this.#find(part, hash);
    return typeof found === 'number' ? found : this.#insert(part, hash, found);
  }

  idOf(text: string): number | undefined {
    const part = partOf(bytesOfText(text));
    const found = this.#find(part, hashOf(part));
    return typeof found === 'number' ? found : undefined;
  }

  textOf(id: number): string {
    return this.#arena.textOf(id);
  }

  /** Returns a view of the dictionary's memory, which must not be modified. */
  bytesOf(id: number): Buffer {
    return this.#arena.bytesOf(id);
  }

  /** Compares the texts of two ids in byte order. */
  compare(id: number, otherId: number): number {
    return this.#arena.compareIds(id, otherId);
  }

  /** Yields the ids of all texts ≥ `text`, in text order. Texts may be added during the iteration. */
  *from(text: string): Generator<number, void, undefined> {
    let { page, at } = this.#placeOf(partOf(bytesOfText(text)));
    for (let current = this.#pages[page]; current !== undefined; current = this.#pages[page]) {
      if (at === current.length) {
        page += 1;
        at = 0;
        continue;
      }
      const id = current.ids[at] ?? 0;
      const { size } = this;
      yield id;
      if (this.size !== size) ({ page, at } = this.#placeOf(partOf(this.bytesOf(id))));
      at += 1;
    }
  }

  /** The hash table is not saved, since it may name texts that are added later. */
  save(image: ImageWriter): void {
    const ids = new Uint32Array(this.#pages.length * PAGE_LENGTH);
    for (const [index, page] of this.#pages.entries()) ids.set(page.ids, index * PAGE_LENGTH);
    image.share(ids);
    image.list(this.#pages, ({ length }) => image.number(length));
    image.list(this.#bounds, (bound) => image.number(bound));
    image.number(this.#cache.length);
    this.#arena.save(image);
    this.#boundTexts.save(image);
  }

  load(image: ImageReader): void {
    const { values: ids } = image.array(Uint32Array);
    this.#pages = image.list((index) => ({
      ids: ids.subarray(index * PAGE_LENGTH, (index + 1) * PAGE_LENGTH),
      length: image.number(),
    }));
    this.#bounds = image.list(() => image.number());
    const cacheLength = image.number();
    this.#memory.take(this.#pages.length * PAGE_HEAP_BYTES + (cacheLength - CACHE_LENGTH_MIN) * ID_BYTES);
    this.#cache = new Uint32Array(cacheLength);
    this.#arena.load(image);
    this.#boundTexts.load(image);
  }

  /** Returns the id of a text, or its insertion point if the text is absent. */
  #find(part: Part, hash: number): number | Place {
    const slot = this.#slotOf(hash);
    const cached = (this.#cache[slot] ?? 0) - 1;
    if (cached >= 0 && this.#arena.compare(cached, part, 0) === 0) return cached;
    const place = this.#placeOf(part);
    if (place.id === undefined) return place;
    this.#cache[slot] = place.id + 1;
    return place.id;
  }

  #placeOf(part: Part): Place {
    this.#sharedBelow = 0;
    this.#sharedAbove = 0;
    const bound = this.#search(this.#boundTexts, this.#bounds, this.#bounds.length, part);
    if (bound >= 0) return { page: bound + 1, at: 0, id: this.#pages[bound + 1]?.ids[0] };
    const page = this.#pages[~bound];
    if (page === undefined) return { page: 0, at: 0, id: undefined };
    const at = this.#search(this.#arena, page.ids, page.length, part);
    return at >= 0 ? { page: ~bound, at, id: page.ids[at] } : { page: ~bound, at: ~at, id: undefined };
  }

  /** Binary search. Returns the text's position in `ids`, or the bitwise complement of its insertion point. */
  #search(arena: StringArena, ids: ArrayLike<number>, length: number, part: Part): number {
    let low = 0;
    let high = length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const shared = Math.min(this.#sharedBelow, this.#sharedAbove);
      const order = arena.compare(ids[middle] ?? 0, part, shared);
      if (order === 0) return middle;
      if (order < 0) {
        low = middle + 1;
        this.#sharedBelow = -order - 1;
      } else {
        high = middle;
        this.#sharedAbove = order - 1;
      }
    }
    return ~low;
  }

  #insert(part: Part, hash: number, place: Place): number {
    const page = this.#pages[place.page] ?? this.#addPage(0);
    const id = this.#arena.add(part);
    page.ids.copyWithin(place.at + 1, place.at, page.length);
    page.ids[place.at] = id;
    page.length += 1;
    if (page.length === PAGE_LENGTH) this.#split(page, place.page);
    if (4 * id >= this.#cache.length && this.#cache.length < CACHE_LENGTH_MAX) this.#growCache();
    this.#cache[this.#slotOf(hash)] = id + 1;
    return id;
  }

  #slotOf(hash: number): number {
    return hash & (this.#cache.length - 1);
  }

  /**
   * Doubles the hash table. Slots now use one more bit of the hash, so copying the old table into both halves keeps
   * every entry reachable.
   */
  #growCache(): void {
    const old = this.#cache;
    this.#memory.take(old.byteLength);
    this.#cache = new Uint32Array(2 * old.length);
    this.#cache.set(old);
    this.#cache.set(old, old.length);
  }

  #split(page: Page, index: number): void {
    const upper = this.#addPage(index + 1);
    page.length = upper.length = PAGE_LENGTH / 2;
    upper.ids.set(page.ids.subarray(page.length));
    this.#bounds.splice(index, 0, this.#boundTexts.add(partOf(this.bytesOf(upper.ids[0] ?? 0))));
  }

  #addPage(index: number): Page {
    this.#memory.take(PAGE_LENGTH * ID_BYTES + PAGE_HEAP_BYTES);
    const page = { ids: new Uint32Array(PAGE_LENGTH), length: 0 };
    this.#pages.splice(index, 0, page);
    return page;
  }
}
