/**
 * Performs a checkpoint: merges a frozen memtable's writes (*rows*) into the table's stored key-value pairs
 * (*records*), in slot order. It also updates the table's *sum*, a summary that includes the count and digest of all
 * records.
 *
 *     read: what each row replaces, and so the differences ─► write: all changes, as one transaction
 *
 * A merge depends only on its plan and the store's contents, so it can run in the store's thread
 * (`io/store/checkpoint-worker.ts`) or in the main thread. Nothing is written until all replaced records are verified
 * (K2).
 */
import { DatabaseCounts } from '../../common/database-counts.ts';
import { databaseOf, type Key, SLOTS } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { noteProgress } from '../../common/progress.ts';
import { slotOf } from '../../common/slot.ts';
import { READS_AT_ONCE } from '../../storage/prefetch/read-together.ts';
import { isLongKey } from '../../common/limits.ts';
import { weightOf } from '../../redis/keyspace/weight.ts';
import { codeOf } from '../log/database-codes.ts';
import { dataKey, expiryKey, restOfName, sumKey, type TableId, totalsKey } from '../log/store-layout.ts';
import { packedEnd, packedKey, packedRecord } from './packed-rows.ts';
import { checkRecord, digestOf, expiryOf, sealedRecord, valueIn } from './record.ts';
import { correctIndexEntry, type Correction, correctRecord, noCorrection } from './table-scrub.ts';
import { encodeSum, type TableSum } from './table-sum.ts';
import { encodeTotals, type Totals } from './table-totals.ts';
import type { ReadableTree, Work, WritableTree } from '../../storage/table-store.ts';

/** The input of a merge. It is plain data, so that it can be sent to another thread. */
export interface MergePlan {
  readonly id: TableId;
  /** The new sum, but still with the count and digest from before the merge. */
  readonly sum: TableSum;
  /** The totals before the merge, or undefined if totals are not stored. */
  readonly totals: Totals | undefined;
  readonly dedupEntries: Uint8Array;
  /**
   * The changes to long entries of the dedup table, which recognizes retried writes. A missing value deletes the key.
   */
  readonly others: readonly { readonly key: Uint8Array; readonly value: Uint8Array | undefined }[];
  /** See `packed-rows.ts`. */
  readonly packs: readonly Uint8Array[];
  /** Whether this is the table's first checkpoint, so that there is nothing to read from the store. */
  readonly isFirst: boolean;
  /** The cursor of the integrity scan (scrub), if one is in progress. */
  readonly scrubbedTo: Uint8Array | undefined;
}

/** The buffers that are transferred to the other thread and back, not copied. Each has its own `ArrayBuffer`. */
export const buffersOf = ({ packs, others }: MergePlan): readonly Uint8Array[] => [
  ...packs,
  ...others.flatMap(({ value }) => value ?? []),
];

export const memoryOf = (plan: MergePlan): readonly ArrayBuffer[] =>
  buffersOf(plan).map(({ buffer }) => buffer as ArrayBuffer);

/** The net change that a merge makes to a table's totals. */
export interface Difference {
  count: number;
  expiring: number;
  bytes: number;
  digest: number;
  /** The changes by database, except database 0. */
  readonly elsewhere: Map<number, { keys: number; expiring: number }>;
  /** The earliest expiry time that is written. */
  nextExpiry: number;
  readonly scrub: Correction;
}

/**
 * The row count that fits in a sort key at full precision. A sort key is one number, with the store position in the
 * high bits and the row index in the low bits. With more rows, the position is made coarser.
 */
const ROWS_USUAL = 2 ** 23;

/** Checking this many bytes costs as much as the fixed overhead of one key. */
export const BYTES_A_KEY = 4_096;

/** In `#replaced`: the row replaces no record. */
const NOT_STORED = -1;

const bufferOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, length);

export class Merge implements Work {
  readonly result: Difference = {
    count: 0,
    expiring: 0,
    bytes: 0,
    digest: 0,
    elsewhere: new Map(),
    nextExpiry: Infinity,
    scrub: noCorrection(),
  };
  readonly #plan: MergePlan;
  readonly #scrubbedTo: Buffer | undefined;
  /** For each row: its key, and where it is packed. */
  readonly #keys: Key[] = [];
  readonly #packs: Buffer[] = [];
  readonly #starts: number[] = [];
  readonly #order: Float64Array;
  /** The expiry time of the record that each row replaces, or `NOT_STORED`. */
  readonly #replaced: Float64Array;
  /**
   * The finished records of long keys, by row. The part of a name that does not fit in a store key is added to the
   * record, which then needs a larger buffer of its own.
   */
  readonly #long = new Map<number, Buffer>();
  #read = 0;

  constructor(plan: MergePlan) {
    this.#plan = plan;
    this.#scrubbedTo = plan.scrubbedTo && bufferOf(plan.scrubbedTo);
    for (const packed of plan.packs.map(bufferOf))
      for (let at = 0; at < packed.length; at = packedEnd(packed, at)) {
        noteProgress();
        this.#keys.push(packedKey(packed, at));
        this.#packs.push(packed);
        this.#starts.push(at);
      }
    const coarseness = Math.max(1, Math.ceil(this.#keys.length / ROWS_USUAL));
    const placeOf = (key: Key): number =>
      Math.floor((codeOf(databaseOf(key)) * SLOTS + slotOf(key)) / coarseness);
    const rows = coarseness * ROWS_USUAL;
    const sorted = Float64Array.from(this.#keys, (key, row) => placeOf(key) * rows + row).sort();
    this.#order = sorted.map((number) => number % rows);
    this.#replaced = new Float64Array(this.#keys.length).fill(NOT_STORED);
  }

  get isRead(): boolean {
    return this.#read === this.#order.length;
  }

  /**
   * Reads the old records of about `keys` more keys, and returns the unused budget.
   * @throws BrokenStore if a record is damaged.
   */
  read(tree: Pick<ReadableTree, 'get' | 'expect'>, keys = Infinity): number {
    const { id, isFirst } = this.#plan;
    let left = keys;
    for (; left > 0 && !this.isRead; this.#read += 1) {
      noteProgress();
      if (this.#read % READS_AT_ONCE === 0) this.#announceNext(tree);
      const row = this.#order[this.#read] as number;
      const key = this.#keys[row] as Key;
      const storeKey = dataKey(id, key);
      const before = isFirst ? undefined : tree.get(storeKey);
      if (before !== undefined) {
        checkRecord(storeKey, before);
        this.#replaced[row] = expiryOf(before);
        this.#note(key, storeKey, before, -1);
      }
      const bare = this.#recordAt(row);
      left -= 1 + Math.floor((bare?.length ?? 0) / BYTES_A_KEY);
      if (bare === undefined) continue;
      const record = sealedRecord(storeKey, bare, restOfName(key));
      if (isLongKey(key)) this.#long.set(row, record);
      this.#note(key, storeKey, record, 1);
    }
    return left;
  }

  #announceNext(tree: Pick<ReadableTree, 'expect'>): void {
    const { id, isFirst } = this.#plan;
    const rows = this.#order.subarray(this.#read, this.#read + READS_AT_ONCE);
    if (!isFirst) tree.expect?.(() => Array.from(rows, (row) => dataKey(id, this.#keys[row] as Key)));
  }

  /** Writes all changes. It is safe to call this again. */
  write(tree: WritableTree): void {
    const { id, sum, totals, dedupEntries, others } = this.#plan;
    invariant(this.isRead, 'a merge reads before it writes');
    for (const row of this.#order) this.#writeRow(tree, row);
    for (const { key, value } of others)
      if (value === undefined) tree.remove(bufferOf(key));
      else tree.put(bufferOf(key), bufferOf(value));
    const count = sum.count + this.result.count;
    const digest = (sum.digest + this.result.digest) >>> 0;
    const record = encodeSum({ ...sum, count, digest }, bufferOf(dedupEntries));
    tree.put(sumKey(id), record);
    if (totals !== undefined) tree.put(totalsKey(id), encodeTotals(record, this.#totalsAfter(totals)));
  }

  #totalsAfter({ expiring, bytes, elsewhere }: Totals): Totals {
    const { result } = this;
    return {
      expiring: expiring + result.expiring,
      bytes: bytes + result.bytes,
      elsewhere: new DatabaseCounts([...elsewhere, ...result.elsewhere]).list,
    };
  }

  #writeRow(tree: WritableTree, row: number): void {
    noteProgress();
    const { id } = this.#plan;
    const key = this.#keys[row] as Key;
    const replaced = this.#replaced[row] as number;
    const record = this.#recordAt(row);
    const expiresAt = record === undefined ? 0 : expiryOf(record);
    if (replaced > 0 && replaced !== expiresAt) tree.remove(expiryKey(id, replaced, key));
    if (record !== undefined) tree.put(dataKey(id, key), record);
    else if (replaced !== NOT_STORED) tree.remove(dataKey(id, key));
    if (expiresAt > 0 && replaced !== expiresAt) tree.put(expiryKey(id, expiresAt, key), restOfName(key));
  }

  #recordAt(row: number): Buffer | undefined {
    return this.#long.get(row) ?? packedRecord(this.#packs[row] as Buffer, this.#starts[row] as number);
  }

  /** Counts a record that the merge adds (1) or removes (-1). */
  #note(key: Key, storeKey: Buffer, record: Buffer, more: 1 | -1): void {
    const { result } = this;
    const stored = valueIn(storeKey, record);
    const { expiresAt } = stored;
    const expiring = expiresAt > 0 ? more : 0;
    result.count += more;
    result.expiring += expiring;
    result.bytes += more * weightOf(key, stored);
    result.digest = (result.digest + more * digestOf(record)) >>> 0;
    if (expiring > 0) result.nextExpiry = Math.min(result.nextExpiry, expiresAt);
    if (databaseOf(key) > 0) this.#noteElsewhere(databaseOf(key), more, expiring);
    const cursor = this.#scrubbedTo;
    if (cursor === undefined) return;
    correctRecord(result.scrub, { key: storeKey, value: record }, more, cursor);
    if (expiresAt === 0) return;
    const entry = { key: expiryKey(this.#plan.id, expiresAt, key), value: restOfName(key) };
    correctIndexEntry(result.scrub, entry, more, cursor);
  }

  #noteElsewhere(database: number, keys: number, expiring: number): void {
    const { elsewhere } = this.result;
    const counts = elsewhere.get(database) ?? { keys: 0, expiring: 0 };
    counts.keys += keys;
    counts.expiring += expiring;
    elsewhere.set(database, counts);
  }
}
