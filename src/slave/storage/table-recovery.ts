/** Reads the tables back when a slave starts, and verifies them against their checksums. */
import { DATABASE_MAP_KEY, DatabaseMap } from '../../redis/keyspace/database-map.ts';
import type { Partition } from '../../common/ids.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import {
  keyAbove,
  type OrderedStore,
  type StoredRecord,
  type TableStore,
} from '../../common/store/ordered-store.ts';
import { type AllCounted, checkSum, TableCensus } from './census.ts';
import { decodeRecord } from './record.ts';
import { START } from '../log/position.ts';
import { dataKey, dataSpan, sumKey, totalsKey } from '../log/store-layout.ts';
import { decodeTotals, type Totals } from './table-totals.ts';
import { DatabaseCounts } from '../../common/database-counts.ts';
import { recoverLongAccounts } from './long-accounts.ts';
import { decodeSum, SUM_BYTES } from './table-sum.ts';
import { type Table, emptyTable } from './tables.ts';

const PART = { records: 4_096, bytes: 4 << 20 };

type Store = OrderedStore & Pick<TableStore, 'deferredCheck'>;

/**
 * Reads a table back when a slave starts, and checks all of it (I5), unless that is deferred. `guard` may catch the damage of its records.
 * @throws BrokenStore when a record or the sum does not match.
 */
export function recoverTable(
  store: Store,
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

function recoverRecords(store: Store, table: Table): void {
  recoverDatabaseMap(store, table);
  recoverLongAccounts(store, table);
  const totals = store.deferredCheck && storedTotals(store, table.partition);
  const { bytes, expiring, elsewhere } = totals ?? countRecords(store, table);
  table.bytes = bytes;
  table.expiring = expiring;
  table.elsewhere = new DatabaseCounts(elsewhere);
  table.hasPages = table.elsewhere.hidden.keys > 0;
  if (totals === undefined) return;
  table.assumed = { count: table.count, digest: table.digest, bytes };
  table.paged.isPartial = table.hasPages;
}

function storedTotals(store: OrderedStore, partition: Partition): Totals | undefined {
  const sum = store.get(sumKey(partition));
  return sum && decodeTotals(sum, store.get(totalsKey(partition)));
}

function countRecords(store: OrderedStore, table: Table): Totals {
  const census = new TableCensus();
  const span = dataSpan(table.partition);
  for (let from: Buffer | undefined = span.from; from !== undefined;) {
    const part: readonly StoredRecord[] = store.range(from, span.to, PART);
    for (const record of part) census.take(record);
    const last = part.at(-1);
    from = last && keyAbove(last.key);
  }
  checkSum(table.partition, census, table);
  table.paged.complete(census.paged.names);
  return { bytes: census.bytes, expiring: census.expiring, elsewhere: census.elsewhere.list };
}

/**
 * The deferred check has counted what the start had assumed (I16).
 * @throws BrokenStore if that does not match.
 */
export function confirmTable(table: Table, all: AllCounted): void {
  const { partition, assumed } = table;
  if (assumed === undefined) return;
  const found = all.get(partition) ?? new TableCensus().result;
  table.assumed = undefined;
  checkSum(partition, found, assumed);
  // An earlier release may have weighed them differently.
  table.bytes += found.bytes - assumed.bytes;
  table.paged.complete(found.paged);
}
