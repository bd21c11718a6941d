/**
 * A table holds one partition's committed data at a slave.
 *
 *     a read:   memtables (committed, not yet in the store) ── miss ──► store
 *     checkpoint: the memtable is frozen ──► one commit of the store ──► it is dropped
 *     a wipe or a flush:   an empty table takes its place (`generations.ts`)
 *
 * The table store and the WAL may commit in any order relative to each other. Checkpointed data is already durable in
 * the WAL. A table from before a wipe of the partition is recognized by the count of wipes (`incarnation`) in its
 * checkpoint record (its "sum"). The table store needs no log of its own either: no client waits for a checkpoint, and
 * the WAL can redo it.
 *
 * A table does not record whether this slave owns or follows the partition, so a promotion moves no data. Only
 * committed effects enter a table; until then they are only in the log. Repeated writes of a key coalesce in the
 * memtable.
 *
 * Invariants
 *   1. The store holds exactly the effects up to `checkpointed`, and its sum (count, digest) describes that state.
 *   2. The memtables hold the last effect on each key after `checkpointed` up to `applied`, and nothing else.
 *   3. Only one checkpoint of a table is under way at a time, because a checkpoint reads what the one before it wrote.
 *   4. While records of an earlier table may remain under the same id, this table neither reads nor writes the
 *      store.
 *   5. In a damaged table, only intact records are trusted: a missing key or a range read throws `BrokenStore`.
 */
import { DatabaseMap, UNSWAPPED } from '../../redis/keyspace/database-map.ts';
import { EMPTY } from '../../common/util/empty.ts';
import {
  APPLIED_OFFSETS,
  databaseOf,
  DATABASES_MAX,
  type Key,
  keyBytes,
  PAGES,
  LABELS,
  type Partition,
  SWAPS,
  INDEXES,
  TRANSACTIONS,
} from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import type { TableDigest } from '../../common/message/control.ts';
import { noteProgress } from '../../common/progress.ts';
import type { OrderedStore, RangeLimit, StoredRecord } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { laterStamp, stamp, type Stamp } from '../../common/time.ts';
import type { Effect } from '../../redis/keyspace/write-set.ts';
import type { Counted } from './audit.ts';
import { LOST, type Memtable } from './memtable.ts';
import { heldIn, Memtables } from './memtables.ts';
import { PagedKeys } from './paged-keys.ts';
import { READS_AT_ONCE, readTogether } from '../../storage/prefetch/read-together.ts';
import { decodeRecord, type StoredValue } from './record.ts';
import { DedupTable } from '../log/dedup-table.ts';
import { EffectReader, type Entry, isFlush, type Written } from '../log/entry.ts';
import { type Position, START } from '../log/position.ts';
import { patched } from '../log/patch.ts';
import { dataKey, firstIdOf, type Span, type TableId } from '../log/store-layout.ts';
import { DatabaseCounts } from '../../common/database-counts.ts';
import type { StoredDedupEntries } from './long-dedup-entries.ts';
import type { TableScrub } from './table-scrub.ts';
import type { Prefetch, TableStore } from '../../storage/table-store.ts';
import type { IndexManager } from '../../redis/search/index/index-manager.ts';
import type { IndexedPages } from '../../redis/search/vector-sets/set-index.ts';
import { noteWritten, type TableIndexes } from './table-indexes.ts';
import type { LabelIndex } from '../../redis/datatypes/time-series/labels/label-index.ts';
import { RoundRecords } from '../log/seal.ts';

/** The records of a wiped or flushed table that may still be in the store. */
export interface Leftovers {
  readonly id: TableId;
  /** The approximate number of records left. */
  records: number;
  /** Whether recovery no longer needs the old table, so that it may be deleted. */
  isObsolete: boolean;
}

export interface Table {
  readonly partition: Partition;
  /** How often the partition was wiped here before this table. */
  readonly incarnation: number;
  readonly id: TableId;
  /** Lets caches tell this table from the partition's earlier tables. */
  readonly cacheTag: number;
  /** The leftovers of the partition's earlier tables, oldest first. All its tables share this list. */
  readonly leftovers: Leftovers[];
  /** Whether any leftovers have this table's id. */
  hasLeftovers: boolean;
  /** Whether the store may have records of this table. */
  isStored: boolean;
  applied: Position;
  checkpointed: Position;
  /** The highest timestamp among the applied entries. */
  stamp: Stamp;
  count: number;
  /** The sequence numbers and cached replies of completed writes, as of `applied`. They make retries idempotent. */
  readonly dedupTable: DedupTable;
  longDedupEntries: StoredDedupEntries;
  /** Whether the table may have collections on pages, or other hidden keys. */
  hasPages: boolean;
  readonly paged: PagedKeys;
  /** The index of the label notes as of `applied`. Undefined until a query by labels needs it. */
  labels: LabelIndex | undefined;
  /** Whether the table may have records of the search catalog. */
  hasCatalog: boolean;
  /** The committed records of rounds, and the locks of earlier formats. Undefined if the table has none. */
  rounds: RoundRecords | undefined;
  /** Undefined until a tick or a search needs the table's indexes. */
  search: TableIndexes | undefined;
  /** In a ring: the slave's indexes, while they cover this table. */
  ringIndexes: IndexManager | undefined;
  /** Undefined until one of the table's vector sets has an index. */
  vectorPages: IndexedPages | undefined;
  /** Counts the changes of the search catalog, so that a ring hears of them. */
  catalogWrites: number;
  /** The database map as of `applied`, or undefined if its record is damaged. */
  databaseMap: DatabaseMap | undefined;
  /** How many records in the store have a time to live. */
  expiring: number;
  /** The part of `count` and `expiring` that is outside database 0. */
  elsewhere: DatabaseCounts;
  /** The size of the stored records, as accounted for `maxmemory`. */
  bytes: number;
  digest: number;
  readonly memtables: Memtables;
  /** A lower bound on the expiry times of stored keys that the memtables do not override. Undefined if unknown. */
  nextExpiry: number | undefined;
  /** No key in the memtables expires before this. */
  heldExpiry: number;
  /**
   * For each stored expiry index, where the search for expired keys resumes. All keys before that position have newer
   * versions in the memtables (`expired.ts`).
   */
  passed: Buffer[];
  /** The checkpoint that is under way. */
  checkpointing: { readonly isFirst: boolean } | undefined;
  /** The stored totals that startup has trusted, until the deferred check has counted the records (I16). */
  assumed: Omit<Counted, 'paged'> | undefined;
  /** The scrub pass over this table that is under way. */
  scrub: TableScrub | undefined;
  isDamaged: boolean;
  /** The digest of the last checkpoint that all members make at the same entry (`integrity/digests.ts`). */
  agreed: TableDigest | undefined;
  /**
   * The sequence number from which the table exactly matches its log position. Before that, it may contain newer values
   * from a full sync.
   */
  exactFrom: number;
}

export const emptyTable = (
  partition: Partition,
  at: Position = START,
  incarnation = 0,
  id = firstIdOf(partition),
): Table => ({
  partition,
  incarnation,
  id,
  cacheTag: incarnation,
  leftovers: [],
  hasLeftovers: false,
  isStored: false,
  applied: at,
  checkpointed: at,
  stamp: stamp(0),
  count: 0,
  dedupTable: new DedupTable(),
  longDedupEntries: new Map(),
  hasPages: false,
  paged: new PagedKeys(),
  labels: undefined,
  hasCatalog: false,
  rounds: undefined,
  search: undefined,
  ringIndexes: undefined,
  vectorPages: undefined,
  catalogWrites: 0,
  databaseMap: UNSWAPPED,
  expiring: 0,
  elsewhere: new DatabaseCounts(),
  bytes: 0,
  digest: 0,
  memtables: new Memtables(id),
  nextExpiry: undefined,
  heldExpiry: Infinity,
  passed: [],
  checkpointing: undefined,
  assumed: undefined,
  scrub: undefined,
  isDamaged: false,
  agreed: undefined,
  exactFrom: Infinity,
});

/** Call before trusting that a record is absent. @throws BrokenStore if the table is damaged. */
export function checkComplete({ isDamaged, partition }: Table): void {
  if (isDamaged) throw new BrokenStore(`the table of partition ${partition} may lack records`);
}

function storedBytes(store: OrderedStore, table: Table, storeKey: Buffer): Buffer | undefined {
  const bytes = table.hasLeftovers ? undefined : store.get(storeKey);
  if (bytes === undefined) checkComplete(table);
  return bytes;
}

/** Reads a range of the table's records or expiry index from the store. Undetected damage may hide records. */
export function storedRange(
  store: OrderedStore,
  table: Table,
  { from, to }: Span,
  limit: RangeLimit,
): readonly StoredRecord[] {
  checkComplete(table);
  return table.hasLeftovers ? [] : store.range(from, to, limit);
}

/**
 * Like `storedRange`, but checks that no record is missing, since the result may be deleted, copied or counted (I13).
 */
export function completeRange(
  store: TableStore,
  table: Table,
  { from, to }: Span,
  limit: RangeLimit,
): readonly StoredRecord[] {
  checkComplete(table);
  return table.hasLeftovers ? [] : store.checkedRange(from, to, limit);
}

/** The committed value, even if it has expired: this file does not know the time. */
export function lookup(store: OrderedStore, table: Table, name: Key): StoredValue | undefined {
  const held = table.memtables.get(name);
  return held === undefined ? storedValue(store, table, name) : held.stored;
}

/** Reads a value from the store. No running checkpoint may be changing the key. */
function storedValue(store: OrderedStore, table: Table, name: Key): StoredValue | undefined {
  if (table.count === 0 && !table.isDamaged) return undefined;
  const storeKey = dataKey(table.id, name);
  const bytes = storedBytes(store, table, storeKey);
  return bytes === undefined ? undefined : decodeRecord(storeKey, bytes);
}

/** Starts to prefetch a key's record. Returns undefined if the record is already in memory. */
export const prefetchRecord = (store: TableStore, table: Table, name: Key): Prefetch | undefined =>
  table.memtables.has(name) ? undefined : store.prefetch(dataKey(table.id, name));

/** A read cache, which must forget keys when they change. */
export interface Memory {
  readonly records: { readonly isEmpty: boolean; forget(name: Key): void };
  forget(name: Key): void;
  forgetAt(bytes: Buffer, from: number, to: number, database: number): void;
}

/** Returns the value that a patch applies to, or undefined if damage has destroyed it. */
export type BaseOf = (table: Table, name: Key) => Buffer | undefined;

/** Applies a newly committed entry, without copying its values. The caller has already applied any flush in it. */
export function apply(table: Table, entry: Entry, memory: Memory, baseOf: BaseOf): void {
  const { epoch, seq } = entry;
  invariant(seq > table.applied.seq, () => `entry ${seq} is applied after ${table.applied.seq}`);
  table.applied = { epoch, seq };
  table.stamp = laterStamp(table.stamp, entry.stamp);
  const effect = new EffectReader(entry);
  if (isFlush(entry)) effect.next();
  while (effect.next()) {
    const written = effect.isPatch ? patchedBy(effect, baseOf(table, effect.key)) : effect;
    memory.forgetAt(effect.buffer, effect.keyFrom, effect.keyTo, effect.database);
    hold(table, written, memory);
  }
  table.dedupTable.take(entry.buffer, effect.end, entry.offset + entry.length, entry.stamp);
}

function patchedBy(effect: EffectReader, base: Buffer | undefined): Written {
  const { key, database, nameBuffer, keyFrom, keyTo, expiresAt } = effect;
  const buffer = base === undefined ? LOST : patched(base, effect.buffer.subarray(effect.from, effect.to));
  const value = { buffer, from: 0, to: buffer.length, isCollection: false, isDeleted: false, expiresAt };
  return { key, database, nameBuffer, keyFrom, keyTo, ...value };
}

/** A part of a snapshot, with the partition's dedup entries and clock. */
export interface Taken {
  readonly records: readonly Effect[];
  readonly dedupEntries: Buffer;
  readonly stamp: Stamp;
}

/** Adds a part of a snapshot to the table. Its records are already committed. */
export function takeIn(table: Table, { records, dedupEntries, stamp: at }: Taken, memory: Memory): void {
  for (const effect of records) {
    noteProgress();
    memory.forget(effect.key);
    hold(table, writtenBy(effect), memory);
  }
  table.stamp = laterStamp(table.stamp, at);
  table.dedupTable.takeWhole(dedupEntries, at);
}

function writtenBy(effect: Effect): Written {
  const { key } = effect;
  const nameBuffer = keyBytes(key);
  const { value, isCollection, expiresAt } = effect.kind === 'put' ? effect : NO_VALUE;
  return {
    key,
    database: databaseOf(key),
    nameBuffer,
    keyFrom: 0,
    keyTo: nameBuffer.length,
    isDeleted: effect.kind === 'delete',
    buffer: value,
    from: 0,
    to: value.length,
    isCollection,
    expiresAt,
  };
}

const NO_VALUE: StoredValue = { value: EMPTY, isCollection: false, expiresAt: 0 };

/** Puts an effect into the memtable. Avoids `written.key` where possible, which builds a string. */
function hold(table: Table, written: Written, { records }: Memory): void {
  const before = table.memtables.active.put(written);
  // Only a key's first write must invalidate the cache, which never stores keys that are in a memtable.
  if (before === 'nothing' && !records.isEmpty) records.forget(written.key);
  if (written.isCollection || before !== 'other') table.paged.note(written);
  const { database, isDeleted, expiresAt } = written;
  if (database >= DATABASES_MAX) holdHidden(table, written);
  if (table.search !== undefined) noteWritten(table.search, written);
  if (table.ringIndexes !== undefined) markForRing(table, written);
  if (!isDeleted && expiresAt > 0 && expiresAt < table.heldExpiry) table.heldExpiry = expiresAt;
}

function markForRing({ ringIndexes, databaseMap }: Table, written: Written): void {
  if (written.database === databaseMap?.stored(0))
    ringIndexes?.mark(written.nameBuffer, written.keyFrom, written.keyTo, written.isCollection);
}

function holdHidden(table: Table, written: Written): void {
  const { database } = written;
  if (database === INDEXES) {
    table.hasCatalog = true;
    table.catalogWrites += 1;
  } else if (database === TRANSACTIONS)
    (table.rounds ??= new RoundRecords()).note(written.key, bytesIn(written));
  else table.hasPages ||= database !== APPLIED_OFFSETS;
  if (database === PAGES) table.vectorPages?.get(written.key)?.mark(written.key);
  if (database === LABELS) table.labels?.note(written.key, bytesIn(written));
  if (database === SWAPS) holdSwap(table, written);
}

function holdSwap(table: Table, written: Written): void {
  const indexed = table.databaseMap?.stored(0);
  table.databaseMap = mapIn(written);
  if (indexed !== table.databaseMap.stored(0)) table.ringIndexes = undefined;
  if (table.search?.database !== table.databaseMap.stored(0)) table.search = undefined;
}

const bytesIn = ({ isDeleted, buffer, from, to }: Written): Buffer | undefined =>
  isDeleted ? undefined : buffer.subarray(from, to);

const mapIn = ({ isDeleted, buffer, from, to }: Written): DatabaseMap =>
  isDeleted ? UNSWAPPED : new DatabaseMap(Buffer.from(buffer.subarray(from, to)));

/** The table's SWAPDB mapping. @throws BrokenStore if the mapping's record is damaged. */
export function databaseMapOf({ databaseMap, partition }: Table): DatabaseMap {
  if (databaseMap === undefined)
    throw new BrokenStore(`partition ${partition} has lost its map of databases`);
  return databaseMap;
}

/** The digest of the table's last checkpoint. */
export const digestOfTable = ({ checkpointed: { epoch, seq }, count, digest }: Table): TableDigest => ({
  epoch,
  seq,
  count,
  digest,
});

/** Whether a checkpoint would change anything. */
export const isDirty = (table: Table): boolean =>
  table.memtables.size > 0 || table.checkpointed.seq !== table.applied.seq;

/** The table's totals, including a running checkpoint once it is merged, but not the keys of `memtables.unmerged`. */
export function sumsOf(table: Table): Pick<Table, 'count' | 'expiring' | 'bytes' | 'elsewhere'> {
  const { count, expiring, bytes, memtables } = table;
  const { merged } = memtables;
  if (merged === undefined) return { count, expiring, bytes, elsewhere: table.elsewhere };
  const elsewhere = new DatabaseCounts();
  elsewhere.add(table.elsewhere);
  for (const [database, more] of merged.elsewhere) elsewhere.note(database, more.keys, more.expiring);
  return {
    count: count + merged.count,
    expiring: expiring + merged.expiring,
    bytes: bytes + merged.bytes,
    elsewhere,
  };
}

/** The value that a key had before `memtable`, which must be one of `memtables.unmerged`. */
export function valueBefore(
  store: OrderedStore,
  table: Table,
  memtable: Memtable,
  name: Key,
): StoredValue | undefined {
  const { frozen } = table.memtables;
  const held = memtable === frozen ? undefined : heldIn(frozen, name);
  return held === undefined ? storedValue(store, table, name) : held.stored;
}

/** The store keys of the next rows that are to be read from disk together. */
export const storeKeysOf = ({ id }: Table, memtable: Memtable, row: number): readonly Buffer[] =>
  memtable.keysFrom(row, READS_AT_ONCE).map((name) => dataKey(id, name));

/** The maximum number of keys that a count for monitoring reads from disk. */
const COLD_KEYS_MAX = 8;

export const isSlowToCount = (store: TableStore, replicas: readonly { readonly table: Table }[]): boolean =>
  store.lacksIndex && replicas.reduce((sum, { table }) => sum + table.memtables.uncounted, 0) > COLD_KEYS_MAX;

/** Looks up and counts up to `rows` uncounted keys of each memtable. */
export function countSome(store: TableStore, table: Table, rows: number): void {
  const { frozen, unmerged } = table.memtables;
  checkComplete(table);
  const isStored = (name: Key): boolean =>
    table.count > 0 && !table.hasLeftovers && store.has(dataKey(table.id, name));
  for (const memtable of unmerged)
    memtable.count(rows, (name) => {
      const held = memtable === frozen ? undefined : heldIn(frozen, name);
      return held === undefined ? isStored(name) : !held.isDeleted;
    });
}

/**
 * How many keys a table holds, including those that are not stored yet. Each key that is new since the last count is
 * looked up. Adds to `elsewhere` how many are not in database 0.
 */
export function countKeys(store: TableStore, table: Table, elsewhere?: DatabaseCounts): number {
  do {
    if (store.isCold && store.lacksIndex)
      for (const memtable of table.memtables.unmerged)
        readTogether(store, storeKeysOf(table, memtable, memtable.counted));
    countSome(store, table, READS_AT_ONCE);
  } while (table.memtables.uncounted > 0);
  const sums = sumsOf(table);
  let { count } = sums;
  elsewhere?.add(sums.elsewhere);
  for (const { added, addedElsewhere } of table.memtables.unmerged) {
    count += added;
    elsewhere?.add(addedElsewhere);
  }
  return count;
}
