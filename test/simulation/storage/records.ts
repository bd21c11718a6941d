/** Small helpers for the stores in memory that stand in for LMDB's pages, and that serve as models. */
import {
  type Change,
  keyAbove,
  type OrderedStore,
  type StoredRecord,
} from '../../../src/common/store/ordered-store.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/storage/memory/memory-store.ts';

export type Reader = Pick<OrderedStore, 'get' | 'range'>;

const UNLIMITED = { records: Infinity, bytes: Infinity };

export const allOf = (store: Reader): readonly StoredRecord[] =>
  store.range(Buffer.from([0]), Buffer.from([0xff]), UNLIMITED);

export const putsOf = (records: readonly StoredRecord[]): readonly Change[] =>
  records.map(({ key, value }) => ({ kind: 'put', key, value }));

/** Without a value, the key is deleted. */
export const changeOf = (key: Buffer, value: Buffer | undefined): Change =>
  value === undefined ? { kind: 'delete', key } : { kind: 'put', key, value };

export function commitNow(store: MemoryStore, changes: readonly Change[]): void {
  store.commit(changes, () => undefined);
  store.completeNext();
}

export function storeWith(records: readonly StoredRecord[]): MemoryStore {
  const store = createMemoryStore();
  commitNow(store, putsOf(records));
  return store;
}

/** Reads little more than the caller takes. */
export function* recordsBetween(store: Reader, from: Buffer, to: Buffer): IterableIterator<StoredRecord> {
  for (let start = from, records = 4; ; records *= 4) {
    const part = store.range(start, to, { records, bytes: Infinity });
    yield* part;
    if (part.length < records) return;
    start = keyAbove(part[records - 1].key);
  }
}
