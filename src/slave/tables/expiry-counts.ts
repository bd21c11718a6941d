/**
 * How many keys of a table have a time to live, and when they expire on average, for INFO.
 *
 *     the store's count ─► + memtable keys with a TTL ─► − replaced values that had a TTL
 *
 * The count is exact unless that takes too many reads. The mean is that of a sample, as in Redis.
 */
import { databaseOf, DATABASES_MAX, type Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { TableStore } from '../../storage/table-store.ts';
import { databaseSpan, dataKey, expirySpans, instantOfExpiry, keyOfExpiry } from '../log/store-layout.ts';
import type { Memtable } from './memtable.ts';
import { heldIn } from './memtables.ts';
import { expiryOf, keyOfRecord } from './record.ts';
import { storedRange, sumsOf, type Table } from './tables.ts';

/** The budget for one pass over all tables. Every 4 kB of a record counts as one more read. */
export interface ReadBudget {
  reads: number;
  samples: number;
}

const BYTES_A_READ = 4_096;

/** The sample from the start of the expiry index. If the index is longer, the sample is biased towards early expiry. */
const INDEX_SAMPLE = { records: 256, bytes: 1 << 18 };
const RECORD_SAMPLE = { records: 64, bytes: 1 << 18 };

class Mean {
  count = 0;
  sum = 0;

  add(value: number, weight = 1): void {
    this.count += weight;
    this.sum += value * weight;
  }

  get value(): number | undefined {
    return this.count > 0 ? this.sum / this.count : undefined;
  }
}

function meanIn(means: Map<number, Mean>, database: number): Mean {
  const mean = means.get(database) ?? new Mean();
  means.set(database, mean);
  return mean;
}

export class ExpiryCounts {
  /** The number of expiring keys, by database number in the store, which after SWAPDB differs from the client's. */
  readonly #counts = new Map<number, number>();
  readonly #held = new Map<number, Mean>();
  readonly #sampled = new Map<number, Mean>();
  readonly #store: TableStore;
  readonly #budget: ReadBudget;
  readonly #replaced: WeakMap<Memtable, boolean[]>;

  /** `replaced` caches, by memtable and row, whether the key's previous value had a time to live. */
  constructor(store: TableStore, budget: ReadBudget, replaced: WeakMap<Memtable, boolean[]>) {
    this.#store = store;
    this.#budget = budget;
    this.#replaced = replaced;
  }

  countOf(database: number): number {
    return this.#counts.get(database) ?? 0;
  }

  /** The mean expiry time, or undefined if no expiring key was seen. */
  meanOf(database: number): number | undefined {
    const all = new Mean();
    const held = this.#held.get(database) ?? all;
    const sampled = this.#sampled.get(database)?.value;
    const stored = Math.max(0, this.countOf(database) - held.count);
    if (held.value !== undefined) all.add(held.value, held.count);
    if (sampled !== undefined) all.add(sampled, stored);
    return all.value;
  }

  /** The databases that have expiring keys. */
  get databases(): readonly number[] {
    return [...this.#counts.keys()].filter(
      (database) => database < DATABASES_MAX && this.countOf(database) > 0,
    );
  }

  /** @throws BrokenStore */
  add(table: Table): void {
    const mayStoredExpire = sumsOf(table).expiring > 0;
    for (const memtable of table.memtables.unmerged) this.#addMemtable(table, memtable, mayStoredExpire);
    this.addStored(table);
  }

  /** Adds a table as of its last checkpoint, which is much cheaper than `add`. @throws BrokenStore */
  addStored(table: Table): void {
    const { expiring, elsewhere } = sumsOf(table);
    this.#note(0, expiring);
    for (const [database, count] of elsewhere.list) {
      this.#note(database, count.expiring);
      this.#note(0, -count.expiring);
    }
    if (expiring > 0 && this.#budget.samples > 0) this.#sample(table);
  }

  #note(database: number, more: number): void {
    if (more !== 0) this.#counts.set(database, this.countOf(database) + more);
  }

  #addMemtable(table: Table, memtable: Memtable, mayStoredExpire: boolean): void {
    const known = this.#replaced.get(memtable) ?? [];
    this.#replaced.set(memtable, known);
    for (let row = 0; row < memtable.size; row += 1) {
      noteProgress();
      const database = memtable.databaseAt(row);
      const expiresAt = memtable.expiryAt(row);
      if (expiresAt > 0) meanIn(this.#held, database).add(expiresAt);
      const before = known[row] ?? this.#didExpire(table, memtable, memtable.keyAt(row), mayStoredExpire);
      if (before !== undefined && row === known.length) known.push(before);
      // If the old value is unknown, assume that it had a TTL if the new value has one, or if the key is deleted.
      this.#note(
        database,
        Number(expiresAt > 0) - Number(before ?? (expiresAt > 0 || memtable.isDeletedAt(row))),
      );
    }
  }

  /** Whether a key had a time to live before this memtable. Undefined if finding out would exceed the read budget. */
  #didExpire(table: Table, memtable: Memtable, name: Key, mayStoredExpire: boolean): boolean | undefined {
    const { frozen } = table.memtables;
    const held = memtable === frozen ? undefined : heldIn(frozen, name);
    if (held !== undefined) return held.expiresAt > 0;
    if (!mayStoredExpire || table.hasLeftovers) return false;
    const storeKey = dataKey(table.id, name);
    if (!this.#store.lacksIndex && !this.#store.has(storeKey)) return false;
    if (this.#budget.reads <= 0) return undefined;
    const record = this.#store.get(storeKey);
    this.#budget.reads -= 1 + Math.floor((record?.length ?? 0) / BYTES_A_READ);
    return record !== undefined && expiryOf(record) > 0;
  }

  #sample(table: Table): void {
    for (const span of expirySpans(table.id)) {
      const entries = storedRange(this.#store, table, span, INDEX_SAMPLE);
      const means = new Map<number, Mean>();
      for (const entry of entries) {
        const name = keyOfExpiry(entry);
        if (!table.memtables.unmerged.some((memtable) => heldIn(memtable, name)))
          meanIn(means, databaseOf(name)).add(instantOfExpiry(entry.key));
      }
      this.#budget.samples -= entries.length;
      for (const [database, mean] of means) meanIn(this.#sampled, database).add(mean.value ?? 0, mean.count);
      if (entries.length === INDEX_SAMPLE.records) this.#sampleRecords(table);
    }
  }

  /**
   * Takes an unbiased sample from the records, which are in hash order. If no sampled record has a TTL, the estimate
   * from the expiry index is kept.
   */
  #sampleRecords(table: Table): void {
    for (const [database, count] of this.#counts) {
      if (count <= 0 || database >= DATABASES_MAX || this.#budget.samples <= 0) continue;
      const records = storedRange(this.#store, table, databaseSpan(table.id, database), RECORD_SAMPLE);
      const mean = new Mean();
      for (const record of records)
        if (expiryOf(record.value) > 0 && !table.memtables.has(keyOfRecord(record)))
          mean.add(expiryOf(record.value));
      this.#budget.samples -= records.length;
      if (mean.count > 0) this.#sampled.set(database, mean);
    }
  }
}
