/**
 * A stream as commands see it, stored as sorted rows (`layout.ts`). The B+ tree can count the rows in any range, so the
 * stream stores no counters for its entries or pending ids.
 *
 * Invariants
 *   1. An existing stream has its head row (00), so the collection is not empty when its last entry is removed.
 *   2. The last id is the higher of the id in the head row and the id of the last entry. Code that removes entries
 *      must save it in the head row.
 */
import type { Elements } from '../../keyspace/elements.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
import type { EncodingLimits } from '../../keyspace/encoding-limits.ts';
import { Group } from './group.ts';
import { higherOf, type Id, ID_MIN } from './id.ts';
import type { Summary } from './lag.ts';
import {
  decodeHead,
  encodeHead,
  ENTRIES,
  FIRST_HEAD,
  GROUPS,
  type StreamHeader,
  HEAD_KEY,
  idIn,
  keyOf,
  lastIdIn,
  namesIn,
  ROW,
  withId,
} from './layout.ts';
import { Producers } from './producers.ts';
import { type Range, sizeOf, SortedRows } from '../sorted-rows.ts';
import { streamType } from './type.ts';

/** What XADD would otherwise look up each time. It holds until `putRow`, which follows each removal of entries. */
class Derived {
  lastId: Id | undefined = undefined;
  /** The place of the first entry, which moves with the rows of groups. It holds while `changes` is the storage's. */
  entriesFrom = 0;
  changes = -1;
  firstNode: FirstNode | undefined = undefined;
}

/** With these limits, the first node has at least `least` entries, however many are added (`nodes.ts`). */
export interface FirstNode {
  readonly limits: EncodingLimits['streamNode'];
  least: number | undefined;
}

export class Stream implements Elements {
  static readonly type = streamType;
  readonly rows: SortedRows;
  readonly #storage: CollectionStorage;

  constructor(storage: CollectionStorage) {
    this.rows = new SortedRows(storage);
    this.#storage = storage;
  }

  get derived(): Derived {
    const storage = this.#storage;
    return storage.derived instanceof Derived ? storage.derived : (storage.derived = new Derived());
  }

  /** The number of entries. */
  get size(): number {
    return sizeOf(this.entries);
  }

  get exists(): boolean {
    return this.rows.size > 0;
  }

  get entries(): Range {
    const { derived } = this;
    const { changes } = this.#storage;
    if (derived.changes !== changes) derived.entriesFrom = this.rows.placeOf(ENTRIES);
    derived.changes = changes;
    return { from: derived.entriesFrom, to: this.rows.size };
  }

  /** The id of the last entry, or 0-0 if there is none. */
  get topId(): Id {
    const key = this.exists ? this.rows.keyAt(this.rows.size - 1) : HEAD_KEY;
    return key[0] === ROW.entry ? idIn(key) : ID_MIN;
  }

  /** The last id, even if its entry was deleted. A new entry must have a higher id. */
  get lastId(): Id {
    return (this.derived.lastId ??= this.#storedLastId);
  }

  get #storedLastId(): Id {
    const head = this.rows.get(HEAD_KEY);
    return head === undefined ? ID_MIN : higherOf(lastIdIn(head), this.topId);
  }

  get summary(): Summary {
    const { entries, head } = this;
    const length = sizeOf(entries);
    return {
      length,
      firstId: length === 0 ? ID_MIN : this.idAt(entries.from),
      lastId: head.lastId,
      maxDeletedId: head.maxDeletedId,
      entriesAdded: head.removed + BigInt(length),
    };
  }

  get head(): StreamHeader {
    const value = this.rows.get(HEAD_KEY);
    return value === undefined ? FIRST_HEAD : { ...decodeHead(value), lastId: this.lastId };
  }

  /** Stores the head row, which creates the stream if it does not exist. */
  setHead(head: StreamHeader): void {
    this.putRow(HEAD_KEY, encodeHead(head));
  }

  /** Stores a row of any kind, as when a stream is restored. */
  putRow(key: Buffer, value: Buffer): void {
    this.rows.put(key, value);
    this.#storage.derived = undefined;
  }

  idAt(place: number): Id {
    return idIn(this.rows.keyAt(place));
  }

  /** The position of the first entry whose id is at least `id`. */
  placeOf(id: Id): number {
    return this.rows.placeOf(withId(ENTRIES, id));
  }

  /** The position of the first entry whose id is above `id`. */
  placeBehind(id: Id): number {
    return this.rows.placeBehind(withId(ENTRIES, id));
  }

  has(id: Id): boolean {
    return this.rows.has(withId(ENTRIES, id));
  }

  /** The encoded fields of an entry. */
  get(id: Id): Buffer | undefined {
    return this.rows.get(withId(ENTRIES, id));
  }

  /** The stream must exist, and `id` must be above its last id. */
  add(id: Id, fields: Buffer): void {
    const { derived } = this;
    const isPlaced = derived.changes === this.#storage.changes;
    this.rows.putLast(withId(ENTRIES, id), fields);
    derived.lastId = id;
    if (isPlaced) derived.changes = this.#storage.changes;
  }

  /** Deletes an entry, and returns whether it existed. Its id stays in the groups' pending lists. */
  delete(id: Id): boolean {
    if (!this.has(id)) return false;
    const { lastId, maxDeletedId, removed } = this.head;
    this.rows.delete(withId(ENTRIES, id));
    this.setHead({ lastId, maxDeletedId: higherOf(maxDeletedId, id), removed: removed + 1n });
    return true;
  }

  /** Removes a range of entries for trimming. Unlike `delete`, this leaves `maxDeletedId` unchanged. */
  cut(entries: Range): void {
    const { lastId, maxDeletedId, removed } = this.head;
    this.rows.cut(entries);
    this.setHead({ lastId, maxDeletedId, removed: removed + BigInt(sizeOf(entries)) });
  }

  get producers(): Producers {
    return new Producers(this.rows);
  }

  group(name: Buffer): Group | undefined {
    return this.rows.has(keyOf(ROW.group, name)) ? new Group(this.rows, name) : undefined;
  }

  /** The consumer groups, sorted by name. */
  get groups(): readonly Group[] {
    const rows = this.rows.slice(this.rows.rangeOf(GROUPS));
    return rows.flatMap(([key]) => namesIn(key, 1)).map((name) => new Group(this.rows, name));
  }
}
