/**
 * Finds a table's expired keys, in the store and in the memtables, since a key may expire before it is checkpointed.
 *
 * A removed key stays in the store's expiry index until the next checkpoint. To avoid rescanning such stale entries,
 * `table.passed` records the index position before which all keys have newer versions in the memtables.
 */
import type { Key } from '../../common/ids.ts';
import { keyAbove, type OrderedStore } from '../../common/store/ordered-store.ts';
import type { Stamp } from '../../common/time.ts';
import { expiredSpans, expirySpans, instantOfExpiry, keyOfExpiry, type Span } from '../log/store-layout.ts';
import type { Table } from './tables.ts';

/** A lower bound on the earliest expiry time in the table. */
export const nextExpiryOf = ({ count, heldExpiry, nextExpiry }: Table): number =>
  count === 0 ? heldExpiry : Math.min(heldExpiry, nextExpiry ?? 0);

/** The budget cost of a key: 1, plus 1 per 512 bytes of its name. */
export const costOfKey = ({ length }: Key): number => 1 + (length >> 9);

/** Keys that have expired by `now`, up to a total cost of `budget`. */
export function expiredKeys(store: OrderedStore, table: Table, now: Stamp, budget: number): readonly Key[] {
  const found = { keys: [], left: budget };
  findHeld(table, now, found);
  if (found.left > 0) findStored(store, table, now, found);
  return found.keys;
}

interface ExpiredKeys {
  readonly keys: Key[];
  /** The remaining budget. */
  left: number;
}

function take(found: ExpiredKeys, name: Key): void {
  found.keys.push(name);
  found.left -= costOfKey(name);
}

function findHeld(table: Table, now: Stamp, found: ExpiredKeys): void {
  if (now <= table.heldExpiry) return;
  const next = table.memtables.findExpired(now, (key) => {
    take(found, key);
    return found.left > 0;
  });
  table.heldExpiry = next ?? table.heldExpiry;
}

function findStored(store: OrderedStore, table: Table, now: Stamp, found: ExpiredKeys): void {
  if (table.hasLeftovers || now <= (table.nextExpiry ?? 0)) return;
  const before = found.keys.length;
  for (const [index, span] of expiredSpans(table.id, now).entries())
    table.passed[index] = findIn(
      store,
      table,
      { from: table.passed[index] ?? span.from, to: span.to },
      found,
    );
  // Do not cache the next expiry during a checkpoint, whose changes may already be visible in the store.
  if (found.keys.length > before || table.checkpointing !== undefined) return;
  const next = expirySpans(table.id).flatMap(({ from, to }, index) =>
    store.range(table.passed[index] ?? from, to, { records: 1, bytes: 0 }),
  );
  table.nextExpiry = Math.min(...next.map(({ key }) => instantOfExpiry(key)));
}

/** Collects the keys of a range of the expiry index, earliest first. Returns the end of its leading stale entries. */
function findIn(store: OrderedStore, { memtables }: Table, span: Span, found: ExpiredKeys): Buffer {
  const before = found.keys.length;
  let from = span.from;
  let passed = span.from;
  while (found.left > 0) {
    const over = store.range(from, span.to, { records: Math.max(found.left, READ_MIN), bytes: 1 << 20 });
    const last = over.at(-1)?.key;
    if (last === undefined) break;
    for (const record of over) {
      const name = keyOfExpiry(record);
      if (memtables.has(name) || found.left <= 0) continue;
      if (found.keys.length === before) passed = record.key;
      take(found, name);
    }
    from = keyAbove(last);
    if (found.keys.length === before) passed = from;
  }
  return passed;
}

/** The minimum number of index entries per read, even if fewer keys are wanted, since all may be superseded. */
const READ_MIN = 64;
