/**
 * A copy-on-write snapshot of the in-memory store.
 *
 * Nothing is copied at first. The store passes each key's old value to `keep` before changing it, so the snapshot's
 * size is proportional to the changes made since it was taken.
 */
import { invariant } from '../../common/invariant.ts';
import type { RangeLimit, StoredRecord } from '../../common/store/ordered-store.ts';
import { checkBounds, takeRecords } from '../checks.ts';
import type { StoreSnapshot } from '../table-store.ts';
import { SortedMap } from '../../common/util/sorted-map.ts';

/** What a key held when the snapshot was taken. `value` is undefined if the key did not exist. */
interface Before {
  readonly value: Buffer | undefined;
}

export class MemorySnapshot implements StoreSnapshot {
  readonly #records: SortedMap<Buffer>;
  readonly #onClose: () => void;
  /** The old values of the keys that have changed since the snapshot was taken. */
  readonly #before = new SortedMap<Before>();
  #isOpen = true;

  constructor(records: SortedMap<Buffer>, onClose: () => void) {
    this.#records = records;
    this.#onClose = onClose;
  }

  keep(name: string, value: Buffer | undefined): void {
    if (this.#before.get(name) === undefined) this.#before.set(name, { value });
  }

  get(key: Buffer): Buffer | undefined {
    invariant(this.#isOpen, 'a snapshot that was closed is not read');
    const name = key.toString('latin1');
    const before = this.#before.get(name);
    return before === undefined ? this.#records.get(name) : before.value;
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    invariant(this.#isOpen, 'a snapshot that was closed is not read');
    checkBounds(from, to);
    return takeRecords(this.#entries(from.toString('latin1'), to.toString('latin1')), limit);
  }

  close(): void {
    this.#isOpen = false;
    this.#onClose();
  }

  *#entries(from: string, to: string): IterableIterator<readonly [string, Buffer]> {
    const changed = this.#before.entries(from, to);
    let next = changed.next();
    for (const [name, value] of this.#records.entries(from, to)) {
      for (; next.done !== true && next.value[0] < name; next = changed.next()) yield* known(next.value);
      if (next.done === true || next.value[0] !== name) yield [name, value];
    }
    for (; next.done !== true; next = changed.next()) yield* known(next.value);
  }
}

const known = ([name, { value }]: readonly [string, Before]): readonly (readonly [string, Buffer])[] =>
  value === undefined ? [] : [[name, value]];
