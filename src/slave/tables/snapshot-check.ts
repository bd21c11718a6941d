/**
 * Compares the records that a backup has read with the table's record count and digest (its "sum"), which are stored in
 * the same snapshot. This detects records lost to corruption (K5).
 *
 * The check counts each record sent to the backup's reader once, and then reads the internal records itself. If the
 * reader skips keys, the check is abandoned, since the totals could not match. If the reader departs from store order,
 * the check reads all remaining records itself.
 */
import { keyAbove, type StoredRecord } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { dataSpan, partitionOfTable, sumKey, type TableId } from '../log/store-layout.ts';
import { storedVersionOf } from './pinned-memtables.ts';
import { checkRecord, digestOf } from './record.ts';
import { decodeSum } from './table-sum.ts';
import type { StoreSnapshot } from '../../storage/table-store.ts';

/** The size of one read of internal records, which takes about as long as a page of the backup. */
const SLICE = { records: 4_096, bytes: 4 << 20 };

export class SnapshotCheck {
  readonly #store: Pick<StoreSnapshot, 'get' | 'range'>;
  readonly #id: TableId;
  /** Everything up to this key is counted. */
  #last: Buffer;
  /** Neither the reader nor this check returns to anything before this key, even if a page is asked for twice. */
  #passed: Buffer;
  /** The snapshot may have dropped records before this key. */
  #givenUp: Buffer;
  #count = 0;
  #digest = 0;
  #isOver = false;
  #followsReader = true;

  constructor(store: Pick<StoreSnapshot, 'get' | 'range'>, id: TableId) {
    this.#store = store;
    this.#id = id;
    this.#last = this.#passed = this.#givenUp = dataSpan(id).from;
  }

  /**
   * Whether the snapshot may stop preserving this key's old value, because the reader is past it. Records that, if so.
   */
  giveUp(key: Buffer): boolean {
    if (key.compare(this.#passed) >= 0) return false;
    this.#givenUp = this.#passed;
    return true;
  }

  /** Whether the snapshot may have dropped records at or after `from`. */
  hasGivenUp(from: Buffer): boolean {
    return from.compare(this.#givenUp) < 0;
  }

  /** Stops counting the reader's records, because it no longer reads in store order. */
  leaveReader(): void {
    this.#followsReader = false;
  }

  /**
   * Notes that a page begins at `from`, and abandons the check if the reader has skipped records.
   * @throws BrokenStore if the first skipped record is damaged or out of order.
   */
  beginAt(from: Buffer): void {
    const next = keyAbove(this.#last);
    if (this.#isOver || !this.#followsReader) return;
    const passed = from.compare(next) < 0 ? from : next;
    if (passed.compare(this.#passed) > 0) this.#passed = passed;
    if (from.compare(next) <= 0) return;
    const [skipped] = this.#store.range(next, from, { records: 1, bytes: 0 });
    if (skipped === undefined) return;
    checkRecord(skipped.key, skipped.value);
    if (skipped.key.compare(next) < 0)
      throw new BrokenStore(`partition ${partitionOfTable(this.#id)} has keys out of order`);
    this.#isOver = true;
  }

  /**
   * Counts a record that the reader has taken. Its checksum must already be verified. If it is from a memtable, the
   * record that it hides counts instead.
   */
  take(record: StoredRecord): void {
    const stored = storedVersionOf(record);
    if (!this.#followsReader || stored === undefined) return;
    if (stored !== record) checkRecord(stored.key, stored.value);
    this.#add(stored);
  }

  #add({ key, value }: StoredRecord): void {
    if (key.compare(this.#last) <= 0) return;
    this.#last = key;
    this.#count += 1;
    this.#digest = (this.#digest + digestOf(value)) >>> 0;
  }

  /**
   * Checks a slice of the remaining records. After the last visible key, call it until it returns true.
   * @throws BrokenStore if the snapshot is not what its sum says.
   */
  finish(): boolean {
    if (this.#isOver) return true;
    const before = this.#count;
    const records = this.#store.range(keyAbove(this.#last), dataSpan(this.#id).to, SLICE);
    let bytes = 0;
    for (const record of records) {
      checkRecord(record.key, record.value);
      this.#add(record);
      bytes += record.key.length + record.value.length;
    }
    if (this.#count > before && (records.length >= SLICE.records || bytes > SLICE.bytes)) return false;
    this.#compare();
    this.#isOver = true;
    return true;
  }

  #compare(): void {
    const bytes = this.#store.get(sumKey(this.#id));
    const { count, digest } = bytes === undefined ? { count: 0, digest: 0 } : decodeSum(bytes);
    if (this.#count === count && this.#digest === digest) return;
    throw new BrokenStore(
      `a backup has read ${this.#count} records of partition ${partitionOfTable(this.#id)} (digest ${this.#digest}), but its checkpoint record says ${count} (${digest})`,
    );
  }
}
