/** Reads and writes a key's value in one piece, whether it is kept as one record or on pages. */
import type { Key } from '../../common/ids.ts';
import type { Stamp } from '../../common/time.ts';
import { type Collection, encodeCollection } from '../types/collection.ts';
import { joined } from '../types/string/paged-string.ts';
import { isPagedString } from '../types/string/paged-type.ts';
import { typeNamed, typeOfRecord } from '../types/table.ts';
import { checkLengths, type Conditions } from './conditions.ts';
import type { Entry } from './entry.ts';
import { lifetimeOf, withoutExpired } from './field-times.ts';
import { isLarge, largeIn } from './pages/large.ts';
import type { Pages } from './pages/open-pages.ts';
import { asRecord } from './pages/whole-collection.ts';
import { WRONG_TYPE, TOO_MUCH } from './refusal.ts';
import { isPast, NEVER } from './time.ts';
import { Held, type Keeping } from './held.ts';
import { RECORD_BYTES_MAX } from '../commands/limits.ts';

/** What is needed of a write set. */
interface Keys extends Conditions {
  readonly now: Stamp;
  readonly expiredUpTo: Stamp;
  readonly pages: Pages;
  noteLapse(time: number): void;
  put(name: Key, entry: Entry): void;
  delete(name: Key): boolean;
}

/** @throws Refusal if the entry is a collection. */
export function wholeStringOf(found: Entry | undefined, writeSet: Keys): Entry | undefined {
  if (found?.isCollection !== true) return found;
  if (!isPagedString(found)) throw WRONG_TYPE;
  return joined(found, writeSet.pages);
}

export function wholeOf(found: Entry, writeSet: Keys): Entry {
  if (isPagedString(found)) return joined(found, writeSet.pages);
  if (!found.isCollection) return found;
  if (isPast(lifetimeOf(found).first, writeSet.expiredUpTo)) writeSet.noteLapse(writeSet.now);
  const record = isLarge(found.value) ? asRecord(largeIn(found.value, writeSet.pages)) : found.value;
  return { ...found, value: withoutExpired(record, writeSet.expiredUpTo) };
}

export function storeWhole(name: Key, collection: Collection, writeSet: Keys): void {
  checkLengths(collection.texts, writeSet);
  writeSet.delete(name);
  if (collection.texts.length === 0 && !typeNamed(collection.type).keepsEmpty) return;
  writeSet.put(name, { value: encodeCollection(collection), isCollection: true, expiresAt: NEVER });
}

/** Whether a collection's record is too long to be stored as it is. */
export const needsPages = (record: Buffer, { recordBytes }: { readonly recordBytes: number }): boolean =>
  record.length > Math.min(recordBytes, RECORD_BYTES_MAX) && !isLarge(record);

/** Moves a long record to pages, and returns the value to store in its place. */
export function movedToPages(
  record: Buffer,
  { writtenBytesMax }: { readonly writtenBytesMax: number },
  keeping: Keeping,
): Buffer {
  const type = typeOfRecord(record);
  if (type === undefined) return record;
  if (record.length > writtenBytesMax) throw TOO_MUCH;
  return new Held(type, record, keeping).save();
}
