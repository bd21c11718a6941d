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
 */
import { EMPTY } from '../../common/util/empty.ts';
import { databaseOf, isHidden, type Key, type Partition } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Change, OrderedStore, RangeLimit, StoredRecord } from '../../common/store/ordered-store.ts';
import { laterStamp, type Stamp, stamp } from '../../common/time.ts';
import type { Effect } from '../../redis/keyspace/draft.ts';
import { Held, Overlay } from './overlay.ts';
import { PagedKeys } from './paged-keys.ts';
import { decodeRecord, digestOf, encodeRecord, expiryOf, type StoredValue } from './record.ts';
import { DoneWrites } from '../log/done-writes.ts';
import { EffectReader, type Entry, type Written } from '../log/entry.ts';
import { type Position, START } from '../log/position.ts';
import {
  dataKey,
  dataSpan,
  expiryKey,
  expirySpans,
  restOfName,
  type Span,
  sumKey,
} from '../log/store-layout.ts';
import { DatabaseCounts } from '../../common/database-counts.ts';
import { longAccountsSpan, type StoredAccounts, storeLongAccounts } from './long-accounts.ts';
import { encodeSum } from './table-sum.ts';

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
  /** Whether it may have collections on pages. */
  hasPages: boolean;
  readonly paged: PagedKeys;
  /** How many records in the store have a time to live. */
  expiring: number;
  /** The part of both that is not in database 0. */
  elsewhere: DatabaseCounts;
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
  /** While a fill is under way: which of its keys were in the store before. */
  filling: KeyMap<boolean> | undefined;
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
  digest: 0,
  overlay: new Overlay(partition),
  changes: 0,
  overlayBytes: 0,
  nextExpiry: undefined,
  heldExpiry: Infinity,
  passed: [],
  fills: 0,
  filling: undefined,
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

const storedBytes = (store: OrderedStore, { hasLeftovers }: Table, storeKey: Buffer): Buffer | undefined =>
  hasLeftovers ? undefined : store.get(storeKey);

/** Records of this table, or of its index, in the store. */
export const storedRange = (
  store: OrderedStore,
  { hasLeftovers }: Table,
  { from, to }: Span,
  limit: RangeLimit,
): readonly StoredRecord[] => (hasLeftovers ? [] : store.range(from, to, limit));

/** The committed value, even if it has expired: this file does not know the time. */
export function lookup(store: OrderedStore, table: Table, name: Key): StoredValue | undefined {
  const held = table.overlay.get(name);
  if (held !== undefined) return held.stored;
  if (table.count === 0 && table.filling === undefined) return undefined;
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
  table.hasPages ||= isHidden(key);
  table.paged.note(key, written);
  let held = overlay.get(key);
  if (held === undefined) overlay.add((held = new Held(key)));
  else table.overlayBytes -= held.bytes;
  table.changes += 1;
  held.write(written, table.changes);
  const { expiresAt } = held;
  if (expiresAt > 0 && expiresAt < table.heldExpiry) table.heldExpiry = expiresAt;
  table.overlayBytes += held.bytes;
}

export interface Fill {
  readonly table: Table;
  readonly upTo: Position;
  readonly stamp: Stamp;
  readonly count: number;
  readonly expiring: number;
  readonly elsewhere: DatabaseCounts;
  readonly digest: number;
  /** The last change that is stored with it. */
  readonly upToChange: number;
  readonly changes: readonly Change[];
}

/** Whether a fill would change anything. */
export const isDirty = (table: Table): boolean =>
  table.overlay.size > 0 || table.filled.seq !== table.applied.seq;

/** Begins a fill. The changes go to the store in one commit, and then `filled` is called. */
export function fill(store: OrderedStore, table: Table): Fill {
  invariant(table.filling === undefined, 'one fill of a table at a time');
  invariant(!table.hasLeftovers, 'a table is filled when nothing of an earlier one is there');
  const isFirst = !table.isStored;
  table.isStored = true;
  const were = new KeyMap<boolean>();
  table.filling = were;
  const changes: Change[] = [];
  let { count, expiring, digest } = table;
  const elsewhere = new DatabaseCounts();
  elsewhere.add(table.elsewhere);
  for (const { key: name, stored } of table.overlay.values()) {
    noteProgress();
    const storeKey = dataKey(table.partition, name);
    const before = isFirst ? undefined : store.get(storeKey);
    were.set(name, before !== undefined);
    if (before !== undefined) {
      count -= 1;
      const hadTime = Number(expiryOf(before) > 0);
      expiring -= hadTime;
      elsewhere.note(databaseOf(name), -1, -hadTime);
      digest = (digest - digestOf(before)) >>> 0;
      forgetExpiry(table, name, expiryOf(before), changes);
    }
    if (stored === undefined) {
      if (before !== undefined) changes.push({ kind: 'delete', key: storeKey });
      continue;
    }
    const rest = restOfName(name);
    const record = encodeRecord(storeKey, stored, rest);
    count += 1;
    elsewhere.note(databaseOf(name), 1, Number(stored.expiresAt > 0));
    digest = (digest + digestOf(record)) >>> 0;
    changes.push({ kind: 'put', key: storeKey, value: record });
    if (stored.expiresAt > 0) {
      expiring += 1;
      if (stored.expiresAt < (table.nextExpiry ?? 0)) table.nextExpiry = stored.expiresAt;
      changes.push({ kind: 'put', key: expiryKey(table.partition, stored.expiresAt, name), value: rest });
    }
  }
  const { incarnation, changes: upToChange } = table;
  const sum = { filled: table.applied, stamp: table.stamp, count, digest, incarnation };
  const value = encodeSum(sum, table.doneWrites.encodeShort());
  changes.push({ kind: 'put', key: sumKey(table.partition), value });
  storeLongAccounts(table, changes);
  return {
    table,
    upTo: table.applied,
    stamp: table.stamp,
    count,
    expiring,
    elsewhere,
    digest,
    upToChange,
    changes,
  };
}

function forgetExpiry(table: Table, name: Key, expiresAt: number, changes: Change[]): void {
  if (expiresAt > 0) changes.push({ kind: 'delete', key: expiryKey(table.partition, expiresAt, name) });
}

/** The fill is durable in the store. */
export function filled({ table, upTo, count, expiring, elsewhere, digest, upToChange }: Fill): void {
  table.filling = undefined;
  table.fills += 1;
  table.filled = upTo;
  table.count = count;
  table.expiring = expiring;
  table.elsewhere = elsewhere;
  table.digest = digest;
  table.passed = [];
  const later = new Overlay(table.partition);
  let bytes = 0;
  for (const held of table.overlay.values()) {
    noteProgress();
    if (held.change <= upToChange) continue;
    later.add(held);
    bytes += held.bytes;
  }
  table.overlay = later;
  table.overlayBytes = bytes;
}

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
    if (held.lookedAt !== table.fills) {
      // The store may show the fill that is under way, while `count` is still the one from before it.
      held.wasThere =
        table.filling?.get(name) ?? storedBytes(store, table, dataKey(table.partition, name)) !== undefined;
      held.lookedAt = table.fills;
    }
    const more = (held.isDeleted ? 0 : 1) - (held.wasThere ? 1 : 0);
    count += more;
    elsewhere?.note(databaseOf(name), more, 0);
  }
  return count;
}
