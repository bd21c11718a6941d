/** The tracking table: which clients have read a key since its last change. */
import type { Key } from '../../../common/ids.ts';
import { scaledToMemory } from '../../../common/memory/limits.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { TRACKED_MAX } from '../../settings/tuning.ts';

/** The table's approximate memory limit, whatever `tracking-table-max-keys` says. */
export const BYTES_MAX = 512 << 20;

/** The memory overhead of a key, and of each of its readers. */
const KEY_BYTES = 200;
const READER_BYTES = 24;

const NOBODY: ReadonlySet<number> = new Set();

export class TrackedKeys {
  keysMax = TRACKED_MAX;
  /** The ids of the clients that have read each key. */
  #readers = new KeyMap<Set<number>>();
  /** An iterator at the oldest key. It is reused, since a new one would first have to skip all removed keys. */
  #oldest: Iterator<Key, undefined> | undefined;
  /** How many keys were added since `#oldest` last advanced. */
  #addedSince = 0;
  #bytes = 0;
  /** The total number of readers over all keys. */
  items = 0;

  get size(): number {
    return this.#readers.size;
  }

  note(key: Key, id: number): void {
    const readers = this.#readers.get(key) ?? this.#add(key);
    this.items += Number(!readers.has(id));
    readers.add(id);
  }

  /** Removes the key, and returns who has read it. */
  take(key: Key): ReadonlySet<number> {
    const readers = this.#readers.get(key);
    if (readers === undefined) return NOBODY;
    this.#readers.delete(key);
    this.#bytes -= KEY_BYTES + key.length;
    this.items -= readers.size;
    return readers;
  }

  /** The oldest key, if the table exceeds its limits. The caller must remove it with `take`. */
  surplus(): Key | undefined {
    const bytes = this.#bytes + this.items * READER_BYTES;
    if (this.size <= this.keysMax && bytes <= scaledToMemory(BYTES_MAX)) return undefined;
    this.#addedSince = 0;
    const oldest: Iterator<Key, undefined> = (this.#oldest ??= this.#readers.keys());
    return oldest.next().value;
  }

  clear(): void {
    this.#readers = new KeyMap();
    this.#oldest = undefined;
    this.#bytes = this.items = 0;
  }

  #add(key: Key): Set<number> {
    // An idle iterator keeps the map's old hash tables in memory, so drop it.
    if ((this.#addedSince += 1) > this.size) this.#oldest = undefined;
    const readers = new Set<number>();
    this.#readers.set(key, readers);
    this.#bytes += KEY_BYTES + key.length;
    return readers;
  }
}
