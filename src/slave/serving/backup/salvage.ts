/**
 * Presents the intact part of a damaged slave's table through the interface of a store snapshot (K6).
 *
 *     the memtables, which no checkpoint will store ─┐
 *     the store, without damaged pages and records ─┴─► without collections that lack a page
 *
 * The memtables hold recent writes in memory; a damaged slave no longer flushes (checkpoints) them to its store. It
 * also accepts no writes, so no real snapshot is needed. Which records are missing is not known.
 */
import { noteProgress } from '../../../common/progress.ts';
import { Failure } from '../../../common/reply.ts';
import { typeOfRecord } from '../../../redis/datatypes/table.ts';
import { takeStored } from '../../../storage/checks.ts';
import { keyAbove, type RangeLimit, type StoredRecord } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import type { Entry } from '../../../redis/keyspace/write-set.ts';
import { isLargeEntry } from '../../../redis/keyspace/pages/large.ts';
import { partOfEntry } from '../../../redis/keyspace/pages/whole-collection.ts';
import { restOfName, type Span } from '../../log/store-layout.ts';
import { decodeRecord, encodeRecord, isIntact, keyOfRecord } from '../../tables/record.ts';
import type { Table } from '../../tables/tables.ts';
import { storedPageAt } from './backup-page.ts';
import type { TableStore } from '../../../storage/table-store.ts';

const ONE = { records: 1, bytes: 0 };

/** The size of one read, from the store or from a large collection. */
const SLICE = { records: 2_048, bytes: 1 << 20 };

export class Salvage {
  readonly #store: TableStore;
  readonly #table: Table;
  /**
   * Whether each large collection has all its pages, by store key. The map stays small: each entry stands for kilobytes
   * on disk.
   */
  readonly #verdicts = new Map<string, boolean>();

  constructor(store: TableStore, table: Table) {
    this.#store = store;
    this.#table = table;
  }

  get(key: Buffer): Buffer | undefined {
    const [record] = takeStored(this.#records({ from: key, to: keyAbove(key) }), ONE);
    return record?.value;
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    return takeStored(this.#whole({ from, to }), limit);
  }

  *#whole(span: Span): Iterable<StoredRecord> {
    for (const record of this.#records(span)) if (this.#hasAllPages(record)) yield record;
  }

  /** Merges the memtables and the store in store order. If both have a key, the memtables win. */
  *#records(span: Span): Iterable<StoredRecord> {
    const stored = this.#intact(span);
    let next = stored.next().value;
    for (const [place, held] of this.#table.memtables.within(span)) {
      const key = Buffer.from(place, 'latin1');
      for (; next !== undefined && next.key.compare(key) < 0; next = stored.next().value) yield next;
      const value = held.isLost ? undefined : held.stored;
      if (value !== undefined) yield { key, value: encodeRecord(key, value, restOfName(held.key)) };
    }
    for (; next !== undefined; next = stored.next().value) yield next;
  }

  /** The records of the store that match their checksums, unless the memtables have their keys. */
  *#intact({ from, to }: Span): Generator<StoredRecord, undefined> {
    const { memtables, hasLeftovers } = this.#table;
    for (let cursor = from; !hasLeftovers;) {
      const { records } = this.#store.salvageRange(cursor, to, SLICE);
      for (const record of records) {
        noteProgress();
        if (isIntact(record.key, record.value) && !memtables.has(keyOfRecord(record))) yield record;
      }
      const last = records.at(-1)?.key;
      if (last === undefined || last.compare(cursor) < 0) return;
      cursor = keyAbove(last);
    }
    return undefined;
  }

  /**
   * Checks that all pages of a large collection are readable. This precedes sending its first part, since the backup
   * client cannot discard the parts that it has already received.
   */
  #hasAllPages(record: StoredRecord): boolean {
    const entry = decodeRecord(record.key, record.value);
    if (!isLargeEntry(entry)) return true;
    const place = record.key.toString('latin1');
    const verdict = this.#verdicts.get(place) ?? this.#isReadable(entry);
    this.#verdicts.set(place, verdict);
    return verdict;
  }

  #isReadable(entry: Entry): boolean {
    try {
      return this.#readAll(entry);
    } catch (error) {
      if (error instanceof BrokenStore) return false;
      throw error;
    }
  }

  #readAll(entry: Entry): boolean {
    const source = { store: this, id: this.#table.id };
    let from = 0;
    do {
      const part = partOfEntry(
        entry,
        { from, bytes: SLICE.bytes },
        (page) => storedPageAt(source, page),
        typeOfRecord,
      );
      if (part instanceof Failure) return false;
      from = part.next;
    } while (from > 0);
    return true;
  }
}
