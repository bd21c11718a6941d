/**
 * Prefetches the pages of the large collections that a backup will read next. The pages are scattered across the file,
 * so the main thread would otherwise block on hundreds of sequential disk reads.
 *
 * The probe continues past a page that is not in the page cache, and looks twice as far ahead as the backup will read.
 * A wrong guess costs only time.
 */
import type { Entry } from '../../../redis/keyspace/entry.ts';
import { isLargeEntry, rootsOf } from '../../../redis/keyspace/pages/large.ts';
import {
  countAt,
  heightOf,
  idAt,
  PAGE_BYTES_MAX,
  PAGE_BYTES_MIN,
  type PageId,
  pageIn,
} from '../../../redis/keyspace/pages/page.ts';
import { pageKey } from '../../../redis/keyspace/pages/write-set-pages.ts';
import { typeOfRecord } from '../../../redis/datatypes/table.ts';
import type { StoreSnapshot, TableStore } from '../../../storage/table-store.ts';
import { dataKey, type TableId } from '../../log/store-layout.ts';
import { decodeRecord } from '../../tables/record.ts';

/** The number of leaves assumed below a branch that is not in memory. */
const GUESSED_LEAVES = 32;

/** Multiples of `NextEntries.bytes`: how many bytes of pages the reader can need at most, and how many to prefetch. */
const NEEDED_TIMES = 1.5;
const ASKED_TIMES = 3;

export interface ProbedTable {
  /** The live store. Prefetching through it helps the snapshot, since the two share most of their disk pages. */
  readonly tables: Pick<TableStore, 'prefetch'>;
  readonly store: Pick<StoreSnapshot, 'get'>;
  readonly id: TableId;
}

export interface NextEntries {
  readonly entries: Iterable<Entry>;
  /** The element at which reading begins in the first entry. */
  readonly element: number;
  /** Roughly how many bytes of elements the reader takes. */
  readonly bytes: number;
}

/** Whether the reader would have to wait for the disk. */
export function lacksPages(table: ProbedTable, { entries, element, bytes }: NextEntries): boolean {
  const probe = new CollectionProbe(table, bytes);
  let from = element;
  for (const entry of entries) {
    if (probe.isOver) break;
    const root = listedRootOf(entry);
    if (root !== undefined) probe.visit(root, from, 0);
    from = 0;
  }
  return probe.isLacking;
}

function listedRootOf(entry: Entry): PageId | undefined {
  if (!isLargeEntry(entry)) return undefined;
  const [elements, index = elements] = rootsOf(entry.value);
  return typeOfRecord(entry.value)?.pages.isListedByIndex === true ? index : elements;
}

class CollectionProbe {
  isLacking = false;
  readonly #table: ProbedTable;
  readonly #takenBytes: number;
  #passedBytes = 0;
  /** The size of the last leaf seen, as an estimate for missing leaves. */
  #leafBytes = PAGE_BYTES_MAX;

  constructor(table: ProbedTable, takenBytes: number) {
    this.#table = table;
    this.#takenBytes = takenBytes;
  }

  get isOver(): boolean {
    return this.#passedBytes >= ASKED_TIMES * this.#takenBytes;
  }

  /**
   * `from` is the first wanted element below the page. `height` is the page's height according to its parent, or 0 for
   * a root.
   */
  visit(page: PageId, from: number, height: number): void {
    const { tables, store, id } = this.#table;
    const key = dataKey(id, pageKey(page));
    if (tables.prefetch(key) !== undefined) return this.#noteMissing(height);
    const record = store.get(key);
    // A missing record is damage, which the reader will report.
    if (record === undefined) return;
    const { value } = decodeRecord(key, record);
    if (heightOf(value) > 0) return this.#visitBelow(page, value, from);
    this.#leafBytes = Math.max(PAGE_BYTES_MIN, value.length);
    this.#passedBytes += this.#leafBytes;
  }

  #visitBelow(page: PageId, bytes: Buffer, from: number): void {
    // Copy the bytes, which the next read may overwrite. The width argument matters only for leaves.
    const branch = pageIn(page, Buffer.from(bytes), 1);
    if (branch === undefined) return;
    const { items, height } = branch;
    this.#passedBytes += PAGE_BYTES_MIN;
    for (let place = 0, skipped = 0; place < items.size && !this.isOver; place += 1) {
      const count = countAt(items, place);
      if (skipped + count > from) this.visit(idAt(items, place), Math.max(0, from - skipped), height - 1);
      skipped += count;
    }
  }

  #noteMissing(height: number): void {
    this.isLacking ||= this.#passedBytes < NEEDED_TIMES * this.#takenBytes;
    this.#passedBytes += this.#leafBytes * (height === 0 ? 1 : GUESSED_LEAVES);
  }
}
