/**
 * A table's memtables, which hold the committed writes that are not in the store yet (`tables.ts`).
 *
 *     a read ─► the active memtable ─► the frozen one, while its checkpoint is under way
 */
import type { Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Span, TableId } from '../log/store-layout.ts';
import { LOST, Memtable, NO_ROW } from './memtable.ts';
import { MemtableOrder } from './memtable-order.ts';
import type { Difference } from './merge.ts';
import type { StoredValue } from './record.ts';

/** A temporary view of one row, created for a reader. */
export class RowView {
  readonly #memtable: Memtable;
  readonly #row: number;

  constructor(memtable: Memtable, row: number) {
    this.#memtable = memtable;
    this.#row = row;
  }

  get key(): Key {
    return this.#memtable.keyAt(this.#row);
  }

  /** Undefined if the key is deleted. */
  get stored(): StoredValue | undefined {
    return this.#memtable.storedAt(this.#row);
  }

  get isDeleted(): boolean {
    return this.#memtable.isDeletedAt(this.#row);
  }

  get isLost(): boolean {
    return this.#memtable.at(this.#row).buffer === LOST;
  }

  /** 0 if the key never expires. */
  get expiresAt(): number {
    return this.#memtable.expiryAt(this.#row);
  }
}

export function heldIn(memtable: Memtable | undefined, key: Key): RowView | undefined {
  const row = memtable === undefined ? NO_ROW : memtable.rowOf(key);
  return memtable === undefined || row === NO_ROW ? undefined : new RowView(memtable, row);
}

export class Memtables {
  active = new Memtable();
  frozen: Memtable | undefined = undefined;
  /** How the frozen memtable changes the table's totals. Set before its changes become visible in the store. */
  merged: Difference | undefined = undefined;
  readonly #id: TableId;
  #activeOrder: MemtableOrder | undefined;
  #frozenOrder: MemtableOrder | undefined;

  constructor(id: TableId) {
    this.#id = id;
  }

  /** The number of rows. A key that is in both memtables counts twice. */
  get size(): number {
    return this.active.size + (this.frozen?.size ?? 0);
  }

  get bytes(): number {
    return this.active.bytes + (this.frozen?.bytes ?? 0);
  }

  /** The memtables whose effect on the table's totals is not known yet, the older first. */
  get unmerged(): readonly Memtable[] {
    return this.frozen === undefined || this.merged !== undefined
      ? [this.active]
      : [this.frozen, this.active];
  }

  /** The number of keys that must still be looked up in the store to get an exact key count. */
  get uncounted(): number {
    return this.unmerged.reduce((sum, { size, counted }) => sum + size - counted, 0);
  }

  freeze(): Memtable {
    this.frozen = this.active;
    this.#frozenOrder = this.#activeOrder;
    this.active = new Memtable();
    this.#activeOrder = undefined;
    return this.frozen;
  }

  /** Call once the store has the frozen memtable's contents. */
  dropFrozen(): void {
    this.frozen = this.#frozenOrder = this.merged = undefined;
  }

  get(key: Key): RowView | undefined {
    return heldIn(this.active, key) ?? heldIn(this.frozen, key);
  }

  has(key: Key): boolean {
    return this.get(key) !== undefined;
  }

  /** Yields the latest write or deletion of each key. */
  *values(): IterableIterator<RowView> {
    const { active, frozen } = this;
    for (let row = 0; frozen !== undefined && row < frozen.size; row += 1)
      if (!active.hasKeyOf(frozen, row)) yield new RowView(frozen, row);
    for (let row = 0; row < active.size; row += 1) yield new RowView(active, row);
  }

  /** Yields the rows of internal keys, which clients never see, the frozen memtable first. A key may come twice. */
  *hidden(): IterableIterator<RowView> {
    for (const memtable of this.#both) for (const row of memtable.hidden) yield new RowView(memtable, row);
  }

  /**
   * Passes expired keys to `take` until it returns false. If all keys were visited, returns the earliest expiry time.
   */
  findExpired(now: number, take: (key: Key) => boolean): number | undefined {
    const { active } = this;
    let next = Infinity;
    for (const memtable of this.#both)
      for (let row = 0; row < memtable.size; row += 1) {
        const at = memtable.expiryAt(row);
        if (at === 0 || at >= Math.max(now, next)) continue;
        noteProgress();
        if (memtable !== active && active.hasKeyOf(memtable, row)) continue;
        next = Math.min(next, at);
        if (at < now && !take(memtable.keyAt(row))) return undefined;
      }
    return next;
  }

  /** Yields a span's rows in store order, each with its store key as a string. Nothing may be added meanwhile. */
  *within(span: Span): Generator<readonly [place: string, held: RowView], undefined> {
    const { active, frozen } = this;
    const older = frozen && (this.#frozenOrder ??= new MemtableOrder(frozen, this.#id)).within(span);
    const newer = (this.#activeOrder ??= new MemtableOrder(active, this.#id)).within(span);
    let next = older?.next().value;
    for (const [place, row] of newer) {
      for (; next !== undefined && next[0] <= place; next = older?.next().value)
        if (next[0] < place) yield [next[0], new RowView(frozen as Memtable, next[1])];
      yield [place, new RowView(active, row)];
    }
    for (; next !== undefined; next = older?.next().value)
      yield [next[0], new RowView(frozen as Memtable, next[1])];
  }

  get #both(): readonly Memtable[] {
    return this.frozen === undefined ? [this.active] : [this.frozen, this.active];
  }
}
