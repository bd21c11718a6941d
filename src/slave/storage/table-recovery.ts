/** Reads the tables back when a slave starts, and verifies them against their checksums. */
import { DATABASE_MAP_KEY, DatabaseMap } from '../../redis/keyspace/database-map.ts';
import type { Partition } from '../../common/ids.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { keyAbove, type OrderedStore } from '../../common/store/ordered-store.ts';
import { weightOf } from '../../redis/keyspace/weight.ts';
import { hasHiddenKeys, type PagedKeys } from './paged-keys.ts';
import { decodeRecord, digestOf, keyOfRecord } from './record.ts';
import { START } from '../log/position.ts';
import { databaseOfData, dataKey, dataSpan, type Span, sumKey } from '../log/store-layout.ts';
import { DatabaseCounts } from '../../common/database-counts.ts';
import { recoverLongAccounts } from './long-accounts.ts';
import { decodeSum, SUM_BYTES } from './table-sum.ts';
import { type Table, emptyTable } from './tables.ts';

/**
 * Counts the records in one span of the store, and those with a time to live, and sums up the digests. Each record is
 * checked, and noted if it has pages or times.
 */
function sumOf(
  store: OrderedStore,
  span: Span,
  paged: PagedKeys,
): Pick<Table, 'count' | 'expiring' | 'elsewhere' | 'bytes' | 'digest'> {
  const elsewhere = new DatabaseCounts();
  let count = 0;
  let expiring = 0;
  let bytes = 0;
  let digest = 0;
  let { from } = span;
  for (;;) {
    const part = store.range(from, span.to, { records: 4_096, bytes: 4 << 20 });
    for (const record of part) {
      const { key: storeKey, value } = record;
      const stored = decodeRecord(storeKey, value);
      const key = keyOfRecord(record);
      if (stored.isCollection && hasHiddenKeys(stored.value)) paged.add(key);
      bytes += weightOf(key, stored);
      const hasTime = Number(stored.expiresAt > 0);
      expiring += hasTime;
      elsewhere.note(databaseOfData(storeKey), 1, hasTime);
      digest = (digest + digestOf(value)) >>> 0;
    }
    count += part.length;
    const last = part.at(-1)?.key;
    if (last === undefined) return { count, expiring, elsewhere, bytes, digest };
    from = keyAbove(last);
  }
}

/**
 * Reads a table back when a slave starts, and checks all of it (I5). `guard` may catch the damage of its records.
 * @throws BrokenStore when a record or the sum does not match.
 */
export function recoverTable(
  store: OrderedStore,
  index: Partition,
  incarnation: number,
  guard = (_: Table, check: () => void): void => check(),
): Table {
  const table = recoverSum(store, index, incarnation);
  if (table.isStored) guard(table, () => recoverRecords(store, table));
  return table;
}

/**
 * A table of an earlier incarnation than the oath names is void.
 * @throws BrokenStore when the sum is damaged or missing. Then it is not known where the WAL continues the table.
 */
function recoverSum(store: OrderedStore, index: Partition, incarnation: number): Table {
  const bytes = store.get(sumKey(index));
  const table = emptyTable(index, START, incarnation);
  if (bytes === undefined) {
    const { from, to } = dataSpan(index);
    if (store.range(from, to, { records: 1, bytes: 0 }).length === 0) return table;
    throw new BrokenStore(`partition ${index} holds records, but not the record of its last checkpoint`);
  }
  const sum = decodeSum(bytes);
  if (sum.incarnation > incarnation)
    throw new BrokenStore(
      `the table of partition ${index} belongs to a version of it that this store never recorded`,
    );
  if (sum.incarnation < incarnation) {
    table.hasLeftovers = true;
    return table;
  }
  table.isStored = true;
  table.applied = table.filled = sum.filled;
  table.stamp = sum.stamp;
  table.count = sum.count;
  table.digest = sum.digest;
  table.doneWrites.take(bytes, SUM_BYTES, bytes.length, sum.stamp);
  return table;
}

function recoverDatabaseMap(store: OrderedStore, table: Table): void {
  const storeKey = dataKey(table.partition, DATABASE_MAP_KEY);
  const bytes = store.get(storeKey);
  if (bytes === undefined) return;
  // It stays unknown if the record is damaged.
  table.databaseMap = undefined;
  table.databaseMap = new DatabaseMap(Buffer.from(decodeRecord(storeKey, bytes).value));
}

function recoverRecords(store: OrderedStore, table: Table): void {
  const { partition } = table;
  recoverDatabaseMap(store, table);
  recoverLongAccounts(store, table);
  const { count, expiring, elsewhere, bytes, digest } = sumOf(store, dataSpan(partition), table.paged);
  if (table.count !== count || table.digest !== digest) {
    throw new BrokenStore(
      `partition ${partition} holds ${count} records (digest ${digest}), its sum says ${table.count} (${table.digest})`,
    );
  }
  table.bytes = bytes;
  table.expiring = expiring;
  table.elsewhere = elsewhere;
  table.hasPages = elsewhere.hidden.keys > 0;
}
