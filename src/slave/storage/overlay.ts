/**
 * The overlay of a table: the last effect on each key that is committed and not yet in the store (`tables.ts`).
 *
 * Keys are put in the order of the store only when somebody asks for a range, and each only once. So writes pay nothing for it, and
 * a page of a scan costs what it shows.
 */
import type { Key, Partition } from '../../common/ids.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { noteProgress } from '../../common/progress.ts';
import { SortedMap } from '../../common/store/sorted-map.ts';
import type { Written } from '../log/entry.ts';
import { dataKey, type Span } from '../log/store-layout.ts';
import { dataBytesOf, expiryOf, type StoredValue, valueBytesOf } from './record.ts';

/** What a key costs in memory besides its bytes, roughly. */
const HELD_BYTES = 128;

/**
 * What was written to a key since its table was last stored. It is changed in place: a new object for each write would
 * live long enough to keep the garbage collector busy, and most are replaced unread.
 */
export class Held {
  readonly key: Key;
  #buffer: Buffer | undefined;
  #from = 0;
  #to = 0;
  #isCollection = false;
  #expiresAt = 0;
  /** The number of the change that wrote it (`Table.changes`). */
  change = 0;
  /** Its `dataBytesOf` in the store after `lookedAt` fills; 0: it was not there. It is looked up for a count, and by a fill. */
  storedBytes = 0;
  wasExpiring = false;
  lookedAt = -1;
  /** Whether the fill that is under way has its value. */
  isIncluded = false;

  constructor(key: Key) {
    this.key = key;
  }

  /** Undefined: deleted. */
  get stored(): StoredValue | undefined {
    const buffer = this.#buffer;
    if (buffer === undefined) return undefined;
    const value = buffer.subarray(this.#from, this.#to);
    return { value, isCollection: this.#isCollection, expiresAt: this.#expiresAt };
  }

  get isDeleted(): boolean {
    return this.#buffer === undefined;
  }

  /** What it costs in memory. */
  get bytes(): number {
    return HELD_BYTES + this.key.length + this.#to - this.#from;
  }

  /** 0: never. */
  get expiresAt(): number {
    return this.isDeleted ? 0 : this.#expiresAt;
  }

  /** `record`: what the store has after so many fills. */
  noteStored(storeKey: Buffer, record: Buffer | undefined, fills: number): void {
    this.storedBytes = record === undefined ? 0 : dataBytesOf(this.key, valueBytesOf(storeKey, record));
    this.wasExpiring = record !== undefined && expiryOf(record) > 0;
    this.lookedAt = fills;
  }

  write({ isDeleted, buffer, from, to, isCollection, expiresAt }: Written, change: number): void {
    this.#buffer = isDeleted ? undefined : buffer;
    this.#from = from;
    this.#to = to;
    this.#isCollection = isCollection;
    this.#expiresAt = expiresAt;
    this.change = change;
  }
}

export class Overlay {
  readonly #partition: Partition;
  readonly #held = new KeyMap<Held>();
  /** By their keys in the store, and those that are new since the last range. Undefined: none was asked for. */
  #order: { readonly sorted: SortedMap<Held>; unsorted: Held[] } | undefined;

  constructor(partition: Partition) {
    this.#partition = partition;
  }

  get size(): number {
    return this.#held.size;
  }

  get(key: Key): Held | undefined {
    return this.#held.get(key);
  }

  has(key: Key): boolean {
    return this.#held.has(key);
  }

  /** Its key must be new. */
  add(held: Held): void {
    this.#held.set(held.key, held);
    this.#order?.unsorted.push(held);
  }

  keys(): IterableIterator<Key> {
    return this.#held.keys();
  }

  values(): IterableIterator<Held> {
    return this.#held.values();
  }

  [Symbol.iterator](): IterableIterator<readonly [Key, Held]> {
    return this.#held[Symbol.iterator]();
  }

  /** In the order of the store, each with its key there as a text. Nothing may be added meanwhile. */
  within({ from, to }: Span): IterableIterator<readonly [place: string, held: Held]> {
    const order = (this.#order ??= { sorted: new SortedMap(), unsorted: [...this.values()] });
    for (const held of order.unsorted) {
      noteProgress();
      order.sorted.set(dataKey(this.#partition, held.key).toString('latin1'), held);
    }
    order.unsorted = [];
    return order.sorted.entries(from.toString('latin1'), to.toString('latin1'));
  }
}
