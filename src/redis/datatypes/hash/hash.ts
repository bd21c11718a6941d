/**
 * A hash as commands see it. While Redis would keep it as a listpack, its fields are in insertion order.
 *
 * This class ignores expiry times, so commands use it through `withTimes`.
 */
import type { Elements } from '../../keyspace/elements.ts';
import type { Held } from '../../keyspace/held.ts';
import { exceeds } from '../../keyspace/encoding-limits.ts';
import { Packed } from '../../keyspace/packed.ts';
import { deleteNamed } from '../../keyspace/pages/arrivals.ts';
import {
  asOnePage,
  type ItemAt,
  type Items,
  ItemsOn,
  type Part,
  partIn,
  partOn,
  type Scan,
} from '../../keyspace/pages/items.ts';
import { arrivalsOf, type Large, listedOf } from '../../keyspace/pages/large.ts';
import { CHECKSUM_BYTES, namedKey, nameIn } from '../../keyspace/pages/names.ts';
import { HEAD_BYTES, lengthAt } from '../../keyspace/record.ts';
import { hashType } from './type.ts';

export type Field = readonly [field: Buffer, value: Buffer];

const inRecord: ItemAt<Field> = (record, place) => [record.textAt(place), record.valueAt(place)];
const onPage: ItemAt<Field> = (page, place) => [nameIn(page.textAt(place)), page.valueAt(place)];

export class Hash implements Elements {
  static readonly type = hashType;
  readonly held: Held;

  constructor(held: Held) {
    this.held = held;
  }

  get size(): number {
    return this.held.size;
  }

  get fields(): Items<Field> {
    const { form } = this.held;
    return form instanceof Packed
      ? new ItemsOn(asOnePage(form), inRecord)
      : new ItemsOn(listedOf(form), onPage, CHECKSUM_BYTES);
  }

  /** One step of a scan over the fields and their values. */
  part(scan: Scan): Part<Field> {
    const { form } = this.held;
    if (!this.held.isOutgrown) return { next: 0, items: this.fields.slice() };
    return form instanceof Packed ? partIn(form, scan, inRecord) : partOn(form.elements, scan, onPage);
  }

  /**
   * Announces that a command will set `count` fields. Redis picks the encoding by that number, even if fields are
   * repeated.
   */
  expect(count: number): void {
    if (count > this.held.limits.hash.entries) this.held.outgrow();
  }

  get(field: Buffer): Buffer | undefined {
    const form = this.held.use();
    if (!(form instanceof Packed)) return form.elements.get(namedKey(field));
    const place = form.placeOf(field);
    return place < 0 ? undefined : form.valueAt(place);
  }

  set(field: Buffer, value: Buffer): void {
    const { held } = this;
    const form = held.use();
    if (form instanceof Packed) {
      const place = form.placeOf(field);
      if (place < 0) form.put(form.size, form.size, [field, value]);
      else form.put(place, place + 1, [field, value]);
    } else this.#setOnPages(form, namedKey(field), value);
    if (exceeds(held.limits.hash, this.size, field.length > value.length ? field : value)) held.outgrow();
    held.noteChange(field.length + value.length);
  }

  #setOnPages(large: Large, key: Buffer, value: Buffer): void {
    const { elements } = large;
    const { size } = elements;
    elements.put([key, value]);
    if (!large.isOutgrown && elements.size > size) this.held.noteArrival(key);
  }

  /** Sets a field like `set`. It exists to match `TimedHash.update`, which also keeps the field's expiry time. */
  update(field: Buffer, value: Buffer): void {
    this.set(field, value);
  }

  /** Returns whether the field was there. */
  delete(field: Buffer): boolean {
    const form = this.held.use();
    const wasThere =
      form instanceof Packed ? form.delete(field) : deleteNamed(form, arrivalsOf(form), namedKey(field));
    if (wasThere) this.held.noteChange();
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
