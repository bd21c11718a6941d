/** A set as commands see it. */
import type { Collection } from '../../../../common/collection.ts';
import { EMPTY } from '../../../../common/empty.ts';
import { integerOf } from '../../integer.ts';
import { type Elements, type Kind, nameOf } from '../elements.ts';
import { type Items, itemsOn, type Part, partOn, type Scan } from '../pages/items.ts';
import { type Large, nameIn, namedKey } from '../pages/large.ts';
import type { Element } from '../packed.ts';

export interface MemberSet extends Elements {
  readonly members: Items<Buffer>;
  /** Some members, by and by all of them. */
  part(scan: Scan): Part<Buffer>;
  has(member: Buffer): boolean;
  /** Returns whether the member is new. */
  add(member: Buffer): boolean;
  /** Returns whether the member was there. */
  delete(member: Buffer): boolean;
}

export const MemberSet: Kind<MemberSet> = {
  type: 'set',
  small: (held) => new SmallSet(held),
  large: (held) => new LargeSet(held),
};

/** With more members, or with one that is no integer, Redis would keep it as a hash table. */
const INTSET_MEMBERS_MAX = 512;

const outgrows = (size: number, member: Buffer): boolean =>
  size > INTSET_MEMBERS_MAX || integerOf(member) === undefined;

/** Its members are in the order in which they came. */
class SmallSet implements MemberSet {
  isChanged = false;
  #isOutgrown: boolean;
  readonly #members: Map<string, Buffer>;

  constructor({ texts, isOutgrown }: Collection) {
    this.#isOutgrown = isOutgrown;
    this.#members = new Map(texts.map((member) => [nameOf(member), member]));
  }

  get size(): number {
    return this.#members.size;
  }

  get members(): readonly Buffer[] {
    return [...this.#members.values()];
  }

  part(): Part<Buffer> {
    return { next: 0, items: this.members };
  }

  has(member: Buffer): boolean {
    return this.#members.has(nameOf(member));
  }

  add(member: Buffer): boolean {
    if (this.has(member)) return false;
    this.#members.set(nameOf(member), member);
    this.#isOutgrown ||= outgrows(this.size, member);
    this.isChanged = true;
    return true;
  }

  delete(member: Buffer): boolean {
    const wasThere = this.#members.delete(nameOf(member));
    this.isChanged ||= wasThere;
    return wasThere;
  }

  toCollection(): Collection {
    return { type: MemberSet.type, isOutgrown: this.#isOutgrown, texts: this.members, scores: [] };
  }
}

const memberIn = ([name = EMPTY]: Element): Buffer => nameIn(name);

class LargeSet implements MemberSet {
  isChanged = false;
  readonly #held: Large;

  constructor(held: Large) {
    this.#held = held;
  }

  get size(): number {
    return this.#held.elements.size;
  }

  get members(): Items<Buffer> {
    return itemsOn(this.#held.elements, memberIn);
  }

  part(scan: Scan): Part<Buffer> {
    return partOn(this.#held.elements, scan, memberIn);
  }

  has(member: Buffer): boolean {
    return this.#held.elements.has(namedKey(member));
  }

  add(member: Buffer): boolean {
    if (this.has(member)) return false;
    this.#held.elements.put([namedKey(member)]);
    this.#held.isOutgrown ||= outgrows(this.size, member);
    this.isChanged = true;
    return true;
  }

  delete(member: Buffer): boolean {
    const wasThere = this.#held.elements.delete(namedKey(member));
    this.isChanged ||= wasThere;
    return wasThere;
  }

  toCollection(): Large {
    return this.#held;
  }
}
