/** Reads of a simulated LMDB: through its map, and in its file. Both meet the page cache, and a record that is damaged. */
import type { RangeLimit } from '../../../src/common/store/ordered-store.ts';
import type { CheckedFile, CheckedTree, MappedTree } from '../../../src/storage/lmdb/lmdb.ts';
import type { Extent } from '../../../src/storage/lmdb/tree-reader.ts';
import { nameOf } from '../../../src/storage/wal/records.ts';
import { type DamagedRecord, recordsAsRead, valueAsRead } from './damaged-record.ts';
import type { LmdbData } from './lmdb-data.ts';
import { extentOf, PAGES, type SimulatedPaging } from './page-cache.ts';
import { type Reader, recordsBetween } from './records.ts';

export interface ReadParts {
  readonly data: LmdbData;
  readonly paging: SimulatedPaging;
  readonly damaged: () => DamagedRecord | undefined;
}

export function mappedReads(version: Reader, parts: ReadParts): Pick<MappedTree, 'get' | 'entries'> {
  const tree = checkedTree(version, parts);
  return {
    get: (key) => tree.lookup(key).value,
    *entries(from, to) {
      for (const { key, value } of tree.records({ from, to })) yield [nameOf(key), value];
    },
  };
}

function checkedTree(version: Reader, { paging, damaged }: ReadParts): CheckedTree {
  const extentsOf = (from: Buffer, to: Buffer, limit: RangeLimit): readonly Extent[] =>
    version.range(from, to, limit).map(({ key }) => extentOf(key));
  return {
    lookup(key, bytesMax) {
      paging.touch(key);
      const value = valueAsRead(version.get(key), damaged());
      return { value: bytesMax === undefined ? value : value?.subarray(0, bytesMax), neighbours: [] };
    },
    records: ({ from, to, onDamage }) =>
      recordsAsRead(recordsBetween(version, from, to), damaged(), onDamage),
    *keys(from, to) {
      for (const { key } of recordsBetween(version, from, to)) yield key;
    },
    firstAwaited: (key, isAwaited) => [extentOf(key)].find(isAwaited),
    *readAhead({ from, to }, limit, request) {
      const extents = extentsOf(from, to, limit);
      extents.forEach(request);
      yield* extents;
    },
    probe({ from, to }, limit, isAwaited) {
      const first = extentsOf(from, to, limit).map(isAwaited).indexOf(true);
      return first < 0 ? undefined : first;
    },
  };
}

const nothing = (): void => undefined;

/** One thread's hold on a version of the file. */
export class SimulatedLmdbFile implements CheckedFile {
  tables: CheckedTree;
  transaction: number;
  tablesBytes: number;
  readonly meta = PAGES;
  // There is no free list, and nobody replaces the file.
  readonly reusableBytes = 0;
  readonly guardFreeList = nothing;
  readonly checkName = nothing;
  readonly checkRest = nothing;
  readonly #parts: ReadParts;

  constructor(parts: ReadParts) {
    this.#parts = parts;
    this.refresh();
  }

  refresh(): void {
    const { data } = this.#parts;
    this.tables = checkedTree(data.version, this.#parts);
    this.transaction = data.transaction;
    this.tablesBytes = data.bytes;
  }
}
