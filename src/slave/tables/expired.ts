/**
 * Which keys of a table have expired. Those that were written lately are not in the store yet, and some live for less time
 * than they need to get there.
 *
 * A key that was removed stays in the store's index until the next checkpoint. The table notes how far the index has only keys that the
 * memtables know better, so that they are passed once.
 */
import type { Key } from '../../common/ids.ts';
import { keyAbove, type OrderedStore } from '../../common/store/ordered-store.ts';
import type { Stamp } from '../../common/time.ts';
import { expiredSpans, expirySpans, instantOfExpiry, keyOfExpiry, type Span } from '../log/store-layout.ts';
import type { Table } from './tables.ts';

/** No key of this table expires before. */
export const nextExpiryOf = ({ count, heldExpiry, nextExpiry }: Table): number =>
  count === 0 ? heldExpiry : Math.min(heldExpiry, nextExpiry ?? 0);

/** What a key costs of a budget: 1, and more for a long one. */
export const costOfKey = ({ length }: Key): number => 1 + (length >> 9);

/** Keys that have expired by `now`, until they cost so much. */
export function expiredKeys(store: OrderedStore, table: Table, now: Stamp, budget: number): readonly Key[] {
  const found = { keys: [], left: budget };
  findHeld(table, now, found);
  if (found.left > 0) findStored(store, table, now, found);
  return found.keys;
}

interface ExpiredKeys {
  readonly keys: Key[];
  /** Of the budget. */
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
  // The store may show a checkpoint that is not reported yet.
  if (found.keys.length > before || table.checkpointing !== undefined) return;
  const next = expirySpans(table.id).flatMap(({ from, to }, index) =>
    store.range(table.passed[index] ?? from, to, { records: 1, bytes: 0 }),
  );
  table.nextExpiry = Math.min(...next.map(({ key }) => instantOfExpiry(key)));
}

/** The earliest first. Returns up to where the memtables have all keys of the span. */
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

/** So many entries of the index are read at once, also if fewer keys are wanted: they may all be passed. */
const READ_MIN = 64;
