/**
 * Verifies and counts records, in any order: at startup or, for a large store, later in a background thread (I5, I16).
 */
import { DatabaseCounts } from '../../common/database-counts.ts';
import type { Key, Partition } from '../../common/ids.ts';
import type { StoredRecord } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { weightOf } from '../../redis/keyspace/weight.ts';
import { databaseOfData, isDataKey, type TableId, tableOfKey } from '../log/store-layout.ts';
import { hasHiddenKeys, PagedKeys } from './paged-keys.ts';
import { decodeRecord, digestOf, isIntactRecord, keyOfRecord } from './record.ts';
import type { Audit } from '../../storage/table-store.ts';

/** Accumulates the count, digest and sizes of one table's records. */
export class TableAudit {
  count = 0;
  digest = 0;
  expiring = 0;
  bytes = 0;
  readonly elsewhere = new DatabaseCounts();
  readonly paged = new PagedKeys();

  /** @throws BrokenStore if the record does not match its checksum. */
  take(record: StoredRecord): void {
    const stored = decodeRecord(record.key, record.value);
    const key = keyOfRecord(record);
    const hasTime = Number(stored.expiresAt > 0);
    if (stored.isCollection && hasHiddenKeys(stored.value)) this.paged.add(key);
    this.count += 1;
    this.digest = (this.digest + digestOf(record.value)) >>> 0;
    this.expiring += hasTime;
    this.bytes += weightOf(key, stored);
    this.elsewhere.note(databaseOfData(record.key), 1, hasTime);
  }

  get result(): Counted {
    const { count, digest, bytes, paged } = this;
    return { count, digest, bytes, paged: paged.names };
  }
}

/** The result of a table's audit. It is plain data, so that it can be passed between threads. */
export interface Counted {
  readonly count: number;
  readonly digest: number;
  readonly bytes: number;
  /**
   * The keys that hold a paged collection or a hash with expiring fields (`paged-keys.ts`). Undefined if there are too
   * many to list.
   */
  readonly paged: readonly Key[] | undefined;
}

export type AllCounted = ReadonlyMap<TableId, Counted>;

/** Audits all tables. A damaged record is not counted, so its table will not match its stored count and digest. */
export class StoreAudit implements Audit {
  readonly #tables = new Map<TableId, TableAudit>();

  take(record: StoredRecord): boolean {
    if (!isIntactRecord(record)) return false;
    if (isDataKey(record.key)) this.#of(tableOfKey(record.key)).take(record);
    return true;
  }

  get result(): AllCounted {
    return new Map([...this.#tables].map(([id, { result }]) => [id, result]));
  }

  #of(id: TableId): TableAudit {
    const table = this.#tables.get(id) ?? new TableAudit();
    this.#tables.set(id, table);
    return table;
  }
}

type Sum = Pick<Counted, 'count' | 'digest'>;

/** @throws BrokenStore if the records found do not match the table's stored count and digest (its sum). */
export function checkSum(partition: Partition, found: Sum, sum: Sum): void {
  if (found.count === sum.count && found.digest === sum.digest) return;
  throw new BrokenStore(
    `partition ${partition} holds ${found.count} records (digest ${found.digest}), but its checkpoint record says ${sum.count} (${sum.digest})`,
  );
}
