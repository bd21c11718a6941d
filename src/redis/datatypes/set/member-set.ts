/** A set as commands see it. Its order follows the encoding that it would have in Redis (`encoding.ts`). */
import type { Elements } from '../../keyspace/elements.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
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
  type Visited,
} from '../../keyspace/pages/items.ts';
import { listedOf, treesOf } from '../../keyspace/pages/large.ts';
import { CHECKSUM_BYTES, namedKey, nameAt } from '../../keyspace/pages/names.ts';
import type { Operand } from '../operand.ts';
import { encodingWith, fitListpack, isInteger, isListpackRecord, type SetEncoding } from './encoding.ts';
import { placeFor, placesByValue, recordByValue } from './integer-order.ts';
import { setType } from './type.ts';

const inRecord: ItemAt<Buffer> = (record, place) => record.textAt(place);

function listedIn({ form, isOutgrown }: Pick<CollectionStorage, 'form' | 'isOutgrown'>): Visited {
  if (!(form instanceof PackedElements)) return listedOf(form);
  return isOutgrown ? asOnePage(form) : recordByValue(form);
}

export class MemberSet implements Elements {
  static readonly type = setType;
  readonly #storage: CollectionStorage;
  /** The encoding, cached from the first change on. */
  #encoding: SetEncoding | undefined;

  constructor(storage: CollectionStorage) {
    this.#storage = storage;
  }

  get size(): number {
    return this.#storage.size;
  }

  get encoding(): SetEncoding {
    const { form, isOutgrown, isTable, limits } = this.#storage;
    if (!isOutgrown) return 'intset';
    if (isTable) return 'hashtable';
    if (form instanceof PackedElements) return isListpackRecord(form, limits) ? 'listpack' : 'hashtable';
    return form.index !== undefined || fitListpack(this.members, limits) ? 'listpack' : 'hashtable';
  }

  /** The members, in no particular order. */
  get members(): Items<Buffer> {
    const { form } = this.#storage;
    return form instanceof PackedElements
      ? new PagedItems(asOnePage(form), inRecord)
      : new PagedItems(form.elements, nameAt, CHECKSUM_BYTES);
  }

  /** The members, in the order in which Redis lists them. */
  get listed(): Items<Buffer> {
    return this.#storage.form instanceof PackedElements
      ? new PagedItems(listedIn(this.#storage), inRecord)
      : new PagedItems(listedIn(this.#storage), nameAt, CHECKSUM_BYTES);
  }

  /** The set as an input of SINTER and its relatives, in no particular order. */
  get operand(): Operand {
    const { form } = this.#storage;
    return {
      members: form instanceof PackedElements ? asOnePage(form) : form.elements,
      tree: form instanceof PackedElements ? undefined : form.elements,
      scoreAt: () => 1,
      scoreOf: (member) => (this.has(member) ? 1 : undefined),
    };
  }

  /** The same in the order of `listed`, which is worked out only if the members are visited. */
  get listedOperand(): Operand {
    const { form, isOutgrown } = this.#storage;
    const visit: Visited['visit'] = (span, each) => listedIn({ form, isOutgrown }).visit(span, each);
    return { ...this.operand, members: { size: this.size, visit } };
  }

  /** One step of a scan over the members. */
  part(scan: Scan): Part<Buffer> {
    const { form } = this.#storage;
    if (this.encoding !== 'hashtable') return { next: 0, items: this.listed.slice() };
    return form instanceof PackedElements
      ? partIn(form, scan, inRecord)
      : partOn(form.elements, scan, nameAt);
  }

  has(member: Buffer): boolean {
    const form = this.#storage.use();
    return form instanceof PackedElements ? form.placeOf(member) >= 0 : form.elements.has(namedKey(member));
  }

  /**
   * Announces that a command will add `count` members. Redis picks the encoding by that number, even if members are
   * repeated.
   */
  expect(count: number, first: Buffer): void {
    const { intsetEntries, set } = this.#storage.limits;
    const isNew = this.size === 0;
    if (isNew && (count > intsetEntries || !isInteger(first))) this.#become('listpack');
    if (count > (this.#toChange() === 'intset' ? intsetEntries : set.entries)) this.#become('hashtable');
  }

  /** Returns whether the member is new. */
  add(member: Buffer): boolean {
    const before = this.#toChange();
    const encoding = encodingWith(before, this.size + 1, member, this.#storage.limits);
    if (encoding !== before) {
      if (this.has(member)) return false;
      this.#become(encoding);
    }
    const form = this.#storage.use();
    if (form instanceof PackedElements) {
      if (form.placeOf(member) >= 0) return false;
      const place = encoding === 'intset' ? placeFor(form, member) : form.size;
      form.put(place, place, [member]);
    } else {
      const key = namedKey(member);
      if (!form.elements.add([key])) return false;
      if (encoding === 'listpack') this.#storage.noteArrival(key);
    }
    this.#storage.noteChange(member.length);
    return true;
  }

  clear(): void {
    const form = this.#storage.use();
    for (const one of form instanceof PackedElements ? [form] : treesOf(form)) one.cut(0, one.size);
    this.#storage.noteChange();
  }

  /** Returns whether the member was there. */
  delete(member: Buffer): boolean {
    this.#toChange();
    const form = this.#storage.use();
    const wasThere =
      form instanceof PackedElements ? form.delete(member) : deleteNamed(form, form.index, namedKey(member));
    if (wasThere) this.#storage.noteChange();
    return wasThere;
  }

  /**
   * Returns the encoding before the set is modified. A set may count as `hashtable` only because its members are too
   * many or too long. That is now stored as a flag, so that the set keeps the encoding when those members are removed.
   */
  #toChange(): SetEncoding {
    if (this.#encoding !== undefined) return this.#encoding;
    const encoding = (this.#encoding = this.encoding);
    if (encoding === 'hashtable' && !this.#storage.isTable) this.#storage.becomeTable();
    return encoding;
  }

  /** Changes the encoding. Only an intset can become a listpack, and its members then keep their order. */
  #become(encoding: SetEncoding): void {
    const storage = this.#storage;
    const { form } = storage;
    this.#encoding = encoding;
    if (encoding === 'hashtable') return storage.becomeTable();
    if (form instanceof PackedElements && form.size > 1) {
      const members = this.listed.slice();
      form.cut(0, form.size);
      for (const member of members) form.put(form.size, form.size, [member]);
    }
    storage.outgrow();
    if (!(form instanceof PackedElements)) storage.keepArrivals(placesByValue(form.elements));
  }
}
