/**
 * A collection as a command sees it: an object of its type, such as `Hash`, which hides how it is stored
 * (`collection-storage.ts`).
 *
 * `writeSet.open` makes such an object, and writes it when the command, or its transaction or script, ends.
 */
import { type Entry, isOfType } from './entry.ts';
import type { CollectionStorage } from './collection-storage.ts';
import { WRONG_TYPE } from './command-error.ts';
import type { StoredType } from './stored-type.ts';

/** An element as a latin1 string, with one character per byte. */
export const nameOf = (element: Buffer): string => element.toString('latin1');

export interface Elements {
  readonly size: number;
}

/** A class of collection objects, such as `Hash`. */
export interface Kind<T extends Elements> {
  readonly type: StoredType;
  new (storage: CollectionStorage): T;
}

/**
 * The record of the collection in an entry, or undefined if there is no entry.
 * @throws CommandError if the entry has another type.
 */
export function recordIn(found: Entry | undefined, type: StoredType): Buffer | undefined {
  if (found === undefined) return undefined;
  if (!isOfType(found, type)) throw WRONG_TYPE;
  return found.value;
}
