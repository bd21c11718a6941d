/**
 * A tally: running totals of a partition's size and key count, including uncommitted writes.
 *
 *     counted once: the store's sum + the memtables + uncommitted writes ─► then each write of the owner adds its difference
 *
 * The tally therefore never waits for a checkpoint. It costs a lookup per written key, so it is kept only under
 * `maxmemory`.
 *
 * Invariant: while `isCurrent` and the partition is open, a new count would give the same numbers.
 */
import { ABANDONED, databaseOf, isHidden, type Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import { READS_AT_ONCE, readTogether } from '../../storage/prefetch/read-together.ts';
import { weightOf } from '../../redis/keyspace/weight.ts';
import { databaseSpan } from '../log/store-layout.ts';
import { isOpen, type Replica } from '../replication/replica.ts';
import type { Role } from '../replication/role.ts';
import { keyOfRecord, type StoredValue } from '../tables/record.ts';
import { lookup, storedRange, storeKeysOf, sumsOf, valueBefore } from '../tables/tables.ts';
import type { TableStore } from '../../storage/table-store.ts';

/** The maximum size of `abandoned`. Markers beyond it are left to the periodic expiry sweep. */
const ABANDONED_MAX = 65_536;

export class SizeTally {
  readonly replica: Replica;
  /** The size of the data, including hidden records. */
  bytes = 0;
  /** The number of keys that clients see, and how many of them expire. */
  keys = 0;
  expiring = 0;
  /**
   * The hidden keys that mark B+ tree pages which no value uses any more, and which are still to be deleted
   * (`abandonment`).
   */
  readonly abandoned = new Set<Key>();
  readonly #store: TableStore;
  readonly #role: Role;
  readonly #isOpen: boolean;

  constructor(store: TableStore, replica: Replica) {
    const { table, role, prepared } = replica;
    this.replica = replica;
    this.#store = store;
    this.#role = role;
    this.#isOpen = isOpen(replica);
    if (!prepared.hasFlush) this.#countCommitted();
    for (const [key, { stored }] of prepared)
      this.#replace(key, prepared.hasFlush ? undefined : lookup(store, table, key), stored);
  }

  #countCommitted(): void {
    const store = this.#store;
    const { table } = this.replica;
    const { count, expiring, bytes, elsewhere } = sumsOf(table);
    const { hidden } = elsewhere;
    this.bytes = bytes;
    this.keys = count - hidden.keys;
    this.expiring = expiring - hidden.expiring;
    const notes = databaseSpan(table.id, ABANDONED);
    for (const record of storedRange(store, table, notes, { records: ABANDONED_MAX, bytes: Infinity }))
      this.abandoned.add(keyOfRecord(record));
    for (const memtable of table.memtables.unmerged)
      for (let row = 0; row < memtable.size; row += 1) {
        if (row % READS_AT_ONCE === 0 && store.isCold) readTogether(store, storeKeysOf(table, memtable, row));
        const key = memtable.keyAt(row);
        this.#replace(key, valueBefore(store, table, memtable, key), memtable.storedAt(row));
      }
    for (const { key, isDeleted } of table.memtables.hidden()) this.#noteAbandoned(key, !isDeleted);
  }

  noteFlush(): void {
    this.bytes = this.keys = this.expiring = 0;
    this.abandoned.clear();
  }

  /** Whether the tally has seen all writes since its initial count. */
  get isCurrent(): boolean {
    return this.#role === this.replica.role && this.#isOpen === isOpen(this.replica);
  }

  /** The key's value, including uncommitted writes. The value may have expired. */
  find(key: Key): StoredValue | undefined {
    const { prepared, table } = this.replica;
    const latest = prepared.get(key);
    return latest === undefined ? lookup(this.#store, table, key) : latest.stored;
  }

  /**
   * Counts a write. Call it before the write is added to the uncommitted writes. `stored` is undefined for a deletion.
   */
  note(key: Key, stored: StoredValue | undefined): void {
    this.#replace(key, this.find(key), stored);
  }

  #replace(key: Key, before: StoredValue | undefined, after: StoredValue | undefined): void {
    noteProgress();
    if (before !== undefined) this.#count(key, -1, weightOf(key, before), before.expiresAt > 0);
    if (after !== undefined) this.#count(key, 1, weightOf(key, after), after.expiresAt > 0);
    this.#noteAbandoned(key, after !== undefined);
  }

  #noteAbandoned(key: Key, isThere: boolean): void {
    if (databaseOf(key) !== ABANDONED) return;
    if (!isThere) this.abandoned.delete(key);
    else if (this.abandoned.size < ABANDONED_MAX) this.abandoned.add(key);
  }

  #count(key: Key, more: 1 | -1, bytes: number, isExpiring: boolean): void {
    this.bytes += more * bytes;
    if (isHidden(key)) return;
    this.keys += more;
    if (isExpiring) this.expiring += more;
  }
}
