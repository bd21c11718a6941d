/** A hash as commands see it. */
import type { Collection } from '../../../../common/collection.ts';
import { EMPTY } from '../../../../common/empty.ts';
import { type Elements, type Kind, LISTPACK_BYTES_MAX, nameOf } from '../elements.ts';
import { type Items, itemsOn, type Part, partOn, type Scan } from '../pages/items.ts';
import { type Large, nameIn, namedKey } from '../pages/large.ts';
import type { Element } from '../packed.ts';

export type Field = readonly [field: Buffer, value: Buffer];

export interface Hash extends Elements {
  readonly fields: Items<Field>;
  /** Some fields with their values, by and by all of them. */
  part(scan: Scan): Part<Field>;
  get(field: Buffer): Buffer | undefined;
  /** Returns whether the field is new. */
  set(field: Buffer, value: Buffer): boolean;
  /** Returns whether the field was there. */
  delete(field: Buffer): boolean;
}

export const Hash: Kind<Hash> = {
  type: 'hash',
  small: (held) => new SmallHash(held),
  large: (held) => new LargeHash(held),
};

/** Above this, or with a longer text, Redis would keep it as a hash table. */
const LISTPACK_FIELDS_MAX = 512;

const outgrows = (size: number, ...texts: Field): boolean =>
  size > LISTPACK_FIELDS_MAX || texts.some(({ length }) => length > LISTPACK_BYTES_MAX);

/** Its fields are in the order in which they came, as in a small hash of Redis. */
class SmallHash implements Hash {
  isChanged = false;
  #isOutgrown: boolean;
  readonly #fields = new Map<string, Field>();

  constructor({ texts, isOutgrown }: Collection) {
    this.#isOutgrown = isOutgrown;
    for (let index = 1; index < texts.length; index += 2) {
      const [field, value] = [texts[index - 1] as Buffer, texts[index] as Buffer]; // In bounds.
      this.#fields.set(nameOf(field), [field, value]);
    }
  }

  get size(): number {
    return this.#fields.size;
  }

  get fields(): readonly Field[] {
    return [...this.#fields.values()];
  }

  part(): Part<Field> {
    return { next: 0, items: this.fields };
  }

  get(field: Buffer): Buffer | undefined {
    return this.#fields.get(nameOf(field))?.[1];
  }

  set(field: Buffer, value: Buffer): boolean {
    const { size } = this;
    this.#fields.set(nameOf(field), [field, value]);
    this.#isOutgrown ||= outgrows(this.size, field, value);
    this.isChanged = true;
    return this.size > size;
  }

  delete(field: Buffer): boolean {
    const wasThere = this.#fields.delete(nameOf(field));
    this.isChanged ||= wasThere;
    return wasThere;
  }

  toCollection(): Collection {
    return { type: Hash.type, isOutgrown: this.#isOutgrown, texts: this.fields.flat(), scores: [] };
  }
}

const fieldIn = ([name = EMPTY, value = EMPTY]: Element): Field => [nameIn(name), value];

class LargeHash implements Hash {
  isChanged = false;
  readonly #held: Large;

  constructor(held: Large) {
    this.#held = held;
  }

  get size(): number {
    return this.#held.elements.size;
  }

  get fields(): Items<Field> {
    return itemsOn(this.#held.elements, fieldIn);
  }

  part(scan: Scan): Part<Field> {
    return partOn(this.#held.elements, scan, fieldIn);
  }

  get(field: Buffer): Buffer | undefined {
    return this.#held.elements.get(namedKey(field));
  }

  set(field: Buffer, value: Buffer): boolean {
    const { size } = this;
    this.#held.elements.put([namedKey(field), value]);
    this.#held.isOutgrown ||= outgrows(this.size, field, value);
    this.isChanged = true;
    return this.size > size;
  }

  delete(field: Buffer): boolean {
    const wasThere = this.#held.elements.delete(namedKey(field));
    this.isChanged ||= wasThere;
    return wasThere;
  }

  toCollection(): Large {
    return this.#held;
  }
}
