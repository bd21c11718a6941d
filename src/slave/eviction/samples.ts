/**
 * Walks over the committed keys of a table in batches (samples), to find candidates for eviction. Internal keys, which
 * clients cannot see, are skipped.
 *
 * The table may change between two samples. A key may then be returned twice, be missed until the next walk, or no
 * longer exist.
 */
import { isHidden, type Key } from '../../common/ids.ts';
import { keyAbove, type OrderedStore } from '../../common/store/ordered-store.ts';
import { expirySpans, instantOfExpiry, keyOfExpiry, type Span, visibleSpans } from '../log/store-layout.ts';
import { expiryOf, keyOfRecord } from '../tables/record.ts';
import { storedRange, type Table } from '../tables/tables.ts';

export interface Sampled {
  readonly key: Key;
  /** 0 if the key never expires. */
  readonly expiresAt: number;
}

export interface Sample {
  readonly keys: readonly Sampled[];
  /** The cost of reading the keys, in reads of small records. */
  readonly cost: number;
}

export type Walk = Iterator<Sample, void>;

const LIMIT = { records: 128, bytes: 1 << 20 };

/** Reading this many bytes costs as much as the fixed overhead of one record. */
const BYTES_A_RECORD = 1_024;

/** Walks all keys in store order. That order is by hash, so each sample has old and new keys. */
export function* allKeysOf(store: OrderedStore, table: Table): Walk {
  for (const span of visibleSpans(table.id)) yield* keysWithin(store, table, span);
}

function* keysWithin(
  store: OrderedStore,
  table: Table,
  { from: start, to: end }: Span,
): Generator<Sample, void> {
  for (let from = start; from !== end;) {
    const records = storedRange(store, table, { from, to: end }, LIMIT);
    const last = records.at(-1)?.key;
    let to = last === undefined ? end : keyAbove(last);
    const keys: Sampled[] = [];
    let cost = 1;
    for (const [place, { key, isDeleted, expiresAt }] of table.memtables.within({ from, to })) {
      if (!isDeleted) keys.push({ key, expiresAt });
      if ((cost += 1) <= LIMIT.records) continue;
      to = keyAbove(Buffer.from(place, 'latin1'));
      break;
    }
    for (const record of records) {
      cost += 1 + Math.floor(record.value.length / BYTES_A_RECORD);
      const key = keyOfRecord(record);
      if (record.key.compare(to) < 0 && !table.memtables.has(key))
        keys.push({ key, expiresAt: expiryOf(record.value) });
    }
    from = to;
    yield { keys, cost };
  }
}

/** Walks only the keys that have an expiry, earliest first. Used for tables in which such keys are rare. */
export function* expiringKeysOf(store: OrderedStore, table: Table): Walk {
  for (const span of expirySpans(table.id))
    for (let { from } = span; ;) {
      const records = storedRange(store, table, { from, to: span.to }, LIMIT);
      const last = records.at(-1)?.key;
      if (last === undefined) break;
      from = keyAbove(last);
      const keys = records.map((record) => ({
        key: keyOfExpiry(record),
        expiresAt: instantOfExpiry(record.key),
      }));
      yield {
        keys: keys.filter(({ key }) => !isHidden(key) && !table.memtables.has(key)),
        cost: keys.length,
      };
    }
  const held = [...table.memtables.values()].filter(({ key, expiresAt }) => expiresAt > 0 && !isHidden(key));
  yield { keys: held, cost: 1 + held.length };
}
