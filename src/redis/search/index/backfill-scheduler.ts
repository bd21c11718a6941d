/**
 * Assigns the unbuilt indexes to backfill scans of the table. All indexes that wait share the next scan. It begins when
 * the running ones have ended or proved long, and an index that proves large leaves a scan that it shares with small
 * ones. So a small index does not wait for the end of a large one's build.
 */
import type { Key } from '../../../common/ids.ts';
import type { Entry } from '../../keyspace/entry.ts';
import { BackfillScan } from './backfill-scan.ts';
import type { SearchIndex } from './search-index.ts';

/** Each scan reads the whole table, and slows down the others. */
const SCANS_MAX = 4;

export class BackfillScheduler {
  readonly #scan: () => Iterable<readonly [Key, Entry]>;
  readonly #waiting = new Set<SearchIndex>();
  /** Oldest first. Each fills at least one index. */
  #scans: readonly BackfillScan[] = [];
  #turns = 0;

  constructor(scan: () => Iterable<readonly [Key, Entry]>) {
    this.#scan = scan;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0 && this.#scans.length === 0;
  }

  has(index: SearchIndex): boolean {
    return this.#waiting.has(index) || this.scanOf(index) !== undefined;
  }

  add(index: SearchIndex): void {
    this.delete(index);
    this.#waiting.add(index);
  }

  delete(index: SearchIndex): void {
    this.#waiting.delete(index);
    this.scanOf(index)?.filling.delete(index);
    this.#scans = this.#scans.filter(({ filling }) => filling.size > 0);
  }

  scanOf(index: SearchIndex): BackfillScan | undefined {
    return this.#scans.find(({ filling }) => filling.has(index));
  }

  /** The scan to work on: that of the index if it has one, or else the one whose turn it is. */
  nextScan(index?: SearchIndex): BackfillScan | undefined {
    const scans = this.#scans;
    if (this.#waiting.size > 0 && scans.length < SCANS_MAX && scans.every(({ isLong }) => isLong)) {
      this.#scans = [...scans, new BackfillScan(this.#scan(), this.#waiting)];
      this.#waiting.clear();
    }
    return (index && this.scanOf(index)) ?? this.#scans[this.#turns % this.#scans.length];
  }

  endTurn(): void {
    this.#turns += 1;
  }

  /** Moves a scan to its next key. A scan that throws would appear finished afterwards, so its indexes wait again. */
  advance(scan: BackfillScan): Key | undefined {
    for (const index of scan.releaseLarge()) this.#waiting.add(index);
    try {
      return scan.advance();
    } catch (error) {
      for (const index of scan.filling) this.add(index);
      throw error;
    }
  }
}
