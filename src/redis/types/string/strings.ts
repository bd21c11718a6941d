/**
 * The commands that read a part or the length of a string, or change a part of it.
 *
 * Positions count bytes. Changing a part does not change the time to live. A change that would make a value longer than
 * the limit is refused before anything is built.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { notAnInteger, tooLarge } from '../../commands/errors.ts';
import { type Integer, integerOf } from '../../commands/parse/integer.ts';
import { VALUE_BYTES_MAX } from '../../commands/limits.ts';
import { read, type Row, write } from '../../commands/row.ts';
import type { Write } from '../../keyspace/draft.ts';
import { argument, type Read } from '../../keyspace/data.ts';

const offsetOutOfRange = new Failure('ERR offset is out of range');

const strlen: Read = (args, data) => data.get(key(argument(args, 1)))?.value.length ?? 0;

const getrange: Read = (args, data) => {
  const start = integerOf(argument(args, 2));
  const end = integerOf(argument(args, 3));
  if (start === undefined || end === undefined) return notAnInteger;
  return partOf(data.get(key(argument(args, 1)))?.value ?? EMPTY, start, end);
};

/** Both ends are included. Negative ones count from the end of the value. */
function partOf(value: Buffer, start: Integer, end: Integer): Buffer {
  // If the ends are in the wrong order, the part is empty. This must be checked first: both ends may be so far before
  // the value that each would be moved to its first byte.
  if (start < 0 && end < 0 && start > end) return EMPTY;
  const first = positionOf(start, value.length);
  const last = positionOf(end, value.length);
  return first > last ? EMPTY : value.subarray(first, last + 1);
}

/** The position from the start of the value. One before the start becomes 0. */
function positionOf(index: Integer, length: number): number {
  const plain = Number(index);
  return plain < 0 ? Math.max(length + plain, 0) : plain;
}

const append: Write = (args, draft) => {
  const name = key(argument(args, 1));
  const tail = argument(args, 2);
  const existing = draft.get(name);
  const before = existing?.value ?? EMPTY;
  const bytes = before.length + tail.length;
  if (bytes > VALUE_BYTES_MAX) return tooLarge;
  if (existing !== undefined && tail.length === 0) return bytes;
  const value = existing === undefined ? tail : Buffer.concat([before, tail], bytes);
  draft.set(name, value, existing?.expiresAt);
  return bytes;
};

const setrange: Write = (args, draft) => {
  const offset = integerOf(argument(args, 2));
  if (offset === undefined) return notAnInteger;
  if (offset < 0) return offsetOutOfRange;
  const name = key(argument(args, 1));
  const patch = argument(args, 3);
  const existing = draft.get(name);
  const before = existing?.value ?? EMPTY;
  if (patch.length === 0) return before.length;
  if (Number(offset) + patch.length > VALUE_BYTES_MAX) return tooLarge;
  const value = patched(before, patch, Number(offset));
  draft.set(name, value, existing?.expiresAt);
  return value.length;
};

/** A gap between the old end and the patch is filled with zero bytes. */
function patched(before: Buffer, patch: Buffer, offset: number): Buffer {
  const value = Buffer.alloc(Math.max(before.length, offset + patch.length));
  before.copy(value);
  patch.copy(value, offset);
  return value;
}

export const strings: readonly Row[] = [
  read('strlen', strlen, 'How long a value is'),
  write('append', append, 'Add to the end of a value', { event: 'append' }),
  read('getrange', getrange, 'A part of a value'),
  read('substr', getrange, 'A part of a value, by its earlier name'),
  write('setrange', setrange, 'Replace a part of a value', {
    event: 'setrange',
  }),
];
