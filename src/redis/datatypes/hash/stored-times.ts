/**
 * Reads and writes the expiry times of a hash's fields. A small hash is a single record with a time before each field.
 * A large hash is stored in B+ tree pages, with the times in a separate index.
 */
import type { Stamp } from '../../../common/time.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
import { PackedElements } from '../../keyspace/packed.ts';
import { namedKey, nameIn } from '../../keyspace/pages/names.ts';
import { timesOf } from '../../keyspace/pages/large.ts';
import type { TimeIndex } from '../../keyspace/pages/time-index.ts';
import type { Tree } from '../../keyspace/pages/tree.ts';
import { isPast, NEVER, timeInRecord } from '../../keyspace/time.ts';

/** Fields that have expired. */
interface Due {
  readonly fields: readonly Buffer[];
  /** Whether the fields lie on different pages, rather than next to each other. */
  readonly areScattered: boolean;
}

export interface StoredTimes {
  /** A field's expiry time. Returns NEVER if the field has none, or does not exist. */
  timeOf(field: Buffer): number;
  /** Sets the expiry time of a field, which must be stored already. */
  put(field: Buffer, time: number): void;
  /** The number of expired fields, and the latest expiry time among them. */
  dueAt(now: Stamp): { readonly count: number; readonly latest: number };
  /** The positions of the expired fields among all stored fields, in ascending order. */
  placesDueAt(now: Stamp): readonly number[];
  fieldsDueAt(now: Stamp, countMax: number): Due;
}

export function storedTimesOf({ form, type }: CollectionStorage): StoredTimes {
  if (form instanceof PackedElements) return type.hasTimes === true ? new InRecord(form) : NO_TIMES;
  const index = timesOf(form);
  return index === undefined ? NO_TIMES : new OnPages(form.elements, index);
}

const NO_TIMES: StoredTimes = {
  timeOf: () => NEVER,
  put: () => undefined,
  dueAt: () => ({ count: 0, latest: NEVER }),
  placesDueAt: () => [],
  fieldsDueAt: () => ({ fields: [], areScattered: false }),
};

class InRecord implements StoredTimes {
  readonly #record: PackedElements;

  constructor(record: PackedElements) {
    this.#record = record;
  }

  timeOf(field: Buffer): number {
    const place = this.#record.placeOf(field);
    return place < 0 ? NEVER : timeInRecord(this.#record, place);
  }

  put(field: Buffer, time: number): void {
    const record = this.#record;
    record.writable().writeDoubleBE(time, record.startOf(record.placeOf(field)));
  }

  dueAt(now: Stamp): ReturnType<StoredTimes['dueAt']> {
    const times = this.placesDueAt(now).map((place) => timeInRecord(this.#record, place));
    return { count: times.length, latest: Math.max(NEVER, ...times) };
  }

  placesDueAt(now: Stamp): readonly number[] {
    const places: number[] = [];
    for (let place = 0; place < this.#record.size; place += 1)
      if (isPast(timeInRecord(this.#record, place), now)) places.push(place);
    return places;
  }

  fieldsDueAt(now: Stamp, countMax: number): Due {
    const places = this.placesDueAt(now).slice(0, countMax);
    return { fields: places.map((place) => this.#record.textAt(place)), areScattered: false };
  }
}

class OnPages implements StoredTimes {
  readonly #elements: Tree;
  readonly #index: TimeIndex;

  constructor(elements: Tree, index: TimeIndex) {
    this.#elements = elements;
    this.#index = index;
  }

  timeOf(field: Buffer): number {
    return this.#index.timeOf(namedKey(field));
  }

  put(field: Buffer, time: number): void {
    this.#index.put(namedKey(field), time);
  }

  dueAt(now: Stamp): ReturnType<StoredTimes['dueAt']> {
    const count = this.#index.countUpTo(now);
    return { count, latest: count === 0 ? NEVER : this.#index.timeAt(count - 1) };
  }

  placesDueAt(now: Stamp): readonly number[] {
    return this.#index.placesUpTo(now, this.#elements);
  }

  fieldsDueAt(now: Stamp, countMax: number): Due {
    const index = this.#index;
    const neighbours = index.neighboursUpTo(now, countMax);
    const keys = neighbours ?? index.earliest(Math.min(countMax, index.countUpTo(now)));
    return { fields: keys.map(nameIn), areScattered: neighbours === undefined };
  }
}
