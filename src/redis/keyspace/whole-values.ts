/** Reads and writes a key's value in one piece, whether it is kept as one record or on pages. */
import type { Key } from '../../common/ids.ts';
import type { Stamp } from '../../common/time.ts';
import { joined } from './strings/paged-string.ts';
import type { Conditions } from './conditions.ts';
import type { Entry } from './entry.ts';
import { lifetimeOf, withoutExpired } from './field-times.ts';
import { isLarge, largeIn } from './pages/large.ts';
import type { Pages } from './pages/open-pages.ts';
import { asRecord, copyOf } from './pages/whole-collection.ts';
import { type RecordContents, encodeContents, markTable } from './record.ts';
import { WRONG_TYPE, TOO_LARGE, TOO_MUCH } from './command-error.ts';
import type { TypeOfRecord, StoredType } from './stored-type.ts';
import { isPagedString } from './strings/pieces.ts';
import { isPast, NEVER } from './time.ts';
import { CollectionStorage, type StorageContext } from './collection-storage.ts';
import { RECORD_BYTES_MAX, VALUE_BYTES_MAX } from '../../common/limits.ts';

/** What is needed of a write set. */
interface Keys extends Conditions {
  readonly now: Stamp;
  readonly expiredUpTo: Stamp;
  readonly pages: Pages;
  readonly writtenBytesMax: number;
  readonly typeOfRecord: TypeOfRecord;
  noteLapse(time: number): void;
  put(name: Key, entry: Entry): void;
  delete(name: Key): boolean;
}

/** @throws CommandError if the entry is a collection. */
export function wholeStringOf(found: Entry | undefined, writeSet: Keys): Entry | undefined {
  if (found?.isCollection !== true) return found;
  if (!isPagedString(found)) throw WRONG_TYPE;
  return joined(found, writeSet.pages);
}

export function wholeOf(found: Entry, writeSet: Keys): Entry {
  if (isPagedString(found)) return joined(found, writeSet.pages);
  if (!found.isCollection) return found;
  if (isPast(lifetimeOf(found).first, writeSet.expiredUpTo)) writeSet.noteLapse(writeSet.now);
  const { value } = found;
  const record = isLarge(value)
    ? asRecord(largeIn(writeSet.typeOfRecord(value), value, writeSet.pages))
    : value;
  return { ...found, value: withoutExpired(record, writeSet.expiredUpTo) };
}

/** Copies the pages of a large value, and returns the value for the copy's key. */
export const copyOfLarge = (value: Buffer, { typeOfRecord, pages, writtenBytesMax }: Keys): Buffer =>
  copyOf(largeIn(typeOfRecord(value), value, pages), pages, writtenBytesMax);

/** A collection that a command has computed, such as the result of SUNIONSTORE. */
export interface NewCollection extends RecordContents {
  readonly type: StoredType;
  /** Whether Redis would no longer keep the collection as a listpack or an intset. */
  readonly isOutgrown: boolean;
  /** True for a set that Redis would keep as a hash table. */
  readonly isTable?: boolean;
}

/** Replaces the key's value with a collection. @throws CommandError if an element is too long. */
export function storeWhole(writeSet: Keys, name: Key, collection: NewCollection): void {
  // SORT makes elements of string values, which may be longer than any argument.
  if (collection.texts.some(({ length }) => length > VALUE_BYTES_MAX)) throw TOO_LARGE;
  writeSet.delete(name);
  if (collection.texts.length === 0 && !collection.type.keepsEmpty) return;
  const value = encodeContents(collection.type, collection.isOutgrown, collection);
  if (collection.isTable === true) markTable(value);
  writeSet.put(name, { value, isCollection: true, expiresAt: NEVER });
}

/** Whether a collection's record is too long to be stored as it is. */
export const needsPages = (record: Buffer, { recordBytes }: { readonly recordBytes: number }): boolean =>
  record.length > Math.min(recordBytes, RECORD_BYTES_MAX) && !isLarge(record);

/** Moves a long record to pages, and returns the value to store in its place. */
export function movedToPages(
  record: Buffer,
  { writtenBytesMax }: { readonly writtenBytesMax: number },
  context: StorageContext,
): Buffer {
  const type = context.rules.typeOfRecord(record);
  if (type === undefined) return record;
  if (record.length > writtenBytesMax) throw TOO_MUCH;
  return new CollectionStorage(type, record, context).save();
}
