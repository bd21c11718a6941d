/**
 * Accesses the sorted key-value rows of a value, such as a stream (`stream/layout.ts`), by key or by position
 * ("place"), whether they are stored in a single record or in B+ tree pages.
 */
import { invariant } from '../../common/invariant.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { CollectionStorage } from '../keyspace/collection-storage.ts';
import { PackedElements } from '../keyspace/packed.ts';
import { asOnePage, type ItemAt, PagedItems, type Visited } from '../keyspace/pages/items.ts';
import { countBelow } from '../keyspace/pages/path.ts';
import {
  decodeContents,
  encodeContents,
  PAIRS,
  type RecordContents,
  type RecordForm,
} from '../keyspace/record.ts';
import type { PagedForm } from '../keyspace/stored-type.ts';

export type SortedRow = readonly [key: Buffer, value: Buffer];

/** The paged form of a type that is stored as sorted rows. */
export const ROW_PAGES: PagedForm = {
  elements: { width: 2, isSorted: true, elementsOf: (record) => record.elements() },
  index: undefined,
  isListedByIndex: false,
  copies: 1,
  decode: (page, place, texts) => texts.push(page.textAt(place), page.valueAt(place)),
};

export function rowsOf({ texts }: RecordContents): SortedRow[] {
  return Array.from({ length: texts.length / 2 }, (_, row) => [
    texts[2 * row] ?? EMPTY,
    texts[2 * row + 1] ?? EMPTY,
  ]);
}

export function contentsOf(record: Buffer): RecordContents {
  const contents = decodeContents(PAIRS, record);
  invariant(contents !== undefined, 'a record is whole');
  return contents;
}

export const recordOf = (type: RecordForm, rows: readonly SortedRow[]): Buffer =>
  encodeContents(type, false, { texts: rows.flat(), scores: [] });

/** A range of row positions; `to` is exclusive. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

export const sizeOf = ({ from, to }: Range): number => Math.max(0, to - from);

/** The first `count` rows of a range, or all if it has fewer. */
export const firstOf = ({ from, to }: Range, count: number): Range => ({
  from,
  to: Math.min(to, from + count),
});

const rowAt: ItemAt<SortedRow> = (page, place) => [page.textAt(place), page.valueAt(place)];

const isAt = (record: PackedElements, place: number, key: Buffer): boolean =>
  place < record.size && record.isAt(place, key);

export class SortedRows {
  readonly #storage: CollectionStorage;

  constructor(storage: CollectionStorage) {
    this.#storage = storage;
  }

  get size(): number {
    return this.#storage.size;
  }

  get pages(): Visited {
    const { form } = this.#storage;
    return form instanceof PackedElements ? asOnePage(form) : form.elements;
  }

  get items(): PagedItems<SortedRow> {
    return new PagedItems(this.pages, rowAt);
  }

  /** @throws CommandError if the rows are too large for a reply. */
  slice({ from, to }: Range): readonly SortedRow[] {
    return this.items.slice(from, to);
  }

  /** The row must exist. */
  keyAt(place: number): Buffer {
    const { form } = this.#storage;
    return form instanceof PackedElements ? form.textAt(place) : (form.elements.at(place)?.[0] ?? EMPTY);
  }

  /** How many rows are before this key. */
  placeOf(key: Buffer): number {
    const { form } = this.#storage;
    return form instanceof PackedElements ? countBelow(form, key) : form.elements.placeOf(key);
  }

  /** The number of rows up to and including this key. */
  placeBehind(key: Buffer): number {
    return this.placeOf(Buffer.concat([key, Buffer.of(0)]));
  }

  /**
   * The rows whose keys start with `prefix`: the code of a kind of row, optionally followed by encoded names, such as a
   * group's and a consumer's in a stream.
   */
  rangeOf(prefix: Buffer): Range {
    const above = Buffer.from(prefix);
    above[above.length - 1] = (above.at(-1) ?? 0) + 1;
    return { from: this.placeOf(prefix), to: this.placeOf(above) };
  }

  get(key: Buffer): Buffer | undefined {
    const { form } = this.#storage;
    if (!(form instanceof PackedElements)) return form.elements.get(key);
    const place = countBelow(form, key);
    return isAt(form, place, key) ? form.valueAt(place) : undefined;
  }

  has(key: Buffer): boolean {
    const { form } = this.#storage;
    return form instanceof PackedElements ? isAt(form, countBelow(form, key), key) : form.elements.has(key);
  }

  put(key: Buffer, value: Buffer): void {
    const form = this.#storage.use();
    if (form instanceof PackedElements) {
      const place = countBelow(form, key);
      form.put(place, isAt(form, place, key) ? place + 1 : place, [key, value]);
    } else form.elements.put([key, value]);
    this.#storage.noteChange(key.length + value.length);
  }

  /** Like `put`, for a key above all others. */
  putLast(key: Buffer, value: Buffer): void {
    const form = this.#storage.use();
    if (form instanceof PackedElements) form.put(form.size, form.size, [key, value]);
    else form.elements.putLast([key, value]);
    this.#storage.noteChange(key.length + value.length);
  }

  /** The row must exist. */
  delete(key: Buffer): void {
    const form = this.#storage.use();
    (form instanceof PackedElements ? form : form.elements).delete(key);
    this.#storage.noteChange();
  }

  cut({ from, to }: Range): void {
    if (from >= to) return;
    const form = this.#storage.use();
    (form instanceof PackedElements ? form : form.elements).cut(from, to);
    this.#storage.noteChange();
  }
}
