/**
 * Gathers short values by partition, so that one command can store many of them.
 *
 *     a=1  b=2  c=3  d=4   ─►   a=1 c=3 │ b=2 d=4
 *
 * Invariant: a key occurs at most once across all open batches.
 */
import { type Key, key, keyIn } from '../../common/ids.ts';
import type { KeyRecord } from '../../common/key-record.ts';
import { copyOfPart } from '../../common/util/short-copy.ts';
import { partitionOfKey, type Sharding } from '../../common/slot.ts';
import { valueBytesMax } from '../../redis/dumps/value-writer.ts';

/** A key and its value, as read from a file. */
export interface Item extends KeyRecord {
  /** Whether this item continues the collection of the previous item. */
  readonly isRest?: boolean;
  /** The number of the item's line, or of its record in a JSON array. Absent in a dump. */
  readonly line?: number | undefined;
}

/** The maximum keys per batch. A slave stores a batch in one go, while other requests wait. */
const BATCH_MAX = 32;

/** Longer values are not batched: storing one costs more than the overhead of its command. */
const VALUE_BYTES_MAX = 1_024;

/** A short record can have a long payload, such as the matrix of a vector set with REDUCE. */
const PAYLOAD_BYTES_MAX = 64 * VALUE_BYTES_MAX;

/** The maximum number of items in all batches together. */
const ITEMS_MAX = 8_192;

export type Batch = ReadonlyMap<Key, Item>;

export const nameOf = ({ key: bytes, database = 0 }: Pick<Item, 'key' | 'database'>): Key =>
  keyIn(database, key(bytes));

/** The item must be a whole value. */
export const isShort = (item: Item): boolean =>
  item.value.length <= VALUE_BYTES_MAX && valueBytesMax(item) <= PAYLOAD_BYTES_MAX;

const copyOf = (bytes: Buffer): Buffer => copyOfPart(bytes, 0, bytes.length);

export class LoadBatches {
  readonly #sharding: Sharding;
  /** The open batches, by database and partition. */
  readonly #batches = new Map<number, Map<Key, Item>>();
  #count = 0;

  constructor(sharding: Sharding) {
    this.#sharding = sharding;
  }

  /** Adds a short value. Returns a batch that must be sent now, because it is full or already had this key. */
  add(name: Key, item: Item): Batch | undefined {
    const { database = 0, isCollection = false, expiresAtMs, line } = item;
    const place = this.#placeOf(name, database);
    const before = this.#batches.get(place);
    const due = before?.has(name) === true ? this.#take(place, before) : undefined;
    let batch = due === undefined ? before : undefined;
    if (batch === undefined) this.#batches.set(place, (batch = new Map<Key, Item>()));
    // Copy the bytes, which would otherwise keep their whole chunk of the file in memory.
    const ownKey = copyOf(item.key);
    const value = copyOf(item.value);
    batch.set(name, { key: ownKey, value, isCollection, expiresAtMs, database, line });
    this.#count += 1;
    return batch.size < BATCH_MAX ? due : this.#take(place, batch);
  }

  /** Removes and returns the batch that has this key, if any. */
  takeWith(name: Key, { database }: Item): Batch | undefined {
    const place = this.#placeOf(name, database);
    const batch = this.#batches.get(place);
    return batch?.has(name) === true ? this.#take(place, batch) : undefined;
  }

  /** Whether the caller should call `takeAll` before adding more. */
  get isFull(): boolean {
    return this.#count >= ITEMS_MAX;
  }

  *takeAll(): Generator<Batch> {
    for (const [place, batch] of this.#batches) yield this.#take(place, batch);
  }

  #placeOf(name: Key, database = 0): number {
    return database * this.#sharding.partitions + partitionOfKey(name, this.#sharding, database);
  }

  #take(place: number, batch: Batch): Batch {
    this.#batches.delete(place);
    this.#count -= batch.size;
    return batch;
  }
}
