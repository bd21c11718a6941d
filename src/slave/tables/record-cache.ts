/**
 * Caches recently read collections and pages, so that the upper pages of a large collection are not looked up, copied
 * and verified for each command. It also has long strings, of which commands such as STRLEN or GETBIT need little.
 *
 * All tables of a slave share one cache, which has two halves. When the younger half is full it becomes the older half,
 * and whatever was only in the previous older half is dropped. An exact LRU list (`lru-cache`) takes half as long again
 * for a hit, and over three times as long for a read and its invalidation, which every write of a collection causes.
 *
 * Invariant: an entry equals the result of `lookup` in its table, so each key that changes must be invalidated.
 */
import { isHidden, type Key, type Partition } from '../../common/ids.ts';
import type { OrderedStore } from '../../common/store/ordered-store.ts';
import { isLongKey } from '../../common/limits.ts';
import type { StoredValue } from './record.ts';
import { lookup, type Table } from './tables.ts';

/** What an entry costs in memory besides its bytes, roughly. */
const ENTRY_BYTES = 320;

/** A string up to this size is cached in `read-cache.ts`. */
export const SHORT_STRING_BYTES_MAX = 4_096;

/** Longer records, and long strings, have a cache of their own, so that they do not push out the pages. */
const PAGE_BYTES_MAX = 64 << 10;

interface Kept {
  /** Pages of two partitions may have the same id. */
  readonly partition: Partition;
  readonly cacheTag: number;
  readonly stored: StoredValue;
}

class Halves {
  readonly #halfBytes: number;
  #younger = new Map<Key, Kept>();
  #older = new Map<Key, Kept>();
  /** The total size of everything added to the younger half. */
  #bytes = 0;

  constructor(bytes: number) {
    this.#halfBytes = bytes / 2;
  }

  get isEmpty(): boolean {
    return this.#younger.size + this.#older.size === 0;
  }

  get(table: Table, name: Key): StoredValue | undefined {
    const younger = this.#younger.get(name);
    if (isOf(younger, table)) return younger.stored;
    const older = this.#older.get(name);
    if (!isOf(older, table)) return undefined;
    this.keep(table, name, older.stored);
    return older.stored;
  }

  forget(name: Key): void {
    if (this.#younger.size > 0) this.#younger.delete(name);
    if (this.#older.size > 0) this.#older.delete(name);
  }

  keep({ partition, cacheTag }: Table, name: Key, stored: StoredValue): void {
    if (stored.value.length > this.#halfBytes) return;
    this.#younger.set(name, { partition, cacheTag, stored });
    this.#bytes += ENTRY_BYTES + name.length + stored.value.length;
    if (this.#bytes < this.#halfBytes) return;
    this.#older = this.#younger;
    this.#younger = new Map();
    this.#bytes = 0;
  }
}

export class RecordCache {
  readonly #pages: Halves;
  readonly #long: Halves;

  /** Long values get an additional `bytes / 2`. */
  constructor(bytes: number) {
    this.#pages = new Halves(bytes);
    this.#long = new Halves(bytes / 2);
  }

  /** A cached `lookup`. */
  read(store: OrderedStore, table: Table, name: Key): StoredValue | undefined {
    const held = table.memtables.get(name);
    if (held !== undefined) return held.stored;
    const kept = this.#pages.get(table, name) ?? this.#long.get(table, name);
    if (kept !== undefined) return kept;
    const stored = lookup(store, table, name);
    if (stored !== undefined && !isLongKey(name)) this.#halvesFor(name, stored)?.keep(table, name, stored);
    return stored;
  }

  get isEmpty(): boolean {
    return this.#pages.isEmpty && this.#long.isEmpty;
  }

  /** Invalidates a key that is about to change. */
  forget(name: Key): void {
    this.#pages.forget(name);
    this.#long.forget(name);
  }

  #halvesFor(name: Key, { isCollection, value }: StoredValue): Halves | undefined {
    if ((isCollection || isHidden(name)) && value.length <= PAGE_BYTES_MAX) return this.#pages;
    return value.length > SHORT_STRING_BYTES_MAX ? this.#long : undefined;
  }
}

const isOf = (kept: Kept | undefined, table: Table): kept is Kept =>
  kept?.partition === table.partition && kept.cacheTag === table.cacheTag;
