/**
 * Tables: what a slave holds of one partition, as it is committed.
 *
 *     a read:   overlay (committed, not yet in the store) ── miss ──► store
 *     a fill:   overlay ──► one commit of the store ──► removed from the overlay
 *     a wipe:   the next incarnation, in a durable oath ──► what the last one left is cleared ──► fills
 *
 * Commits of the tables' store and of the log's store have no common order. They need none: what is filled is durable
 * in the log already, and the sum of a table in the store says which incarnation it is. Nor does this store need a journal:
 * nobody waits for a fill, and the log can bring back what it writes.
 *
 * Whether a partition belongs to `own` or to `previous` is not stored here. It follows from the configuration, so a
 * promotion moves no data. Only committed effects enter a table; before that they are in the log. A later write of a
 * key replaces an earlier one before either is stored.
 *
 * Invariants
 *   1. The store holds exactly the effects up to `filled`, and its sum (count, digest) describes that state.
 *   2. The overlay holds the last effect on each key after `filled` up to `applied`, and nothing else.
 *   3. Only one fill of a table is under way at a time, because a fill reads what the one before it wrote.
 *   4. While an earlier incarnation may have left something, the store is neither read nor written.
 *   5. Of a damaged table, only intact records are believed: a miss and a range throw `BrokenStore`.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { databaseOf, isHidden, isMark, type Key, type Partition } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import type { TableDigest } from '../../common/message/control.ts';
import { noteProgress } from '../../common/progress.ts';
import type {
  Change,
  OrderedStore,
  RangeLimit,
  StoredRecord,
  TableStore,
} from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { laterStamp, type Stamp, stamp } from '../../common/time.ts';
import type { Effect } from '../../redis/keyspace/draft.ts';
import { Held, Overlay } from './overlay.ts';
import { PagedKeys } from './paged-keys.ts';
import { checkRecord, decodeRecord, type StoredValue } from './record.ts';
import { DoneWrites } from '../log/done-writes.ts';
import { EffectReader, type Entry, type Written } from '../log/entry.ts';
import { type Position, START } from '../log/position.ts';
import { dataKey, dataSpan, expirySpans, type Span, sumKey } from '../log/store-layout.ts';
import { DatabaseCounts } from '../../common/database-counts.ts';
import { longAccountsSpan, type StoredAccounts } from './long-accounts.ts';
import type { TableScrub } from './table-scrub.ts';

export interface Table {
  readonly partition: Partition;
  /** How often it was wiped before. */
  readonly incarnation: number;
  /** Whether the store may have records of an earlier incarnation. */
  hasLeftovers: boolean;
  /** Whether the store may have records of this incarnation. */
  isStored: boolean;
  applied: Position;
  filled: Position;
  /** The highest stamp among the applied entries: where the partition's clock stood. */
  stamp: Stamp;
  count: number;
  /** What the gateways' writes were answered, as of `applied`. */
  readonly doneWrites: DoneWrites;
  longAccounts: StoredAccounts;
  /** Whether it may have collections on pages, or other hidden keys. */
  hasPages: boolean;
  readonly paged: PagedKeys;
  /** How many records in the store have a time to live. */
  expiring: number;
  /** The part of both that is not in database 0. */
  elsewhere: DatabaseCounts;
  /** What the records in the store count for `maxmemory`. */
  bytes: number;
  digest: number;
  overlay: Overlay;
  /** How many changes the overlay has taken. */
  changes: number;
  overlayBytes: number;
  /** No key in the store expires before this, unless the overlay has it. Undefined: it is not known. */
  nextExpiry: number | undefined;
  /** No key in the overlay does. */
  heldExpiry: number;
  /** For each index of what expires: the overlay has all keys before this place (`expired.ts`). */
  passed: Buffer[];
  /** How often it was filled. */
  fills: number;
  /** The fill that is under way (`fill.ts`). It is shown each key before that changes. */
  filling: { readonly isFirst: boolean; include(held: Held): void } | undefined;
  /** The pass over it that is under way. */
  scrub: TableScrub | undefined;
  isDamaged: boolean;
  /** The last checkpoint that the other members have made, too (`digests.ts`). */
  agreed: TableDigest | undefined;
  /** From this sequence number on, it holds exactly the effects up to its position. A full sync may bring later ones. */
  exactFrom: number;
}

export const emptyTable = (partition: Partition, at: Position = START, incarnation = 0): Table => ({
  partition,
  incarnation,
  hasLeftovers: false,
  isStored: false,
  applied: at,
  filled: at,
  stamp: stamp(0),
  count: 0,
  doneWrites: new DoneWrites(),
  longAccounts: new Map(),
  hasPages: false,
  paged: new PagedKeys(),
  expiring: 0,
  elsewhere: new DatabaseCounts(),
  bytes: 0,
  digest: 0,
  overlay: new Overlay(partition),
  changes: 0,
  overlayBytes: 0,
  nextExpiry: undefined,
  heldExpiry: Infinity,
  passed: [],
  fills: 0,
  filling: undefined,
  scrub: undefined,
  isDamaged: false,
  agreed: undefined,
  exactFrom: Infinity,
});

/**
 * The table after a wipe. What this one has stored must be cleared (`leftovers`) when the new incarnation is in a
 * durable oath.
 */
export function nextIncarnation(
  { partition, incarnation, isStored, hasLeftovers }: Table,
  at: Position,
): Table {
  const table = emptyTable(partition, at, incarnation + 1);
  table.hasLeftovers = isStored || hasLeftovers;
  return table;
}

/** To be called before anything is concluded from what the store does not have. */
export function checkComplete({ isDamaged, partition }: Table): void {
  if (isDamaged) throw new BrokenStore(`the table of partition ${partition} may lack records`);
}

function storedBytes(store: OrderedStore, table: Table, storeKey: Buffer): Buffer | undefined {
  const bytes = table.hasLeftovers ? undefined : store.get(storeKey);
  if (bytes === undefined) checkComplete(table);
  return bytes;
}

/** Records of this table, or of its index, in the store. Damage may hide some. */
export function storedRange(
  store: OrderedStore,
  table: Table,
  { from, to }: Span,
  limit: RangeLimit,
): readonly StoredRecord[] {
  checkComplete(table);
  return table.hasLeftovers ? [] : store.range(from, to, limit);
}

/** The same, but all of them: what is listed may be deleted, copied or counted (I13). */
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
  const held = table.overlay.get(name);
  if (held !== undefined) return held.stored;
  if (table.count === 0 && table.filling === undefined && !table.isDamaged) return undefined;
  const storeKey = dataKey(table.partition, name);
  const bytes = storedBytes(store, table, storeKey);
  return bytes === undefined ? undefined : decodeRecord(storeKey, bytes);
}

/** What was read before, and must be forgotten when it changes. */
export interface Memory {
  readonly records: { forget(name: Key): void };
  forget(name: Key): void;
  forgetAt(bytes: Buffer, from: number, to: number): void;
}

/** Applies an entry that is committed now. Its values are not copied. */
export function apply(table: Table, entry: Entry, memory: Memory): void {
  const { epoch, seq } = entry;
  invariant(seq > table.applied.seq, () => `entry ${seq} is applied after ${table.applied.seq}`);
  table.applied = { epoch, seq };
  table.stamp = laterStamp(table.stamp, entry.stamp);
  const effect = new EffectReader(entry);
  while (effect.next()) {
    // Only keys of database 0 are remembered. The same name elsewhere is forgotten for nothing, which does no harm.
    memory.forgetAt(effect.buffer, effect.keyFrom, effect.keyTo);
    hold(table, effect, memory);
  }
  table.doneWrites.take(entry.buffer, effect.end, entry.offset + entry.length, entry.stamp);
}

/** A part of a snapshot, and what belongs to all of it. */
export interface Taken {
  readonly records: readonly Effect[];
  readonly accounts: Buffer;
  readonly stamp: Stamp;
}

/** Takes in a part of a snapshot. It is committed already, as of the applied position. */
export function takeIn(table: Table, { records, accounts, stamp: at }: Taken, memory: Memory): void {
  for (const effect of records) {
    noteProgress();
    memory.forget(effect.key);
    hold(table, writtenBy(effect), memory);
  }
  table.stamp = laterStamp(table.stamp, at);
  table.doneWrites.takeWhole(accounts, at);
}

function writtenBy(effect: Effect): Written {
  const { key } = effect;
  if (effect.kind === 'delete')
    return { key, isDeleted: true, buffer: EMPTY, from: 0, to: 0, isCollection: false, expiresAt: 0 };
  const { value, isCollection, expiresAt } = effect;
  return { key, isDeleted: false, buffer: value, from: 0, to: value.length, isCollection, expiresAt };
}

function hold(table: Table, written: Written, memory: Memory): void {
  const { overlay } = table;
  const { key } = written;
  memory.records.forget(key);
  table.hasPages ||= isHidden(key) && !isMark(key);
  table.paged.note(key, written);
  let held = overlay.get(key);
  if (held === undefined) overlay.add((held = new Held(key)));
  else {
    table.filling?.include(held);
    table.overlayBytes -= held.bytes;
  }
  table.changes += 1;
  held.write(written, table.changes);
  const { expiresAt } = held;
  if (expiresAt > 0 && expiresAt < table.heldExpiry) table.heldExpiry = expiresAt;
  table.overlayBytes += held.bytes;
}

/** Of its last checkpoint. */
export const digestOfTable = ({ filled: { epoch, seq }, count, digest }: Table): TableDigest => ({
  epoch,
  seq,
  count,
  digest,
});

/** Whether a fill would change anything. */
export const isDirty = (table: Table): boolean =>
  table.overlay.size > 0 || table.filled.seq !== table.applied.seq;

/**
 * Clears a partition from the store. The sum goes last: while it is there, it says which incarnation the rest belongs
 * to.
 */
export const leftovers = ({ partition }: Table): readonly Change[] => [
  ...[longAccountsSpan(partition), dataSpan(partition), ...expirySpans(partition)].map(
    (span) => ({ kind: 'delete-range', ...span }) as const,
  ),
  { kind: 'delete', key: sumKey(partition) },
];

/** Notes what the store has of a key of the overlay. A fill notes this for its own keys, before the store can show them. */
export function lookAt(store: OrderedStore, table: Table, held: Held): void {
  if (held.lookedAt === table.fills) return;
  const storeKey = dataKey(table.partition, held.key);
  const bytes = storedBytes(store, table, storeKey);
  if (bytes !== undefined) checkRecord(storeKey, bytes);
  held.noteStored(storeKey, bytes, table.fills);
}

/**
 * How many keys a table holds, including those that are not stored yet. Each key that is new since the last count is
 * looked up. Adds to `elsewhere` how many are not in database 0.
 */
export function countKeys(store: OrderedStore, table: Table, elsewhere?: DatabaseCounts): number {
  let { count } = table;
  elsewhere?.add(table.elsewhere);
  for (const held of table.overlay.values()) {
    noteProgress();
    const name = held.key;
    lookAt(store, table, held);
    const more = (held.isDeleted ? 0 : 1) - (held.storedBytes > 0 ? 1 : 0);
    count += more;
    elsewhere?.note(databaseOf(name), more, 0);
  }
  return count;
}
