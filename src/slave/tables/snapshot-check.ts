/**
 * Compares what a backup has read of a partition with the sum in the same snapshot, to detect records hidden by damage
 * (K5).
 *
 * It counts the records that were given out, each once, and reads the hidden ones behind them itself. A reader that leaves out
 * keys of its own accord is not checked, since the totals would say nothing then. Where the reader's order is not that
 * of the store, it reads all the rest itself.
 */
import { keyAbove, type StoredRecord } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { dataSpan, partitionOfTable, sumKey, type TableId } from '../log/store-layout.ts';
import { checkRecord, digestOf } from './record.ts';
import { decodeSum } from './table-sum.ts';
import type { StoreSnapshot } from '../../storage/table-store.ts';

/** The size of one read of hidden records, which takes about as long as a page of the backup. */
const SLICE = { records: 4_096, bytes: 4 << 20 };

export class SnapshotCheck {
  readonly #store: Pick<StoreSnapshot, 'get' | 'range'>;
  readonly #id: TableId;
  /** Everything up to this key is counted. */
  #last: Buffer;
  /** Neither the reader nor this check returns to anything before this key, even if a page is asked for twice. */
  #passed: Buffer;
  /** The end of what the snapshot need not show any more. */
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

  /** Returns whether the snapshot may forget what this record was. */
  giveUp(key: Buffer): boolean {
    if (key.compare(this.#passed) >= 0) return false;
    this.#givenUp = this.#passed;
    return true;
  }

  /** Whether a page cannot be read from this key on any more. */
  hasGivenUp(from: Buffer): boolean {
    return from.compare(this.#givenUp) < 0;
  }

  /** What the reader takes from now on is not what comes next in the store. */
  leaveReader(): void {
    this.#followsReader = false;
  }

  /**
   * A page is read from this key on.
   * @throws BrokenStore if what lies before it was not left out by the reader, but put there by damage.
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

  /** Counts a record that the reader has taken. Its checksum must already be verified. */
  take(record: StoredRecord): void {
    if (this.#followsReader) this.#add(record);
  }

  #add({ key, value }: StoredRecord): void {
    if (key.compare(this.#last) <= 0) return;
    this.#last = key;
    this.#count += 1;
    this.#digest = (this.#digest + digestOf(value)) >>> 0;
  }

  /**
   * To be called when the last visible key was taken, until it returns true.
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
      `a backup has read ${this.#count} records of partition ${partitionOfTable(this.#id)} (digest ${this.#digest}), its sum says ${count} (${digest})`,
    );
  }
}
