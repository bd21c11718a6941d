/**
 * One pass of the scrub (the background integrity scan) over one table, a slice at a time (K1).
 *
 *     records ─► the checkpoint record (sum) and long dedup entries ─► the expiry indexes ─► do the totals agree?
 *
 * The checkpoint record ("sum") holds the expected count and digest of the records. Dedup entries serve to recognize
 * retried writes; long ones are stored in records of their own.
 *
 * The pass holds no snapshot, since an open snapshot makes the store's file grow. Instead it keeps running totals,
 * which checkpoints correct for each changed key before the cursor. The caller sets the pace.
 *
 * Invariant: while no checkpoint is under way, the totals are those of what the store should hold before the cursor.
 */
import { keyAbove, type RangeLimit, type StoredRecord } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import type { Instant } from '../../common/time.ts';
import { checksum } from '../../common/util/checksum.ts';
import { type Position, samePosition } from '../log/position.ts';
import {
  dataSpan,
  expiryKey,
  expirySpans,
  partitionOfTable,
  restOfName,
  type Span,
  sumKey,
  type TableId,
  tableOfKey,
} from '../log/store-layout.ts';
import { ColdRanges } from './cold-ranges.ts';
import { checkLongDedupEntry, longDedupEntriesSpan } from './long-dedup-entries.ts';
import { checkRecord, digestOf, expiryOf, keyOfRecord } from './record.ts';
import { decodeSum } from './table-sum.ts';
import type { TableStore } from '../../storage/table-store.ts';

/** The position, count and digest of the table's last checkpoint, which the store must match. */
export interface Expected {
  readonly checkpointed: Position;
  readonly count: number;
  readonly digest: number;
}

/** Costs are counted in small records. Reading `BYTES_A_RECORD` bytes costs 1, and a seek costs `SEEK_COST`. */
const BYTES_A_RECORD = 1_024;
const SEEK_COST = 16;

/** The pass must read this many times as much as checkpoints write, so that it ends however fast the table grows. */
const READ_FACTOR = 2;

interface Stage extends Span {
  readonly kind: 'records' | 'sum' | 'index';
}

interface Totals {
  count: number;
  digest: number;
  /** The digest of the expected expiry index entries, minus the digest of those found. It must end at 0. */
  unindexed: number;
}

function countRecord(totals: Totals, record: StoredRecord, more: number): void {
  totals.count += more;
  totals.digest = (totals.digest + more * digestOf(record.value)) >>> 0;
  const expiresAt = expiryOf(record.value);
  if (expiresAt === 0) return;
  const name = keyOfRecord(record);
  const key = expiryKey(tableOfKey(record.key), expiresAt, name);
  countIndexEntry(totals, { key, value: restOfName(name) }, more);
}

function countIndexEntry(totals: Totals, { key, value }: StoredRecord, more: number): void {
  const digest = value.length === 0 ? checksum(key) : checksum(value, checksum(key));
  totals.unindexed = (totals.unindexed + more * digest) >>> 0;
}

/** The correction to a pass's running totals for a checkpoint's changes before the cursor. */
export interface Correction extends Totals {
  /** What it would cost to read all that the checkpoint writes. */
  written: number;
}

export const noCorrection = (): Correction => ({ count: 0, digest: 0, unindexed: 0, written: 0 });

const costOf = ({ key, value }: StoredRecord): number => 1 + (key.length + value.length) / BYTES_A_RECORD;

/** Accounts for a record that the checkpoint adds (1) or removes (-1). */
export function correctRecord(
  correction: Correction,
  record: StoredRecord,
  more: 1 | -1,
  cursor: Buffer,
): void {
  if (more > 0) correction.written += costOf(record);
  if (record.key.compare(cursor) < 0) countRecord(correction, record, more);
}

export function correctIndexEntry(
  correction: Correction,
  entry: StoredRecord,
  more: 1 | -1,
  cursor: Buffer,
): void {
  if (more > 0) correction.written += costOf(entry);
  if (entry.key.compare(cursor) < 0) countIndexEntry(correction, entry, -more);
}

export class TableScrub {
  readonly #id: TableId;
  /** The remaining stages, in store order. */
  readonly #stages: Stage[];
  /** Everything before this key has been checked. */
  #cursor: Buffer;
  readonly #passed: Totals = { count: 0, digest: 0, unindexed: 0 };
  /** How much the pass must still read to keep ahead of the checkpoints. */
  #backlog = 0;
  readonly #cold = new ColdRanges();
  #hasSum = false;
  #isDone = false;

  constructor(id: TableId) {
    this.#id = id;
    this.#cursor = dataSpan(id).from;
    this.#stages = [
      { kind: 'records', ...dataSpan(id) },
      { kind: 'sum', from: sumKey(id), to: longDedupEntriesSpan(id).to },
      ...expirySpans(id).map((span) => ({ kind: 'index', ...span }) as const),
    ];
  }

  get cursor(): Buffer {
    return this.#cursor;
  }

  /** Whether the pass has found the whole table intact. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /** Whether the table may outgrow the pass if another checkpoint comes now. */
  get isBehind(): boolean {
    return this.#backlog > 0;
  }

  /**
   * Reads on for about this budget, and returns what is left of it. No checkpoint of the table may be under way.
   * @throws BrokenStore if the table is damaged.
   */
  advance(store: TableStore, expected: Expected, budget: number, now: Instant): number {
    let left = budget;
    for (let [stage] = this.#stages; stage !== undefined; [stage] = this.#stages) {
      if (left <= 0) return left;
      const wanted = { records: left, bytes: left * BYTES_A_RECORD };
      const limit = this.#cold.limitFor(store, { from: this.#cursor, to: stage.to }, wanted, now);
      if (limit === undefined) return 0;
      const cost = this.#slice(store, stage, expected, limit);
      this.#backlog = Math.max(0, this.#backlog - cost);
      left -= cost;
    }
    this.#conclude(expected);
    return left;
  }

  /** Corrects the totals for a checkpoint that has been stored. */
  correct({ count, digest, unindexed, written }: Correction): void {
    const passed = this.#passed;
    passed.count += count;
    passed.digest = (passed.digest + digest) >>> 0;
    passed.unindexed = (passed.unindexed + unindexed) >>> 0;
    this.#backlog += READ_FACTOR * written;
  }

  /** Checks one slice, and returns its cost. */
  #slice(store: TableStore, stage: Stage, expected: Expected, limit: RangeLimit): number {
    const records = store.checkedRange(this.#cursor, stage.to, limit);
    let bytes = 0;
    for (const record of records) {
      bytes += record.key.length + record.value.length;
      this.#take(stage, record, expected);
    }
    const last = records.at(-1)?.key;
    // With keys out of order, the pass would never end.
    if (last !== undefined && last.compare(this.#cursor) < 0) throw this.#broken('has keys out of order');
    if (last !== undefined && (records.length >= limit.records || bytes >= limit.bytes))
      this.#cursor = keyAbove(last);
    else {
      this.#stages.shift();
      this.#cursor = this.#stages[0]?.from ?? stage.to;
    }
    return SEEK_COST + records.length + Math.floor(bytes / BYTES_A_RECORD);
  }

  #take({ kind }: Stage, record: StoredRecord, expected: Expected): void {
    const { key, value } = record;
    if (kind === 'records') {
      checkRecord(key, value);
      countRecord(this.#passed, record, 1);
    } else if (kind === 'index') countIndexEntry(this.#passed, record, -1);
    else if (key.equals(sumKey(this.#id))) this.#checkSum(value, expected);
    else checkLongDedupEntry(this.#id, value);
  }

  #checkSum(value: Buffer, expected: Expected): void {
    const { checkpointed, count, digest } = decodeSum(value);
    this.#hasSum =
      samePosition(checkpointed, expected.checkpointed) &&
      count === expected.count &&
      digest === expected.digest;
  }

  #conclude({ count, digest }: Expected): void {
    const passed = this.#passed;
    if (passed.count !== count || passed.digest !== digest)
      throw this.#broken(
        `holds ${passed.count} records (digest ${passed.digest}), but its checkpoint record says ${count} (${digest})`,
      );
    if (!this.#hasSum) throw this.#broken('lacks the record of its last checkpoint');
    if (passed.unindexed !== 0) throw this.#broken('has an expiry index that does not match its records');
    this.#isDone = true;
  }

  #broken(what: string): BrokenStore {
    return new BrokenStore(`partition ${partitionOfTable(this.#id)} ${what}`);
  }
}
