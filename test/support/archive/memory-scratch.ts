/** The store of a replay, in memory. */
import type { Scratch } from '../../../src/archive/replay.ts';
import { takeRecords } from '../../../src/storage/checks.ts';
import type { RangeLimit, StoredRecord } from '../../../src/common/store/ordered-store.ts';
import { SortedMap } from '../../../src/common/util/sorted-map.ts';

export class MemoryScratch implements Scratch {
  readonly #records = new SortedMap<Buffer>();

  get(key: Buffer): Buffer | undefined {
    return this.#records.get(key.toString('latin1'));
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    return takeRecords(this.#records.entries(from.toString('latin1'), to.toString('latin1')), limit);
  }

  put(key: Buffer, value: Buffer): void {
    this.#records.set(key.toString('latin1'), value);
  }

  remove(key: Buffer): void {
    this.#records.delete(key.toString('latin1'));
  }
}
