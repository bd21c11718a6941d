/**
 * Opens the string at a key, to read or change a part of it. A change does not touch the time to live.
 *
 *     one record ── a change leaves more than 16 KiB ──► pages ── SET and its relatives ──► one record
 */
import { fault } from '../../../common/fault.ts';
import type { Key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { STRING_BYTES_MAX, VALUE_BYTES_MAX } from '../../commands/limits.ts';
import type { Data } from '../../keyspace/data.ts';
import type { Draft, Entry } from '../../keyspace/draft.ts';
import { packedIn } from '../../keyspace/held.ts';
import { planted } from '../../keyspace/pages/large.ts';
import { Refusal, WRONG_TYPE } from '../../keyspace/refusal.ts';
import { NEVER } from '../../keyspace/time.ts';
import { PagedString, pagedStringIn } from './paged-string.ts';
import { isPagedString, pagedStringType } from './paged-type.ts';
import { PlainString, type StringBytes, type WritableString } from './string-bytes.ts';

const TOO_LONG = new Refusal(new Failure('ERR string exceeds maximum allowed size (proto-max-bulk-len)'));
const TOO_LONG_YET = new Refusal(
  fault('LIMIT', 'a string has at most 16 MiB until all servers of the cluster run the new version'),
);

/** A string stays one record up to so many times the size of a collection's, because GET is fastest then. */
const RECORD_FACTOR = 4;

/** @throws Refusal if there is something else. */
function entryOfString(name: Key, data: Data): Entry | undefined {
  const found = data.entry(name);
  if (found?.isCollection === true && !isPagedString(found)) throw WRONG_TYPE;
  return found;
}

/** @throws Refusal if there is something else. */
export function stringAt(name: Key, data: Data): StringBytes | undefined {
  const found = entryOfString(name, data);
  return found && (found.isCollection ? pagedStringIn(found, data.pages) : new PlainString(found.value));
}

/**
 * Gives `edit` the string, filled with zeros up to `lengthMin`, and stores it if it has changed.
 * @throws Refusal if there is something else, or if no string can be so long.
 */
export function editString<Result>(
  name: Key,
  draft: Draft,
  lengthMin: number,
  edit: (string: WritableString) => Result,
): Result {
  const found = entryOfString(name, draft);
  const string = writableOf(found, draft, lengthMin);
  const result = edit(string);
  if (!string.isChanged) return result;
  const expiresAt = found?.expiresAt ?? NEVER;
  if (string instanceof PlainString) draft.set(name, string.value, expiresAt);
  else draft.putLarge(name, string.large, expiresAt);
  return result;
}

function writableOf(found: Entry | undefined, draft: Draft, lengthMin: number): PlainString | PagedString {
  if (lengthMin > STRING_BYTES_MAX) throw TOO_LONG;
  if (found?.isCollection === true) return extended(pagedStringIn(found, draft.pages), lengthMin);
  const value = found?.value ?? EMPTY;
  const isLong = Math.max(value.length, lengthMin) > RECORD_FACTOR * draft.recordBytes;
  if (isLong && draft.supports('paged-strings')) return extended(movedToPages(value, draft), lengthMin);
  if (lengthMin > VALUE_BYTES_MAX) throw TOO_LONG_YET;
  return new PlainString(value, lengthMin);
}

function extended(string: PagedString, lengthMin: number): PagedString {
  string.extend(lengthMin);
  return string;
}

/** That alone is no change: nothing is written unless the command makes one. */
function movedToPages(value: Buffer, { pages }: Draft): PagedString {
  const string = new PagedString(planted(pagedStringType, packedIn(pagedStringType, undefined), pages));
  string.write(0, value);
  string.isChanged = false;
  return string;
}
