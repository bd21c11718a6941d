/**
 * How much data a partition has, with the writes that are not committed yet.
 *
 *     counted once: the store's sum + the overlay + uncommitted writes ─► then each write of the owner adds its difference
 *
 * So it never waits for a checkpoint. That costs a look-up for each written key, and is done only under `maxmemory`.
 *
 * Invariant: while `isCurrent` and the partition is open, a new count would give the same numbers.
 */
import { ABANDONED, databaseOf, isHidden, type Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { OrderedStore } from '../../common/store/ordered-store.ts';
import { databaseSpan } from '../log/store-layout.ts';
import { isOpen, type Replica } from '../replication/replica.ts';
import type { Role } from '../replication/role.ts';
import { dataBytesOf, keyOfRecord, type StoredValue } from '../storage/record.ts';
import { lookAt, lookup, storedRange } from '../storage/tables.ts';

/** Of more abandoned pages than this, the sweep alone knows. */
const ABANDONED_MAX = 65_536;

export class Tally {
  readonly replica: Replica;
  /** Hidden records count, too. */
  bytes: number;
  /** Those that clients see, and how many of them expire. */
  keys: number;
  expiring: number;
  /** The notes of pages that are still to be removed (`abandonment`). */
  readonly abandoned = new Set<Key>();
  readonly #store: OrderedStore;
  readonly #role: Role;
  readonly #isOpen: boolean;

  constructor(store: OrderedStore, replica: Replica) {
    const { table, role, prepared } = replica;
    const { hidden } = table.elsewhere;
    this.replica = replica;
    this.#store = store;
    this.#role = role;
    this.#isOpen = isOpen(replica);
    this.bytes = table.bytes;
    this.keys = table.count - hidden.keys;
    this.expiring = table.expiring - hidden.expiring;
    const notes = databaseSpan(table.partition, ABANDONED);
    for (const record of storedRange(store, table, notes, { records: ABANDONED_MAX, bytes: Infinity }))
      this.abandoned.add(keyOfRecord(record));
    for (const held of table.overlay.values()) {
      noteProgress();
      lookAt(store, table, held);
      if (held.storedBytes > 0) this.#count(held.key, -1, held.storedBytes, held.wasExpiring);
      this.#replace(held.key, undefined, held.stored);
    }
    for (const [key, { stored }] of prepared) this.#replace(key, lookup(store, table, key), stored);
  }

  /** Whether it has seen all writes since it was counted. */
  get isCurrent(): boolean {
    return this.#role === this.replica.role && this.#isOpen === isOpen(this.replica);
  }

  /** With uncommitted writes. It may have expired. */
  find(key: Key): StoredValue | undefined {
    const { prepared, table } = this.replica;
    const latest = prepared.get(key);
    return latest === undefined ? lookup(this.#store, table, key) : latest.stored;
  }

  /** To be called before the write is among the uncommitted ones. `stored` undefined: the key is deleted. */
  note(key: Key, stored: StoredValue | undefined): void {
    this.#replace(key, this.find(key), stored);
  }

  #replace(key: Key, before: StoredValue | undefined, after: StoredValue | undefined): void {
    noteProgress();
    if (before !== undefined)
      this.#count(key, -1, dataBytesOf(key, before.value.length), before.expiresAt > 0);
    if (after !== undefined) this.#count(key, 1, dataBytesOf(key, after.value.length), after.expiresAt > 0);
    if (databaseOf(key) !== ABANDONED) return;
    if (after === undefined) this.abandoned.delete(key);
    else if (this.abandoned.size < ABANDONED_MAX) this.abandoned.add(key);
  }

  #count(key: Key, more: 1 | -1, bytes: number, isExpiring: boolean): void {
    this.bytes += more * bytes;
    if (isHidden(key)) return;
    this.keys += more;
    if (isExpiring) this.expiring += more;
  }
}
