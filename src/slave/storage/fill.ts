/**
 * A checkpoint (fill): the overlay of a table as it was at one moment, as one commit of the store.
 *
 *     begun ─► a slice of keys in each step ─► complete ─► committed ─► `finish`
 *
 * Writes go on meanwhile. A key that is about to change is included first, with the value that it had at the beginning.
 *
 * Invariant: the changes take the store from `table.filled` to `upTo`, whatever is applied after the beginning.
 */
import { DatabaseCounts } from '../../common/database-counts.ts';
import { databaseOf, type Key } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Change, OrderedStore } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import type { Stamp } from '../../common/time.ts';
import type { Position } from '../log/position.ts';
import { dataKey, expiryKey, restOfName, sumKey } from '../log/store-layout.ts';
import { storeLongAccounts } from './long-accounts.ts';
import { type Held, Overlay } from './overlay.ts';
import { checkRecord, dataBytesOf, digestOf, encodeRecord, expiryOf, type StoredValue } from './record.ts';
import type { TableScrub } from './table-scrub.ts';
import { encodeSum } from './table-sum.ts';
import type { Table } from './tables.ts';

/** Copying so many bytes takes as long as all the rest of a key. */
const BYTES_A_KEY = 4_096;

export class Fill {
  readonly table: Table;
  /** To be committed when it is complete. */
  readonly changes: Change[] = [];
  /** What it has met in the store. Then it must not be committed. */
  damage: BrokenStore | undefined;
  readonly #store: OrderedStore;
  /** It is told of each change. One that begins later has passed nothing before this fill is over. */
  readonly #scrub: TableScrub | undefined;
  readonly #upTo: Position;
  readonly #stamp: Stamp;
  readonly #accounts: Buffer;
  /** The last change of the overlay that is stored with it. */
  readonly #upToChange: number;
  /** Then the store has nothing of this table, and is not asked. */
  readonly isFirst: boolean;
  /** The overlay keeps its keys in the order in which they came, so those of this fill are the first. */
  readonly #keys: Iterator<Held, undefined>;
  #keysLeft: number;
  /** `table.changes` at the last slice. */
  #advancedAt: number;
  #count: number;
  #expiring: number;
  #bytes: number;
  #digest: number;
  readonly #elsewhere = new DatabaseCounts();

  constructor(store: OrderedStore, table: Table) {
    invariant(table.filling === undefined, 'one fill of a table at a time');
    invariant(!table.hasLeftovers, 'a table is filled when nothing of an earlier one is there');
    this.table = table;
    this.#store = store;
    this.#scrub = table.scrub;
    this.#upTo = table.applied;
    this.#stamp = table.stamp;
    this.#accounts = table.doneWrites.encodeShort();
    this.#upToChange = this.#advancedAt = table.changes;
    this.isFirst = !table.isStored;
    this.#keys = table.overlay.values();
    this.#keysLeft = table.overlay.size;
    this.#count = table.count;
    this.#expiring = table.expiring;
    this.#bytes = table.bytes;
    this.#digest = table.digest;
    this.#elsewhere.add(table.elsewhere);
    storeLongAccounts(table, this.changes);
    table.isStored = true;
    table.filling = this;
  }

  get isComplete(): boolean {
    return this.#keysLeft === 0;
  }

  /**
   * Includes about so many more keys, and returns how many of them it has not needed. To be called until it is complete, and at
   * least once.
   */
  advance(keys = Infinity): number {
    // It keeps ahead of the writes, or each fill would be larger than the one before.
    let left = keys + 2 * (this.table.changes - this.#advancedAt);
    this.#advancedAt = this.table.changes;
    for (; left > 0 && this.#keysLeft > 0; this.#keysLeft -= 1) {
      const held = this.#keys.next().value;
      invariant(held !== undefined, 'no key leaves the overlay during a fill');
      this.include(held);
      left -= 1 + Math.floor(held.bytes / BYTES_A_KEY);
    }
    if (this.isComplete) this.#putSum();
    return Math.min(keys, left);
  }

  #putSum(): void {
    const { partition, incarnation } = this.table;
    const sum = {
      filled: this.#upTo,
      stamp: this.#stamp,
      count: this.#count,
      digest: this.#digest,
      incarnation,
    };
    this.changes.push({ kind: 'put', key: sumKey(partition), value: encodeSum(sum, this.#accounts) });
  }

  /** Does nothing if it has the key already, or the key came after the beginning. */
  include(held: Held): void {
    noteProgress();
    if (held.isIncluded || held.change > this.#upToChange) return;
    const { key, stored } = held;
    const storeKey = dataKey(this.table.partition, key);
    const before = this.isFirst ? undefined : this.#read(storeKey);
    held.isIncluded = true;
    held.noteStored(storeKey, before, this.table.fills);
    this.#bytes += (stored === undefined ? 0 : dataBytesOf(key, stored.value.length)) - held.storedBytes;
    if (before !== undefined) this.#replace(key, storeKey, before);
    if (stored !== undefined) this.#put(key, storeKey, stored);
    else if (before !== undefined) this.changes.push({ kind: 'delete', key: storeKey });
  }

  /** It does not throw for damage, because an entry that is being applied cannot be left half done. */
  #read(storeKey: Buffer): Buffer | undefined {
    try {
      const record = this.#store.get(storeKey);
      if (record !== undefined) checkRecord(storeKey, record);
      return record;
    } catch (error) {
      if (!(error instanceof BrokenStore)) throw error;
      this.damage ??= error;
      return undefined;
    }
  }

  #replace(key: Key, storeKey: Buffer, record: Buffer): void {
    const expiresAt = expiryOf(record);
    this.#note(key, -1, expiresAt);
    this.#digest = (this.#digest - digestOf(record)) >>> 0;
    this.#scrub?.noteRecord(storeKey, record, -1);
    if (expiresAt === 0) return;
    const indexKey = expiryKey(this.table.partition, expiresAt, key);
    this.#scrub?.noteIndexEntry(indexKey, restOfName(key), -1);
    this.changes.push({ kind: 'delete', key: indexKey });
  }

  #put(key: Key, storeKey: Buffer, stored: StoredValue): void {
    const { table } = this;
    const { expiresAt } = stored;
    const rest = restOfName(key);
    const record = encodeRecord(storeKey, stored, rest);
    this.#note(key, 1, expiresAt);
    this.#digest = (this.#digest + digestOf(record)) >>> 0;
    this.changes.push({ kind: 'put', key: storeKey, value: record });
    this.#scrub?.noteRecord(storeKey, record, 1);
    if (expiresAt === 0) return;
    if (expiresAt < (table.nextExpiry ?? 0)) table.nextExpiry = expiresAt;
    const indexKey = expiryKey(table.partition, expiresAt, key);
    this.#scrub?.noteIndexEntry(indexKey, rest, 1);
    this.changes.push({ kind: 'put', key: indexKey, value: rest });
  }

  /** The store has a record more, or one fewer. */
  #note(key: Key, more: 1 | -1, expiresAt: number): void {
    const moreExpiring = expiresAt > 0 ? more : 0;
    this.#count += more;
    this.#expiring += moreExpiring;
    this.#elsewhere.note(databaseOf(key), more, moreExpiring);
  }

  /** Its changes are durable in the store. The overlay keeps only what has changed since the beginning. */
  finish(): void {
    const { table } = this;
    table.filling = undefined;
    table.fills += 1;
    table.filled = this.#upTo;
    table.count = this.#count;
    table.expiring = this.#expiring;
    table.elsewhere = this.#elsewhere;
    table.bytes = this.#bytes;
    table.digest = this.#digest;
    table.passed = [];
    const later = new Overlay(table.partition);
    let bytes = 0;
    for (const held of table.overlay.values()) {
      noteProgress();
      if (held.change <= this.#upToChange) continue;
      held.isIncluded = false;
      later.add(held);
      bytes += held.bytes;
    }
    table.overlay = later;
    table.overlayBytes = bytes;
  }
}
