/**
 * The rows of a memtable in the order of the store.
 *
 * Sorting is lazy: rows are grouped by database and slot when a range is requested, and a group is sorted only when a
 * range reaches it. So writes pay nothing for the order, and a scan's cost is roughly proportional to the rows it
 * returns.
 */
import { SLOTS } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import { SortedMap } from '../../common/util/sorted-map.ts';
import { codeOf } from '../log/database-codes.ts';
import { dataKey, dataSpan, type Span, type TableId } from '../log/store-layout.ts';
import type { Memtable } from './memtable.ts';

/** The number of neighbouring slots in one group. */
const GROUP_SLOTS = 16;

/** The range of a u16. A store key has up to two of them (database and slot) after its table id. */
const NUMBERS = 2 ** 16;

interface Group {
  unsorted: number[];
  /** Rows by their keys in the store. */
  sorted: SortedMap<number> | undefined;
}

/** The group number of a key. It rises with the key's position in the store (`store-layout.ts`). */
const groupOf = (first: number, second: number): number =>
  Math.floor((first < SLOTS ? first : first * NUMBERS + second) / GROUP_SLOTS);

export class MemtableOrder {
  readonly #memtable: Memtable;
  readonly #id: TableId;
  readonly #groups = new Map<number, Group>();
  /** The numbers of all groups, in ascending order. */
  #numbers = new Float64Array(0);
  /** The number of rows that have been assigned to groups. */
  #grouped = 0;

  constructor(memtable: Memtable, id: TableId) {
    this.#memtable = memtable;
    this.#id = id;
  }

  /** Yields a span's rows in store order, each with its store key as a string. Nothing may be added meanwhile. */
  *within({ from, to }: Span): Generator<readonly [place: string, row: number], undefined> {
    this.#groupNewRows();
    const low = from.toString('latin1');
    const high = to.toString('latin1');
    const last = this.#groupAt(to);
    for (const number of this.#numbers.subarray(this.#firstFrom(this.#groupAt(from)))) {
      if (number > last) return;
      yield* this.#sorted(this.#groups.get(number) as Group).entries(low, high);
    }
  }

  #groupNewRows(): void {
    const memtable = this.#memtable;
    for (; this.#grouped < memtable.size; this.#grouped += 1) {
      noteProgress();
      const row = this.#grouped;
      const database = memtable.databaseAt(row);
      const slot = memtable.slotAt(row);
      const number = database === 0 ? groupOf(slot, 0) : groupOf(SLOTS + codeOf(database), slot);
      const group = this.#groups.get(number);
      if (group === undefined) this.#groups.set(number, { unsorted: [row], sorted: undefined });
      else group.unsorted.push(row);
    }
    if (this.#numbers.length < this.#groups.size)
      this.#numbers = Float64Array.from(this.#groups.keys()).sort();
  }

  #sorted(group: Group): SortedMap<number> {
    const sorted = (group.sorted ??= new SortedMap());
    for (const row of group.unsorted) {
      noteProgress();
      sorted.set(dataKey(this.#id, this.#memtable.keyAt(row)).toString('latin1'), row);
    }
    group.unsorted = [];
    return sorted;
  }

  #groupAt(place: Buffer): number {
    const all = dataSpan(this.#id);
    if (place.compare(all.from) <= 0) return 0;
    if (place.compare(all.to) >= 0) return Infinity;
    const numberAt = (at: number): number => ((place[at] ?? 0) << 8) | (place[at + 1] ?? 0);
    return groupOf(numberAt(all.from.length), numberAt(all.from.length + 2));
  }

  /** The index of the first group number that is at least `number`. */
  #firstFrom(number: number): number {
    let low = 0;
    let high = this.#numbers.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#numbers[middle] as number) < number) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
