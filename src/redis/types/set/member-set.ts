/** A set as commands see it. In a record its members are in the order in which they came. */
import type { Collection } from '../collection.ts';
import type { Elements } from '../../keyspace/elements.ts';
import type { Held } from '../../keyspace/held.ts';
import { Packed } from '../../keyspace/packed.ts';
import {
  asOnePage,
  type ItemAt,
  type Items,
  ItemsOn,
  type Part,
  partOn,
  type Scan,
} from '../../keyspace/pages/items.ts';
import { CHECKSUM_BYTES, namedKey, nameIn } from '../../keyspace/pages/names.ts';
import { outgrows, setType } from './type.ts';

/** A new set. No member may come twice. */
export const collectionOfMembers = (members: readonly Buffer[]): Collection => ({
  type: setType.name,
  isOutgrown: members.some((member) => outgrows(members.length, member)),
  texts: members,
  scores: [],
});

const inRecord: ItemAt<Buffer> = (record, place) => record.textAt(place);
const onPage: ItemAt<Buffer> = (page, place) => nameIn(page.textAt(place));

export class MemberSet implements Elements {
  static readonly type = setType;
  readonly #held: Held;

  constructor(held: Held) {
    this.#held = held;
  }

  get size(): number {
    return this.#held.size;
  }

  get members(): Items<Buffer> {
    const { form } = this.#held;
    return form instanceof Packed
      ? new ItemsOn(asOnePage(form), inRecord)
      : new ItemsOn(form.elements, onPage, CHECKSUM_BYTES);
  }

  /** Some members, by and by all of them. */
  part(scan: Scan): Part<Buffer> {
    const { form } = this.#held;
    return form instanceof Packed
      ? { next: 0, items: this.members.slice() }
      : partOn(form.elements, scan, onPage);
  }

  has(member: Buffer): boolean {
    const form = this.#held.use();
    return form instanceof Packed ? form.placeOf(member) >= 0 : form.elements.has(namedKey(member));
  }

  /** Returns whether the member is new. */
  add(member: Buffer): boolean {
    const form = this.#held.use();
    if (form instanceof Packed) {
      if (form.placeOf(member) >= 0) return false;
      form.put(form.size, form.size, [member]);
    } else if (!form.elements.add([namedKey(member)])) return false;
    if (outgrows(this.size, member)) this.#held.outgrow();
    this.#held.noteChange(member.length);
    return true;
  }

  clear(): void {
    const form = this.#held.use();
    (form instanceof Packed ? form : form.elements).cut(0, this.size);
    this.#held.noteChange();
  }

  /** Returns whether the member was there. */
  delete(member: Buffer): boolean {
    const form = this.#held.use();
    const wasThere = form instanceof Packed ? form.delete(member) : form.elements.delete(namedKey(member));
    if (wasThere) this.#held.noteChange();
    return wasThere;
  }
}
