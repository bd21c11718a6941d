/**
 * How many keys of a table have a time to live, and when they expire on average, for INFO.
 *
 *     the store's count ─► + memtable keys with a TTL ─► − replaced values that had a TTL
 *
 * The count is exact unless that takes too many reads. The mean is that of a sample, as in Redis. What is read for
 * either is kept (`ExpiryMemo`), so a count reads only for the keys that are new in a memtable since the last one.
 */
import { databaseOf, DATABASES_MAX, type Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { TableStore } from '../../storage/table-store.ts';
import {
  databaseSpan,
  dataKey,
  expirySpans,
  instantOfExpiry,
  keyOfExpiry,
  type Span,
} from '../log/store-layout.ts';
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

/** Among the first `rows` rows of a memtable, how many have replaced a value with a time to live, by database. */
interface Replaced {
  rows: number;
  readonly counts: Map<number, number>;
}

/** Stored keys with their expiry times, or 0. */
type Sample = readonly (readonly [name: Key, expiresAt: number])[];

/** What earlier counts have read. A table's samples are limited in size, and last until a checkpoint changes it. */
export class ExpiryMemo {
  readonly #replaced = new WeakMap<Memtable, Replaced>();
  readonly #samples = new WeakMap<Table, { readonly digest: number; readonly bySpan: Map<string, Sample> }>();

  replacedIn(memtable: Memtable): Replaced {
    const replaced = this.#replaced.get(memtable) ?? { rows: 0, counts: new Map<number, number>() };
    this.#replaced.set(memtable, replaced);
    return replaced;
  }

  sampleOf(table: Table, { from }: Span, read: () => Sample): Sample {
    const { digest } = table;
    const known = this.#samples.get(table);
    const bySpan = known?.digest === digest ? known.bySpan : new Map<string, Sample>();
    const sample = bySpan.get(from.toString('latin1')) ?? read();
    this.#samples.set(table, { digest, bySpan: bySpan.set(from.toString('latin1'), sample) });
    return sample;
  }
}

export class ExpiryCounts {
  /** The number of expiring keys, by database number in the store, which after SWAPDB differs from the client's. */
  readonly #counts = new Map<number, number>();
  readonly #held = new Map<number, Mean>();
  readonly #sampled = new Map<number, Mean>();
  readonly #store: TableStore;
  readonly #budget: ReadBudget;
  readonly #memo: ExpiryMemo;

  constructor(store: TableStore, budget: ReadBudget, memo: ExpiryMemo) {
    this.#store = store;
    this.#budget = budget;
    this.#memo = memo;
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
    for (const [database, { count, sum }] of memtable.expiring) {
      this.#note(database, count);
      if (count > 0) meanIn(this.#held, database).add(sum / count, count);
    }
    const replaced = this.#memo.replacedIn(memtable);
    for (const [database, count] of replaced.counts) this.#note(database, -count);
    for (let row = replaced.rows; row < memtable.size; row += 1) {
      noteProgress();
      const database = memtable.databaseAt(row);
      const before = this.#didExpire(table, memtable, memtable.keyAt(row), mayStoredExpire);
      // If the old value is unknown, assume that it had a TTL if the new value has one, or if the key is deleted.
      if (before ?? (memtable.expiryAt(row) > 0 || memtable.isDeletedAt(row))) this.#note(database, -1);
      if (before === undefined || row !== replaced.rows) continue;
      replaced.rows += 1;
      if (before) replaced.counts.set(database, (replaced.counts.get(database) ?? 0) + 1);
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
      const entries = this.#memo.sampleOf(table, span, () =>
        storedRange(this.#store, table, span, INDEX_SAMPLE).map((entry) => [
          keyOfExpiry(entry),
          instantOfExpiry(entry.key),
        ]),
      );
      const { unmerged } = table.memtables;
      const means = new Map<number, Mean>();
      for (const [name, at] of entries)
        if (!unmerged.some((memtable) => heldIn(memtable, name))) meanIn(means, databaseOf(name)).add(at);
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
      const span = databaseSpan(table.id, database);
      const records = this.#memo.sampleOf(table, span, () =>
        storedRange(this.#store, table, span, RECORD_SAMPLE).map((one) => [
          keyOfRecord(one),
          expiryOf(one.value),
        ]),
      );
      const mean = new Mean();
      for (const [name, at] of records) if (at > 0 && !table.memtables.has(name)) mean.add(at);
      this.#budget.samples -= records.length;
      if (mean.count > 0) this.#sampled.set(database, mean);
    }
  }
}
