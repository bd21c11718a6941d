/**
 * What SWAPDB has done to a partition: in which database the keys are stored that clients find in the one that they select.
 *
 * A swap moves no key. It writes this one hidden record, which is logged, copied and checked like any other.
 *
 *     u16 stored database, for each selected one below n │ u16 selected database, for each stored one below n
 *
 * Commands, replies and events have the selected numbers. Effects, the log and the tables have the stored ones.
 */
import { databaseOf, type Key, key, keyElsewhere, keyIn, nameOf, SWAPS } from '../../common/ids.ts';
import type { Keyspace } from '../../common/database-counts.ts';
import type { KeyChange } from '../../common/key-change.ts';
import { EMPTY } from '../../common/util/empty.ts';

export const DATABASE_MAP_KEY = keyElsewhere(SWAPS, key(EMPTY));

/** A log entry that begins with its deletion deletes all that the partition had before. It is never stored. */
export const FLUSH_KEY = keyElsewhere(SWAPS, key(Buffer.from('flush')));

/** Any key may hold something else after this change. */
export const isSwap = (change: Pick<KeyChange, 'key'>): boolean => databaseOf(change.key) === SWAPS;

export class DatabaseMap {
  /** Empty if each database is stored under its own number. Then the partition has no record. */
  readonly record: Buffer;
  /** From this number on, no database is swapped. */
  readonly #size: number;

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
    return stored < this.#size ? this.record.readUInt16BE(2 * (this.#size + stored)) : stored;
  }

  storedKey(selected: Key): Key {
    return this.#size === 0 ? selected : keyIn(this.stored(databaseOf(selected)), nameOf(selected));
  }

  /** What a command of any database calls a stored key. */
  nameFor(stored: Key): Key {
    return keyElsewhere(this.selected(databaseOf(stored)), nameOf(stored));
  }

  /** Changes of stored keys, as clients are told of them. */
  selectedChanges(changes: readonly KeyChange[]): readonly KeyChange[] {
    if (this.#size === 0) return changes;
    return changes.map(({ key: name, events }) => ({ key: keyIn(0, this.nameFor(name)), events }));
  }

  selectedCounts(counts: Keyspace): Keyspace {
    if (this.#size === 0) return counts;
    return counts
      .map(([database, count]) => [this.selected(database), count] as const)
      .sort(([a], [b]) => a - b);
  }

  swapped(one: number, other: number): DatabaseMap {
    const storedAt = (selected: number): number =>
      this.stored(selected === one ? other : selected === other ? one : selected);
    let size = Math.max(this.#size, one + 1, other + 1);
    while (size > 0 && storedAt(size - 1) === size - 1) size -= 1;
    const record = Buffer.alloc(4 * size);
    for (let selected = 0; selected < size; selected += 1) {
      record.writeUInt16BE(storedAt(selected), 2 * selected);
      record.writeUInt16BE(selected, 2 * (size + storedAt(selected)));
    }
    return new DatabaseMap(record);
  }
}

export const UNSWAPPED = new DatabaseMap();
