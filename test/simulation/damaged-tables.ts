/**
 * The tables' store as a slave reads it when a record in its file is damaged. The store beneath keeps what was written, so the
 * invariants go on seeing that.
 *
 *                  a point read        a range
 *     lost         throws              lacks it, and says nothing: only counts and digests tell
 *     changed      has the wrong bit   has the wrong bit: only the record's checksum tells
 *     unreadable   throws              throws when it gets there
 *
 * The damage ends when the record is replaced or deleted.
 */
import { takeRecords } from '../../src/storage/checks.ts';
import type { OrderedStore, StoredRecord } from '../../src/common/store/ordered-store.ts';
import { BrokenStore } from '../../src/common/store/sealed.ts';
import type { TableStore } from '../../src/storage/table-store.ts';

const EVERYTHING = { records: 1_000_000, bytes: 1 << 30 };

export const RECORD_DAMAGES = ['lost', 'changed', 'unreadable'] as const;

export interface DamagedRecord extends StoredRecord {
  readonly how: (typeof RECORD_DAMAGES)[number];
  /** What is read if it is changed. */
  readonly wrong: Buffer;
}

type Reader = Pick<OrderedStore, 'get' | 'range'>;

export interface DamageWatch {
  /** The record that is damaged at this moment. */
  damaged(): DamagedRecord | undefined;
  /** The store itself has noticed, and is about to throw. */
  found(why: string): void;
  isDroppingCommits?(): boolean;
}

/** A store keeps the buffer that it was given last, so a record that was written again is another one. */
export const isStillIn = (store: Reader, { key, value }: DamagedRecord): boolean => store.get(key) === value;

export function damagedTables(store: TableStore, watch: DamageWatch): TableStore {
  const reader = new DamagedReader(store, watch);
  return {
    ...store,
    get isDroppingCommits() {
      return watch.isDroppingCommits?.() === true;
    },
    get: (key) => reader.get(key),
    range: (from, to, limit) => reader.range(from, to, limit),
    checkedRange: (from, to, limit) => reader.range(from, to, limit),
    salvageRange: (from, to, limit) => reader.salvageRange(from, to, limit),
    has: (key) => reader.get(key) !== undefined,
    commit: (changes, done) => store.commit(changes, done),
    snapshot() {
      const snapshot = store.snapshot();
      const old = new DamagedReader(snapshot, watch);
      return { get: old.get.bind(old), range: old.range.bind(old), close: () => snapshot.close() };
    },
  };
}

class DamagedReader implements Reader {
  readonly #store: Reader;
  readonly #watch: DamageWatch;

  constructor(store: Reader, watch: DamageWatch) {
    this.#store = store;
    this.#watch = watch;
  }

  get(key: Buffer): Buffer | undefined {
    const value = this.#store.get(key);
    const damaged = this.#watch.damaged();
    if (damaged === undefined || value !== damaged.value) return value;
    return damaged.how === 'changed' ? damaged.wrong : this.#fail(damaged);
  }

  range(...[from, to, limit]: Parameters<Reader['range']>): readonly StoredRecord[] {
    const damaged = this.#watch.damaged();
    if (damaged === undefined) return this.#store.range(from, to, limit);
    const { records, isComplete } = this.salvageRange(from, to, limit);
    return isComplete ? records : this.#fail(damaged);
  }

  salvageRange(...[from, to, limit]: Parameters<Reader['range']>): ReturnType<TableStore['salvageRange']> {
    const damaged = this.#watch.damaged();
    const all = this.#store.range(from, to, EVERYTHING);
    let isComplete = true;
    function* entries(): Generator<readonly [string, Buffer]> {
      for (const { key, value } of all) {
        if (value !== damaged?.value) yield [key.toString('latin1'), value];
        else if (damaged.how === 'changed') yield [key.toString('latin1'), damaged.wrong];
        else if (damaged.how === 'unreadable') isComplete = false;
      }
    }
    const records = takeRecords(entries(), limit);
    return { records, isComplete };
  }

  #fail({ key, how }: DamagedRecord): never {
    const why = `the record ${key.toString('hex')} is ${how}`;
    this.#watch.found(why);
    throw new BrokenStore(why);
  }
}
