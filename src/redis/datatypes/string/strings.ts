/**
 * The commands that read a part or the length of a string, or change a part of it.
 *
 * Positions count bytes. Changing a part does not change the time to live. A change that would make a value longer than
 * the limit is refused before anything is built.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { type Key, key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { notAnInteger } from '../../resp/errors.ts';
import { type Integer, integerOf } from '../../resp/parse/integer.ts';
import { read, type Row, write } from '../row.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { editString, stringAt } from './in-place.ts';
import { NO_BYTES, type StringBytes } from '../../keyspace/strings/string-bytes.ts';

const offsetOutOfRange = new Failure('ERR offset is out of range');

const strlen: Read = (args, data) => stringAt(key(argument(args, 1)), data)?.length ?? 0;

const getrange: Read = (args, data) => {
  const start = integerOf(argument(args, 2));
  const end = integerOf(argument(args, 3));
  if (start === undefined || end === undefined) return notAnInteger;
  return partOf(stringAt(key(argument(args, 1)), data) ?? NO_BYTES, start, end);
};

/** The substring from `start` to `end`, inclusive. Negative indices count from the end of the value. */
function partOf(value: StringBytes, start: Integer, end: Integer): Buffer {
  // A reversed range is empty. Check this before clamping, which could turn two negative indices both into 0.
  if (start < 0 && end < 0 && start > end) return EMPTY;
  const first = positionOf(start, value.length);
  const last = positionOf(end, value.length);
  return first > last ? EMPTY : value.slice(first, last + 1);
}

/** Converts an index to a position from the start of the value. A position before the start becomes 0. */
function positionOf(index: Integer, length: number): number {
  const plain = Number(index);
  return plain < 0 ? Math.max(length + plain, 0) : plain;
}

const append: Write = (args, writeSet) => {
  const name = key(argument(args, 1));
  const tail = argument(args, 2);
  const length = stringAt(name, writeSet)?.length;
  if (tail.length > 0) return patch(name, writeSet, length ?? 0, tail);
  if (length === undefined) writeSet.set(name, EMPTY);
  return length ?? 0;
};

const setrange: Write = (args, writeSet) => {
  const offset = integerOf(argument(args, 2));
  if (offset === undefined) return notAnInteger;
  if (offset < 0) return offsetOutOfRange;
  const name = key(argument(args, 1));
  const bytes = argument(args, 3);
  return bytes.length === 0
    ? (stringAt(name, writeSet)?.length ?? 0)
    : patch(name, writeSet, Number(offset), bytes);
};

/** A gap between the old end and the new bytes is filled with zeros. Returns the new length. */
const patch = (name: Key, writeSet: WriteSet, offset: number, bytes: Buffer): number =>
  editString(name, writeSet, offset + bytes.length, (string) => {
    string.write(offset, bytes);
    return string.length;
  });

export const strings: readonly Row[] = [
  read('strlen', strlen, 'How long a value is'),
  write('append', append, 'Add to the end of a value', { event: 'append' }),
  read('getrange', getrange, 'A part of a value'),
  read('substr', getrange, 'A part of a value (the older name of GETRANGE)'),
  write('setrange', setrange, 'Replace a part of a value', {
    event: 'setrange',
  }),
];
