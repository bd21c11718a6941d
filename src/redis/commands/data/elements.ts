/**
 * A collection as a command sees it: an object of its type, such as `Hash`, which hides how it is stored.
 *
 *     a record, or pages ──elementsIn──► Hash, List … ──► read and changed by the command ──► a record, or pages
 *
 * `draft.open` makes such an object, and writes it when the command ends. A further type needs only its two forms.
 */
import {
  type Collection,
  type CollectionType,
  countTexts,
  decodeCollection,
  encodeCollection,
  typeOfCollection,
} from '../../../common/collection.ts';
import { invariant } from '../../../common/invariant.ts';
import { tooLarge, tooMany } from '../errors.ts';
import { ELEMENTS_MAX, VALUE_BYTES_MAX } from '../limits.ts';
import type { Entry } from './entry.ts';
import { isLarge, type Large, largeIn, sizeOfLarge } from './pages/large.ts';
import type { Pages } from './pages/open-pages.ts';
import { Refusal, WRONG_TYPE } from './refusal.ts';

/** With a longer text, Redis would not keep a hash or a sorted set as a listpack. */
export const LISTPACK_BYTES_MAX = 64;

/** What an element is found by: a text with one character for each byte. */
export const nameOf = (element: Buffer): string => element.toString('latin1');

export interface Elements {
  /** To be set by every method that changes it. The draft writes it then, and takes this back. */
  isChanged: boolean;
  /** Without elements, the key is deleted. */
  readonly size: number;
  /** What is to be written. */
  toCollection(): Collection | Large;
}

/** A type of such objects. */
export interface Kind<T extends Elements> {
  readonly type: CollectionType;
  /** Texts of `held` are parts of a record, and must not be changed. */
  small(held: Collection): T;
  large(held: Large): T;
}

const TOO_LARGE = new Refusal(tooLarge);
const TOO_MANY = new Refusal(tooMany);

/**
 * The record itself, to look for one thing in it. Undefined if there is nothing.
 * @throws Refusal if there is something of another type.
 */
export function recordIn(found: Entry | undefined, type: CollectionType): Buffer | undefined {
  if (found === undefined) return undefined;
  if (!found.isCollection || typeOfCollection(found.value) !== type) throw WRONG_TYPE;
  return found.value;
}

/**
 * `pages`: where those of a large one are.
 * @throws Refusal if there is something of another type.
 */
export function elementsIn<T extends Elements>(
  found: Entry | undefined,
  kind: Kind<T>,
  pages: () => Pages,
): T {
  const { type } = kind;
  const record = recordIn(found, type);
  if (record === undefined) return kind.small({ type, isOutgrown: false, texts: [], scores: [] });
  if (isLarge(record)) return kind.large(largeIn(record, pages()));
  const held = decodeCollection(record);
  invariant(held !== undefined, 'only whole collections are stored');
  return kind.small(held);
}

/** @throws Refusal if it is larger than one record may be. */
export function recordOf(collection: Collection): Buffer {
  if (collection.texts.length > ELEMENTS_MAX) throw TOO_MANY;
  const record = encodeCollection(collection);
  if (record.length > VALUE_BYTES_MAX) throw TOO_LARGE;
  return record;
}

/** How many elements the record says that there are. */
export function sizeOfRecord(record: Buffer | undefined): number {
  if (record === undefined) return 0;
  if (isLarge(record)) return sizeOfLarge(record);
  return countTexts(record) / (typeOfCollection(record) === 'hash' ? 2 : 1);
}
