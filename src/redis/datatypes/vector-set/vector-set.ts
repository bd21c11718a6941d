/** A vector set as commands read and change it, whether it is one record or on pages (`layout.ts`). */
import { key } from '../../../common/ids.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
import { DAMAGED } from '../../keyspace/command-error.ts';
import { argument, type Data } from '../../keyspace/data.ts';
import { PackedElements } from '../../keyspace/packed.ts';
import type { PageId } from '../../keyspace/pages/page.ts';
import { PagedItems, type Visited } from '../../keyspace/pages/items.ts';
import { SortedRows } from '../sorted-rows.ts';
import {
  COUNT_KEY,
  decodeHeader,
  encodeCount,
  encodeHeader,
  type Header,
  HEADER_KEY,
  memberKeyOf,
  nameIn,
  vectorBytesOf,
} from './layout.ts';
import { vectorSetType } from './type.ts';

export class VectorSet {
  static readonly type = vectorSetType;
  readonly #storage: CollectionStorage;
  readonly #rows: SortedRows;
  #header: Header | undefined;

  constructor(storage: CollectionStorage) {
    this.#storage = storage;
    this.#rows = new SortedRows(storage);
  }

  /** The number of rows. */
  get size(): number {
    return this.#rows.size;
  }

  get exists(): boolean {
    return this.size > 0;
  }

  get memberCount(): number {
    return Math.max(0, this.size - 2);
  }

  /** The set must exist. */
  get header(): Header {
    const stored = this.#header === undefined ? this.#rows.get(HEADER_KEY) : undefined;
    this.#header ??= stored && decodeHeader(stored);
    if (this.#header === undefined) throw DAMAGED;
    return this.#header;
  }

  /** The root page, if the set is on pages. */
  get root(): PageId | undefined {
    const { form } = this.#storage;
    return form instanceof PackedElements ? undefined : form.elements.root;
  }

  /** The number of members that have attributes. */
  get attributesCount(): number {
    return this.#rows.get(COUNT_KEY)?.readUInt32BE() ?? 0;
  }

  /** The rows of the members, in the order of their names. The first member is at position 0. */
  get members(): Visited {
    const { pages } = this.#rows;
    return {
      size: this.memberCount,
      visit: ({ from, to }, visit) =>
        pages.visit({ from: from + 1, to: to + 1 }, (page, first, last, before) =>
          visit(page, first, last, before - 1),
        ),
    };
  }

  get names(): PagedItems<Buffer> {
    return new PagedItems(this.members, (page, place) => nameIn(page.textAt(place)), 1);
  }

  /** The number of members before this name. The set must exist. */
  placeOf(name: Buffer): number {
    return this.#rows.placeOf(memberKeyOf(name)) - 1;
  }

  /** The number of members up to and including this name. The set must exist. */
  placeBehind(name: Buffer): number {
    return this.#rows.placeBehind(memberKeyOf(name)) - 1;
  }

  has(name: Buffer): boolean {
    return this.#rows.has(memberKeyOf(name));
  }

  /** A member's vector and attributes. */
  get(name: Buffer): Buffer | undefined {
    return this.#rows.get(memberKeyOf(name));
  }

  create(header: Header): void {
    this.#header = header;
    this.#rows.put(HEADER_KEY, encodeHeader(header));
    this.#rows.put(COUNT_KEY, encodeCount(0));
  }

  /** `before` is what `get` returns for the name. */
  put(name: Buffer, value: Buffer, before: Buffer | undefined): void {
    this.#rows.put(memberKeyOf(name), value);
    this.#recount(before, value);
  }

  /** Returns whether the member was there. The last member takes the set with it. */
  delete(name: Buffer): boolean {
    const before = this.get(name);
    if (before === undefined) return false;
    this.#rows.delete(memberKeyOf(name));
    if (this.memberCount === 0) this.#rows.cut({ from: 0, to: this.size });
    else this.#recount(before, undefined);
    return true;
  }

  #recount(before: Buffer | undefined, after: Buffer | undefined): void {
    const bytes = vectorBytesOf(this.header);
    const change = Number((after?.length ?? 0) > bytes) - Number((before?.length ?? 0) > bytes);
    if (change !== 0) this.#rows.put(COUNT_KEY, encodeCount(this.attributesCount + change));
  }
}

/** Opens the set that a command names. The set need not exist. */
export const vectorSetAt = (args: readonly Buffer[], data: Data): VectorSet =>
  data.open(key(argument(args, 1)), VectorSet);
