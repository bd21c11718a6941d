/**
 * A hash as commands see it. While Redis would keep it as a listpack, its fields are in insertion order.
 *
 * This class ignores expiry times, so commands use it through `withTimes`.
 */
import type { Elements } from '../../keyspace/elements.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
import { exceeds } from '../../keyspace/encoding-limits.ts';
import { PackedElements } from '../../keyspace/packed.ts';
import { deleteNamed } from '../../keyspace/pages/insertion-order.ts';
import {
  asOnePage,
  type ItemAt,
  type Items,
  PagedItems,
  type Part,
  partIn,
  partOn,
  type Scan,
} from '../../keyspace/pages/items.ts';
import { arrivalsOf, type Large, listedOf } from '../../keyspace/pages/large.ts';
import { CHECKSUM_BYTES, namedKey, nameAt } from '../../keyspace/pages/names.ts';
import { HEAD_BYTES, lengthAt } from '../../keyspace/record.ts';
import { hashType } from './type.ts';

export type Field = readonly [field: Buffer, value: Buffer];

const inRecord: ItemAt<Field> = (record, place) => [record.textAt(place), record.valueAt(place)];
const onPage: ItemAt<Field> = (page, place) => [nameAt(page, place), page.valueAt(place)];

export class Hash implements Elements {
  static readonly type = hashType;
  readonly storage: CollectionStorage;

  constructor(storage: CollectionStorage) {
    this.storage = storage;
  }

  get size(): number {
    return this.storage.size;
  }

  get fields(): Items<Field> {
    const { form } = this.storage;
    return form instanceof PackedElements
      ? new PagedItems(asOnePage(form), inRecord)
      : new PagedItems(listedOf(form), onPage, CHECKSUM_BYTES);
  }

  /** One step of a scan over the fields and their values. */
  part(scan: Scan): Part<Field> {
    const { form } = this.storage;
    if (!this.storage.isOutgrown) return { next: 0, items: this.fields.slice() };
    return form instanceof PackedElements
      ? partIn(form, scan, inRecord)
      : partOn(form.elements, scan, onPage);
  }

  /**
   * Announces that a command will set `count` fields. Redis picks the encoding by that number, even if fields are
   * repeated.
   */
  expect(count: number): void {
    if (count > this.storage.limits.hash.entries) this.storage.outgrow();
  }

  get(field: Buffer): Buffer | undefined {
    const form = this.storage.use();
    if (!(form instanceof PackedElements)) return form.elements.get(namedKey(field));
    const place = form.placeOf(field);
    return place < 0 ? undefined : form.valueAt(place);
  }

  set(field: Buffer, value: Buffer): void {
    const { storage } = this;
    const form = storage.use();
    if (form instanceof PackedElements) {
      const place = form.placeOf(field);
      if (place < 0) form.put(form.size, form.size, [field, value]);
      else form.put(place, place + 1, [field, value]);
    } else this.#setOnPages(form, namedKey(field), value);
    if (exceeds(storage.limits.hash, this.size, field.length > value.length ? field : value))
      storage.outgrow();
    storage.noteChange(field.length + value.length);
  }

  #setOnPages(large: Large, key: Buffer, value: Buffer): void {
    const { elements } = large;
    const { size } = elements;
    elements.put([key, value]);
    if (!large.isOutgrown && elements.size > size) this.storage.noteArrival(key);
  }

  /** Sets a field like `set`. It exists to match `TimedHash.update`, which also keeps the field's expiry time. */
  update(field: Buffer, value: Buffer): void {
    this.set(field, value);
  }

  /** Returns whether the field was there. */
  delete(field: Buffer): boolean {
    const form = this.storage.use();
    const wasThere =
      form instanceof PackedElements
        ? form.delete(field)
        : deleteNamed(form, arrivalsOf(form), namedKey(field));
    if (wasThere) this.storage.noteChange();
    return wasThere;
  }
}

/**
 * Finds a field's value in the record of a hash without expiry times. The other fields are neither decoded nor
 * validated, so the record must be intact.
 */
export function valueOfField(bytes: Buffer, field: Buffer): Buffer | undefined {
  const place = { at: HEAD_BYTES };
  while (place.at < bytes.length) {
    const length = lengthAt(bytes, place) ?? 0;
    const from = place.at;
    place.at += length;
    const isIt = length === field.length && bytes.compare(field, 0, length, from, place.at) === 0;
    const valueLength = lengthAt(bytes, place) ?? 0;
    if (isIt) return bytes.subarray(place.at, place.at + valueLength);
    place.at += valueLength;
  }
  return undefined;
}
