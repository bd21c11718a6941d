/** Reads and writes a key's value in one piece, whether it is kept as one record or on pages. */
import type { Key } from '../../common/ids.ts';
import { type Collection, encodeCollection } from '../types/collection.ts';
import { joined } from '../types/string/paged-string.ts';
import { isPagedString } from '../types/string/paged-type.ts';
import { typeNamed } from '../types/table.ts';
import { checkLengths } from './conditions.ts';
import type { Entry } from './entry.ts';
import { lifetimeOf, withoutExpired } from './field-times.ts';
import { isLarge, largeIn } from './pages/large.ts';
import { asRecord } from './pages/whole-collection.ts';
import { WRONG_TYPE } from './refusal.ts';
import { isPast, NEVER } from './time.ts';
import type { WriteSet } from './write-set.ts';

/** @throws Refusal if it is a collection. */
export function wholeStringOf(found: Entry | undefined, writeSet: WriteSet): Entry | undefined {
  if (found?.isCollection !== true) return found;
  if (!isPagedString(found)) throw WRONG_TYPE;
  return joined(found, writeSet.pages);
}

export function wholeOf(found: Entry, writeSet: WriteSet): Entry {
  if (isPagedString(found)) return joined(found, writeSet.pages);
  if (!found.isCollection) return found;
  if (isPast(lifetimeOf(found).first, writeSet.expiredUpTo)) writeSet.noteLapse(writeSet.now);
  const record = isLarge(found.value) ? asRecord(largeIn(found.value, writeSet.pages)) : found.value;
  return { ...found, value: withoutExpired(record, writeSet.expiredUpTo) };
}

export function storeWhole(name: Key, collection: Collection, writeSet: WriteSet): void {
  checkLengths(collection.texts, writeSet);
  writeSet.delete(name);
  if (collection.texts.length === 0 && !typeNamed(collection.type).keepsEmpty) return;
  writeSet.put(name, { value: encodeCollection(collection), isCollection: true, expiresAt: NEVER });
}
