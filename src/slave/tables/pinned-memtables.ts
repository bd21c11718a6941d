/**
 * A table's memtables as they were at one instant, laid over a snapshot of the store. Pinning them copies nothing, and
 * checkpoints go on. Until they are released, the two memtables stay in memory, also after their checkpoints.
 *
 *     a read ─► the active memtable, as it was ─► the frozen one ─► the store's snapshot
 *
 * The snapshot must have been opened since the table's last checkpoint has finished. It may or may not have the frozen
 * memtable, whose rows hide the difference.
 */
import {
  bytesOfRecords,
  keyAbove,
  type RangeLimit,
  type StoredRecord,
} from '../../common/store/ordered-store.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { takeStored } from '../../storage/checks.ts';
import type { StoreSnapshot } from '../../storage/table-store.ts';
import { restOfName, type Span } from '../log/store-layout.ts';
import { type Memtable, type Pin, storedIn } from './memtable.ts';
import { MemtableOrder } from './memtable-order.ts';
import { encodeRecord, expiryOf, type StoredValue } from './record.ts';
import type { Table } from './tables.ts';

type Records = IterableIterator<StoredRecord, undefined>;

export type StoreReads = Pick<StoreSnapshot, 'get' | 'range'>;

/** A record from a memtable. `hidden` is the store's record with the same key, if there is one. */
interface NewerRecord extends StoredRecord {
  readonly hidden: StoredRecord | undefined;
}

/**
 * A range shows a deleted key as one that has expired long ago. So a page of a backup ends after a bounded number of
 * deleted keys, and its check still meets every record of the store.
 */
const DELETED: StoredValue = { value: EMPTY, isCollection: false, expiresAt: 1 };

const isNewer = (record: StoredRecord): record is NewerRecord => 'hidden' in record;

export const isDeletion = (record: StoredRecord): boolean =>
  isNewer(record) && expiryOf(record.value) === DELETED.expiresAt;

/** The store's own version of a record that a range has returned. */
export const storedVersionOf = (record: StoredRecord): StoredRecord | undefined =>
  isNewer(record) ? record.hidden : record;

/**
 * The bytes that were read for a range, including hidden records. A range is cut short only if they exceed its limit.
 */
export const bytesReadFor = (records: readonly StoredRecord[]): number =>
  bytesOfRecords(records) + bytesOfRecords(records.filter(isNewer).flatMap(({ hidden }) => hidden ?? []));

interface Layer {
  readonly memtable: Memtable;
  readonly order: MemtableOrder;
  readonly pin: Pin;
}

export class PinnedMemtables {
  /** The older memtable comes first. */
  readonly #layers: readonly Layer[];

  constructor({ id, memtables: { frozen, active } }: Table) {
    this.#layers = [frozen, active]
      .filter((memtable): memtable is Memtable => memtable !== undefined && memtable.size > 0)
      .map((memtable) => ({ memtable, order: new MemtableOrder(memtable, id), pin: memtable.pin() }));
  }

  over(store: StoreReads): StoreReads {
    if (this.#layers.length === 0) return store;
    return {
      get: (key) => {
        const [record] = this.#within({ from: key, to: keyAbove(key) });
        if (record === undefined) return store.get(key);
        return isDeletion(record) ? undefined : record.value;
      },
      range: (from, to, limit) => {
        const stored = store.range(from, to, limit);
        return takeStored(
          merged(stored.values(), this.#within({ from, to: endOf(stored, limit) ?? to })),
          limit,
        );
      },
    };
  }

  release(): void {
    for (const { memtable, pin } of this.#layers) memtable.unpin(pin);
  }

  #within(span: Span): Records {
    return this.#layers.map((layer) => recordsIn(layer, span)).reduce(merged);
  }
}

/** The key before which a range has ended if it was cut short. */
function endOf(records: readonly StoredRecord[], limit: RangeLimit): Buffer | undefined {
  const isCut = records.length >= limit.records || bytesOfRecords(records) > limit.bytes;
  const last = records.at(-1);
  return isCut && last !== undefined ? keyAbove(last.key) : undefined;
}

function* recordsIn({ memtable, order, pin }: Layer, span: Span): Records {
  for (const [place, row] of order.within(span)) {
    if (row >= pin.size) continue;
    const key = Buffer.from(place, 'latin1');
    const stored = storedIn(pin.replaced.get(row) ?? memtable.at(row)) ?? DELETED;
    yield newer({ key, value: encodeRecord(key, stored, restOfName(memtable.keyAt(row))) }, undefined);
  }
}

const newer = ({ key, value }: StoredRecord, hidden: StoredRecord | undefined): NewerRecord => ({
  key,
  value,
  hidden,
});

function* merged(below: Records, above: Records): Records {
  let next = below.next().value;
  for (const record of above) {
    for (; next !== undefined && next.key.compare(record.key) < 0; next = below.next().value) yield next;
    if (next?.key.equals(record.key) === true) {
      yield newer(record, storedVersionOf(next));
      next = below.next().value;
    } else yield record;
  }
  for (; next !== undefined; next = below.next().value) yield next;
}
