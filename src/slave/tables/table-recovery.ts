/** Reads the tables back when a slave starts, and verifies them against their checksums. */
import { EMPTY } from '../../common/util/empty.ts';
import { DATABASE_MAP_KEY, DatabaseMap } from '../../redis/keyspace/database-map.ts';
import { INDEXES, type Partition, TRANSACTIONS } from '../../common/ids.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { keyAbove, type OrderedStore, type StoredRecord } from '../../common/store/ordered-store.ts';
import { RoundRecords } from '../log/seal.ts';
import { type AllCounted, checkSum, TableAudit } from './audit.ts';
import { decodeRecord } from './record.ts';
import { START } from '../log/position.ts';
import {
  databaseSpan,
  dataKey,
  dataSpan,
  keyOfData,
  partitionOfTable,
  type Span,
  sumKey,
  type TableId,
  tableIdsOf,
  totalsKey,
} from '../log/store-layout.ts';
import { decodeTotals, type Totals } from './table-totals.ts';
import { DatabaseCounts } from '../../common/database-counts.ts';
import { recoverLongDedupEntries } from './long-dedup-entries.ts';
import { decodeSum, SUM_BYTES, type TableSum } from './table-sum.ts';
import { emptyTable, type Table } from './tables.ts';
import type { TableStore } from '../../storage/table-store.ts';

const PART = { records: 4_096, bytes: 4 << 20 };

type Store = OrderedStore & Pick<TableStore, 'deferredCheck'>;

/**
 * Loads a table at startup, and verifies all its records (I5), unless a background thread is to do that later. `guard`
 * wraps the verification, so that the caller can catch the error for damaged records.
 * @throws BrokenStore if a record fails its checksum, or the records do not match the checkpoint's count and digest.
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
 * Loads the checkpoint record (sum) of the partition's latest table in this `incarnation`, that is, since the replica
 * was last wiped. The store may still hold other tables of the partition, which are queued for deletion (I17).
 */
function recoverSum(store: OrderedStore, index: Partition, incarnation: number): Table {
  const all = tableIdsOf(index).flatMap((id) => storedSum(store, id, incarnation) ?? []);
  all.sort(
    (a, b) => a.sum.incarnation - b.sum.incarnation || a.sum.checkpointed.seq - b.sum.checkpointed.seq,
  );
  const latest = all.at(-1)?.sum.incarnation === incarnation ? all.pop() : undefined;
  const table = emptyTable(index, START, incarnation, latest?.id);
  for (const { id, sum } of all) table.leftovers.push({ id, records: sum.count, isObsolete: false });
  table.hasLeftovers = all.some(({ id }) => id === table.id);
  if (latest === undefined) return table;
  const { sum, bytes } = latest;
  table.isStored = true;
  table.applied = table.checkpointed = sum.checkpointed;
  table.stamp = sum.stamp;
  table.count = sum.count;
  table.digest = sum.digest;
  table.dedupTable.take(bytes, SUM_BYTES, bytes.length, sum.stamp);
  return table;
}

interface StoredSum {
  readonly id: TableId;
  readonly sum: TableSum;
  readonly bytes: Buffer;
}

/**
 * @throws BrokenStore if the checkpoint record is damaged or missing, since WAL replay would have no starting point.
 */
function storedSum(store: OrderedStore, id: TableId, incarnation: number): StoredSum | undefined {
  const bytes = store.get(sumKey(id));
  const index = partitionOfTable(id);
  if (bytes === undefined) {
    const { from, to } = dataSpan(id);
    if (store.range(from, to, { records: 1, bytes: 0 }).length === 0) return undefined;
    throw new BrokenStore(`partition ${index} holds records, but not the record of its last checkpoint`);
  }
  const sum = decodeSum(bytes);
  if (sum.incarnation > incarnation)
    throw new BrokenStore(
      `the table of partition ${index} belongs to a version of it that this store never recorded`,
    );
  return { id, sum, bytes };
}

function recoverDatabaseMap(store: OrderedStore, table: Table): void {
  const storeKey = dataKey(table.id, DATABASE_MAP_KEY);
  const bytes = store.get(storeKey);
  if (bytes === undefined) return;
  // The map stays unknown if the next line throws for a damaged record.
  table.databaseMap = undefined;
  table.databaseMap = new DatabaseMap(Buffer.from(decodeRecord(storeKey, bytes).value));
}

function recoverRecords(store: Store, table: Table): void {
  recoverDatabaseMap(store, table);
  recoverLongDedupEntries(store, table);
  const totals = store.deferredCheck && storedTotals(store, table.id);
  const { bytes, expiring, elsewhere } = totals ?? countRecords(store, table);
  table.bytes = bytes;
  table.expiring = expiring;
  table.elsewhere = new DatabaseCounts(elsewhere);
  const catalogRecords = recordsIn(table, INDEXES);
  const transactionRecords = recordsIn(table, TRANSACTIONS);
  table.hasCatalog = catalogRecords > 0;
  table.hasPages = table.elsewhere.hidden.keys > catalogRecords + transactionRecords;
  if (transactionRecords > 0) recoverLocks(store, table, transactionRecords);
  if (totals === undefined) return;
  table.assumed = { count: table.count, digest: table.digest, bytes };
  table.paged.isPartial = table.hasPages;
}

const recordsIn = ({ elsewhere }: Table, wanted: number): number =>
  elsewhere.list.find(([database]) => database === wanted)?.[1].keys ?? 0;

function recoverLocks(store: OrderedStore, table: Table, expected: number): void {
  const transactions = (table.rounds = new RoundRecords());
  let found = 0;
  forEachRecord(store, databaseSpan(table.id, TRANSACTIONS), ({ key, value }) => {
    transactions.note(keyOfData(key, EMPTY), decodeRecord(key, value).value);
    found += 1;
  });
  if (found !== expected) throw new BrokenStore(`partition ${table.partition} lacks records of transactions`);
}

function forEachRecord(store: OrderedStore, span: Span, take: (record: StoredRecord) => void): void {
  for (let from: Buffer | undefined = span.from; from !== undefined;) {
    const part: readonly StoredRecord[] = store.range(from, span.to, PART);
    for (const record of part) take(record);
    const last = part.at(-1);
    from = last && keyAbove(last.key);
  }
}

function storedTotals(store: OrderedStore, id: TableId): Totals | undefined {
  const sum = store.get(sumKey(id));
  return sum && decodeTotals(sum, store.get(totalsKey(id)));
}

function countRecords(store: OrderedStore, table: Table): Totals {
  const audit = new TableAudit();
  forEachRecord(store, dataSpan(table.id), (record) => audit.take(record));
  checkSum(table.partition, audit, table);
  table.paged.complete(audit.paged.names);
  return { bytes: audit.bytes, expiring: audit.expiring, elsewhere: audit.elsewhere.list };
}

/**
 * Compares the deferred check's counts with the totals assumed at startup (I16).
 * @throws BrokenStore if they differ.
 */
export function confirmTable(table: Table, all: AllCounted): void {
  const { partition, assumed } = table;
  if (assumed === undefined) return;
  const found = all.get(table.id) ?? new TableAudit().result;
  table.assumed = undefined;
  checkSum(partition, found, assumed);
  // In totals that an earlier release has stored, the sizes of records may have been computed differently.
  table.bytes += found.bytes - assumed.bytes;
  table.paged.complete(found.paged);
}
