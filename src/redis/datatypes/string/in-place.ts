/**
 * Opens the string at a key, to read or change a part of it. A change does not touch the time to live.
 *
 *     single record ── partial update, result over 16 KiB ──► B+ tree pages ── overwritten (SET) ──► single record
 */
import type { Key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { Data } from '../../keyspace/data.ts';
import { isPagedString } from '../../keyspace/strings/pieces.ts';
import type { WriteSet, Entry } from '../../keyspace/write-set.ts';
import { packedIn } from '../../keyspace/collection-storage.ts';
import { planted } from '../../keyspace/pages/large.ts';
import { CommandError, WRONG_TYPE } from '../../keyspace/command-error.ts';
import { NEVER } from '../../keyspace/time.ts';
import { PagedString, pagedStringIn } from '../../keyspace/strings/paged-string.ts';
import { pagedStringType } from './paged-type.ts';
import { PlainString, type StringBytes, type WritableString } from '../../keyspace/strings/string-bytes.ts';

const TOO_LONG = new CommandError(
  new Failure('ERR string exceeds maximum allowed size (proto-max-bulk-len)'),
);

/**
 * A collection moves from a single record to pages when it exceeds `recordBytes`. A string moves only at this multiple
 * of that size, because GET is fastest on a single record.
 */
const RECORD_FACTOR = 4;

/** @throws CommandError if the key holds another type. */
function entryOfString(name: Key, data: Data): Entry | undefined {
  const found = data.entry(name);
  if (found?.isCollection === true && !isPagedString(found)) throw WRONG_TYPE;
  return found;
}

/** @throws CommandError if the key holds another type. */
export function stringAt(name: Key, data: Data): StringBytes | undefined {
  const found = entryOfString(name, data);
  return found && (found.isCollection ? pagedStringIn(found, data.pages) : new PlainString(found.value));
}

/**
 * Passes the string to `edit`, padded with zeros up to `lengthMin`, and stores it if it has changed.
 * @throws CommandError if the key holds another type, or if `lengthMin` exceeds the maximum string length.
 */
export function editString<Result>(
  name: Key,
  writeSet: WriteSet,
  lengthMin: number,
  edit: (string: WritableString) => Result,
): Result {
  const found = entryOfString(name, writeSet);
  const string = writableOf(found, writeSet, lengthMin);
  const result = edit(string);
  if (!string.isChanged) return result;
  const expiresAt = found?.expiresAt ?? NEVER;
  if (string instanceof PlainString) writeSet.edit(name, string.value, expiresAt);
  else writeSet.putLarge(name, string.large, expiresAt);
  return result;
}

/** A string of `length` bytes that is all zeros except for `parts`. `parts` is iterated only once. */
export interface Pieces {
  readonly length: number;
  readonly parts: Iterable<readonly [offset: number, bytes: Buffer]>;
}

/**
 * Replaces the key's value with a string on pages. Zeros take no space.
 * @throws CommandError if iterating over `parts` throws it.
 */
export function storePieces(
  name: Key,
  writeSet: WriteSet,
  { length, parts }: Pieces,
  expiresAt = NEVER,
): void {
  const string = movedToPages(EMPTY, writeSet);
  for (const [offset, bytes] of parts) string.write(offset, bytes);
  string.extend(length);
  // The key is replaced last, because the parts may be read from its old value.
  writeSet.putLarge(name, string.large, expiresAt);
}

function writableOf(
  found: Entry | undefined,
  writeSet: WriteSet,
  lengthMin: number,
): PlainString | PagedString {
  if (lengthMin > writeSet.stringBytesMax) throw TOO_LONG;
  if (found?.isCollection === true) return extended(pagedStringIn(found, writeSet.pages), lengthMin);
  const value = found?.value ?? EMPTY;
  const isLong = Math.max(value.length, lengthMin) > RECORD_FACTOR * writeSet.recordBytes;
  return isLong ? extended(movedToPages(value, writeSet), lengthMin) : new PlainString(value, lengthMin);
}

function extended(string: PagedString, lengthMin: number): PagedString {
  string.extend(lengthMin);
  return string;
}

/** Moves a string to pages, but leaves it marked as unchanged. So it is stored only if the command then modifies it. */
function movedToPages(value: Buffer, { pages }: WriteSet): PagedString {
  const string = new PagedString(planted(pagedStringType, packedIn(pagedStringType, undefined), pages));
  string.write(0, value);
  string.isChanged = false;
  return string;
}
