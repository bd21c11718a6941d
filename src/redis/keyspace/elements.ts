/**
 * A collection as a command sees it: an object of its type, such as `Hash`, which hides how it is stored (`held.ts`).
 *
 * `draft.open` makes such an object, and writes it when the command, or its transaction or script, ends.
 */
import { type CollectionType, typeOfCollection } from '../types/collection.ts';
import type { Entry } from './entry.ts';
import type { Held } from './held.ts';
import { WRONG_TYPE } from './refusal.ts';

/** With a longer text, Redis would not keep a hash or a sorted set as a listpack. */
export const LISTPACK_BYTES_MAX = 64;

/** A text with one character for each byte. */
export const nameOf = (element: Buffer): string => element.toString('latin1');

export interface Elements {
  /** Without elements, the key is deleted. */
  readonly size: number;
}

/** The class of such objects. */
export interface Kind<T extends Elements> {
  readonly type: CollectionType;
  new (held: Held): T;
}

/**
 * Undefined if there is nothing.
 * @throws Refusal if there is something of another type.
 */
export function recordIn(found: Entry | undefined, type: CollectionType): Buffer | undefined {
  if (found === undefined) return undefined;
  if (!found.isCollection || typeOfCollection(found.value) !== type) throw WRONG_TYPE;
  return found.value;
}
