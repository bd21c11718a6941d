/**
 * Maps the database that a client selects to the database in which its keys are stored. SWAPDB and FLUSHDB change a
 * partition's map.
 *
 * SWAPDB moves no keys. It only rewrites the map, a hidden record that is logged and replicated like any other:
 *
 *     u16 stored database, for each selected one below n │ u16 selected database, for each stored one below n
 *
 * FLUSHDB of a large database swaps it with an empty spare database, whose number is too high for clients to select.
 * The old database is flagged as *discarded*, by the top bit of its entry in the record's second half. A background
 * sweep deletes its keys, and then clears the flag (`slave/serving/writes/discarded.ts`).
 *
 * Commands, replies and events have the selected numbers. Effects, the log and the tables have the stored ones.
 */
import {
  databaseOf,
  DATABASES_MAX,
  type Key,
  key,
  keyElsewhere,
  keyIn,
  nameOf,
  SWAPS,
} from '../../common/ids.ts';
import type { Keyspace } from '../../common/database-counts.ts';
import type { KeyChange } from '../../common/key-change.ts';
import { EMPTY } from '../../common/util/empty.ts';

export const DATABASE_MAP_KEY = keyElsewhere(SWAPS, key(EMPTY));

/**
 * A marker key that is never stored. A log entry that begins by deleting it deletes everything that the partition held
 * before.
 */
export const FLUSH_KEY = keyElsewhere(SWAPS, key(Buffer.from('flush')));

/** Whether a change is a swap or flush of databases, after which any key may hold something else. */
export const isSwap = (change: Pick<KeyChange, 'key'>): boolean => databaseOf(change.key) === SWAPS;

/** A flush or a swap, with the numbers that clients select. A flush without a database empties all. */
export type DatabaseOrder =
  | { readonly kind: 'flush'; readonly database: number | undefined }
  | { readonly kind: 'swap'; readonly one: number; readonly other: number };

const DISCARDED = 0x80_00;

export class DatabaseMap {
  /** Empty if each database is stored under its own number. Then the partition has no record. */
  readonly record: Buffer;
  /** From this number on, no database is swapped. */
  readonly #size: number;
  #discarded: readonly number[] | undefined;

  constructor(record: Buffer = EMPTY) {
    this.record = record;
    this.#size = record.length / 4;
  }

  get isSwapped(): boolean {
    return this.#size > 0;
  }

  stored(selected: number): number {
    return selected < this.#size ? this.record.readUInt16BE(2 * selected) : selected;
  }

  selected(stored: number): number {
    return this.#marked(stored) & ~DISCARDED;
  }

  #marked(stored: number): number {
    return stored < this.#size ? this.record.readUInt16BE(2 * (this.#size + stored)) : stored;
  }

  isDiscarded(stored: number): boolean {
    return stored < this.#size && this.#marked(stored) >= DISCARDED;
  }

  /** The stored numbers of the discarded databases. */
  get discarded(): readonly number[] {
    return (this.#discarded ??= [...Array(this.#size).keys()].filter((stored) => this.isDiscarded(stored)));
  }

  storedKey(selected: Key): Key {
    return this.#size === 0 ? selected : keyIn(this.stored(databaseOf(selected)), nameOf(selected));
  }

  selectedKey(stored: Key): Key {
    return this.#size === 0 ? stored : keyIn(0, this.nameFor(stored));
  }

  /** The name by which a command can address a stored key, whichever database is selected. */
  nameFor(stored: Key): Key {
    return keyElsewhere(this.selected(databaseOf(stored)), nameOf(stored));
  }

  /** Translates key changes from stored database numbers to those that clients select. */
  selectedChanges(changes: readonly KeyChange[]): readonly KeyChange[] {
    if (this.#size === 0) return changes;
    return changes
      .filter((change) => !this.isDiscarded(databaseOf(change.key)))
      .map(({ key: name, events }) => ({ key: keyIn(0, this.nameFor(name)), events }));
  }

  selectedCounts(counts: Keyspace): Keyspace {
    if (this.#size === 0) return counts;
    return counts
      .filter(([database]) => !this.isDiscarded(database))
      .map(([database, count]) => [this.selected(database), count] as const)
      .sort(([a], [b]) => a - b);
  }

  swapped(one: number, other: number): DatabaseMap {
    return this.#changed(one, other, (stored) => this.isDiscarded(stored));
  }

  /** This map with further swaps. `swaps` maps the numbers that clients then select to those that they select now. */
  after(swaps: DatabaseMap): DatabaseMap {
    return DatabaseMap.#of(
      Math.max(this.#size, swaps.#size),
      (selected) => this.stored(swaps.stored(selected)),
      (stored) => this.isDiscarded(stored),
    );
  }

  /**
   * Returns a map in which `stored` is discarded, and an empty database takes its place. Returns undefined if there is
   * no spare database beyond the `selectable` ones. `used` lists the stored databases that may have keys.
   */
  discarding(stored: number, selectable: number, used: ReadonlySet<number>): DatabaseMap | undefined {
    const isSpare = (place: number): boolean =>
      place >= selectable && !used.has(this.stored(place)) && !this.isDiscarded(this.stored(place));
    const selected = this.selected(stored);
    // First try to store the database under its own number again, because the map may then become empty.
    let spare = this.selected(selected);
    for (let next = DATABASES_MAX - 1; !isSpare(spare); next -= 1) {
      if (next < selectable) return undefined;
      spare = next;
    }
    return this.#changed(selected, spare, (one) => one === stored || this.isDiscarded(one));
  }

  /** The map in which this stored database is no longer discarded. */
  cleared(stored: number): DatabaseMap {
    return this.#changed(0, 0, (one) => one !== stored && this.isDiscarded(one));
  }

  #changed(one: number, other: number, isDiscarded: (stored: number) => boolean): DatabaseMap {
    const storedAt = (selected: number): number =>
      this.stored(selected === one ? other : selected === other ? one : selected);
    return DatabaseMap.#of(Math.max(this.#size, one + 1, other + 1), storedAt, isDiscarded);
  }

  static #of(
    sizeMax: number,
    storedAt: (selected: number) => number,
    isDiscarded: (stored: number) => boolean,
  ): DatabaseMap {
    let size = sizeMax;
    while (size > 0 && storedAt(size - 1) === size - 1 && !isDiscarded(size - 1)) size -= 1;
    const record = Buffer.alloc(4 * size);
    for (let selected = 0; selected < size; selected += 1) {
      const stored = storedAt(selected);
      record.writeUInt16BE(stored, 2 * selected);
      record.writeUInt16BE(isDiscarded(stored) ? selected | DISCARDED : selected, 2 * (size + stored));
    }
    return new DatabaseMap(record);
  }
}

export const UNSWAPPED = new DatabaseMap();
