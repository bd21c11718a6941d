/**
 * The commands on single bits of a string. Bit 0 is the highest bit of the first byte, as in Redis.
 *
 * All bits after the end of a value are zero, and so are all bits of a key that does not exist.
 */
import { key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { setBitsInBytes } from '../../../common/util/bit-count.ts';
import { notAnInteger, syntaxError } from '../../resp/errors.ts';
import { type Integer, integerOf } from '../../resp/parse/integer.ts';
import { read, type Row, write } from '../row.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { ZEROS } from '../../keyspace/strings/pieces.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { editString, stringAt } from './in-place.ts';
import { NO_BYTES, type StringBytes } from '../../keyspace/strings/string-bytes.ts';

export const badOffset = new Failure('ERR bit offset is not an integer or out of range');
const badBit = new Failure('ERR bit is not an integer or out of range');
const notABit = new Failure('ERR The bit argument must be 1 or 0.');

export const BITS = 8;

/**
 * Parses an offset in units of `unit` bits into a bit position. Returns undefined if it is invalid, or beyond the
 * longest string.
 */
export function offsetOf(
  arg: Buffer,
  { stringBytesMax }: Pick<Data, 'stringBytesMax'>,
  unit = 1,
): number | undefined {
  const offset = unit * Number(integerOf(arg) ?? -1);
  return offset >= 0 && offset < stringBytesMax * BITS ? offset : undefined;
}

const bitAt = (bytes: Buffer, offset: number): number =>
  ((bytes[Math.floor(offset / BITS)] ?? 0) >> (BITS - 1 - (offset % BITS))) & 1;

const byteAt = (string: StringBytes, place: number): number => string.slice(place, place + 1)[0] ?? 0;

/** Converts a bit offset to a byte index and a bit mask. */
const locationOf = (offset: number): readonly [place: number, mask: number] => [
  Math.floor(offset / BITS),
  0x80 >> (offset % BITS),
];

const getbit: Read = (args, data) => {
  const offset = offsetOf(argument(args, 2), data);
  if (offset === undefined) return badOffset;
  const [place, mask] = locationOf(offset);
  return Math.sign(byteAt(stringAt(key(argument(args, 1)), data) ?? NO_BYTES, place) & mask);
};

const setbit: Write = (args, writeSet) => {
  const offset = offsetOf(argument(args, 2), writeSet);
  if (offset === undefined) return badOffset;
  const bit = integerOf(argument(args, 3));
  if (bit !== 0 && bit !== 1) return badBit;
  const [place, mask] = locationOf(offset);
  return editString(key(argument(args, 1)), writeSet, place + 1, (string) => {
    const byte = byteAt(string, place);
    const was = Math.sign(byte & mask);
    if (was !== bit) string.write(place, Buffer.of(byte ^ mask));
    return was;
  });
};

/** A range of bits, both ends included. It is empty if `first` is greater than `last`. */
interface Span {
  readonly first: number;
  readonly last: number;
}

/** Converts a client's range, in bytes or bits, to a span of bits. Negative ends count from the end of the value. */
function spanOf(length: number, { start, end, isInBits }: Range): Span {
  const unit = isInBits ? 1 : BITS;
  const total = (length * BITS) / unit;
  const fromStart = (place: Integer): number =>
    Math.max(0, place < 0 ? total + Number(place) : Number(place));
  return { first: fromStart(start) * unit, last: (Math.min(fromStart(end), total - 1) + 1) * unit - 1 };
}

/** `BYTE` (the default) or `BIT`; undefined for anything else. */
function unitOf(arg: Buffer | undefined): 'byte' | 'bit' | undefined {
  if (arg === undefined || isKeyword(arg, 'byte')) return 'byte';
  return isKeyword(arg, 'bit') ? 'bit' : undefined;
}

/** A range as the client gave it. */
interface Range {
  readonly start: Integer;
  readonly end: Integer;
  readonly isInBits: boolean;
}

/** `[start [end [BYTE | BIT]]]` */
function rangeOf([from, to, arg, more]: readonly Buffer[]): Range | Failure {
  if (more !== undefined) return syntaxError;
  const start = from === undefined ? 0 : integerOf(from);
  if (start === undefined) return notAnInteger;
  const unit = unitOf(arg);
  if (unit === undefined) return syntaxError;
  const end = to === undefined ? -1 : integerOf(to);
  return end === undefined ? notAnInteger : { start, end, isInBits: unit === 'bit' };
}

const bitcount: Read = (args, data) => {
  const range = rangeOf(args.slice(2));
  if (range instanceof Failure) return range;
  const string = stringAt(key(argument(args, 1)), data) ?? NO_BYTES;
  if (range.start < 0 && range.end < 0 && range.start > range.end) return 0;
  let count = 0;
  visitPieces(string, spanOf(string.length, range), (piece, span) => {
    count += countIn(piece, span);
    return true;
  });
  return count;
};

/**
 * Calls `goesOn` for each stored piece of the string that overlaps the span, until it returns false. Its arguments are
 * the piece, the span relative to the piece, and the piece's bit offset in the string.
 */
function visitPieces(
  string: StringBytes,
  { first, last }: Span,
  goesOn: (piece: Buffer, span: Span, start: number) => boolean,
): void {
  if (first > last) return;
  string.visit(Math.floor(first / BITS), Math.floor(last / BITS) + 1, (piece, offset) => {
    const start = offset * BITS;
    const span = { first: Math.max(0, first - start), last: Math.min(piece.length * BITS - 1, last - start) };
    return goesOn(piece, span, start);
  });
}

function countIn(value: Buffer, { first, last }: Span): number {
  if (first > last) return 0;
  const from = Math.floor(first / BITS);
  const to = Math.floor(last / BITS);
  let count = setBitsInBytes(value.subarray(from, to + 1));
  // Subtract the bits of the first and the last byte that are outside the span.
  for (let offset = from * BITS; offset < first; offset += 1) count -= bitAt(value, offset);
  for (let offset = last + 1; offset < (to + 1) * BITS; offset += 1) count -= bitAt(value, offset);
  return count;
}

const bitpos: Read = (args, data) => {
  const bit = integerOf(argument(args, 2));
  if (bit === undefined) return notAnInteger;
  if (bit !== 0 && bit !== 1) return notABit;
  const range = rangeOf(args.slice(3));
  if (range instanceof Failure) return range;
  const string = stringAt(key(argument(args, 1)), data);
  if (string === undefined) return bit === 1 ? -1 : 0;
  const span = spanOf(string.length, range);
  const found = (bit === 1 ? firstOneIn : firstZeroIn)(string, span);
  // If no end was given, the search goes on into the zeros after the value.
  const isOpen = args.length < 5 && span.first <= span.last;
  return found === -1 && bit === 0 && isOpen ? string.length * BITS : found;
};

function firstOneIn(string: StringBytes, whole: Span): number {
  let found = -1;
  visitPieces(string, whole, (piece, span, start) => {
    const offset = firstOf(1, piece, span);
    if (offset >= 0) found = start + offset;
    return offset < 0;
  });
  return found;
}

/** Finds the first zero bit, which may also lie in a gap between stored pieces. */
function firstZeroIn(string: StringBytes, whole: Span): number {
  let behindOnes = whole.first;
  visitPieces(string, whole, (piece, span, start) => {
    if (start > behindOnes) return false;
    const offset = firstOf(0, piece, span);
    behindOnes = Math.max(behindOnes, start + (offset < 0 ? piece.length * BITS : offset));
    return offset < 0;
  });
  return behindOnes > whole.last ? -1 : behindOnes;
}

function firstOf(bit: 0 | 1, value: Buffer, { first, last }: Span): number {
  const dull = bit === 1 ? ZEROS : ONES;
  for (let offset = first; offset <= last; offset += 1) {
    if (offset % BITS === 0) offset = BITS * endOfRun(value, offset / BITS, Math.floor(last / BITS), dull);
    if (bitAt(value, offset) === bit) return offset;
  }
  return -1;
}

const ONES = Buffer.alloc(ZEROS.length, 0xff);

/** Skips the bytes that equal those of `dull`, whole blocks first, and stops at `last`. */
function endOfRun(value: Buffer, from: number, last: number, dull: Buffer): number {
  let at = from;
  while (at < last && value[at] === dull[0]) {
    const length = Math.min(dull.length, last - at);
    if (dull.compare(value, at, at + length, 0, length) === 0) at += length;
    else while (value[at] === dull[0]) at += 1;
  }
  return at;
}

export const bits: readonly Row[] = [
  read('getbit', getbit, 'One bit of a value'),
  write('setbit', setbit, 'Change one bit of a value', {
    event: 'setbit',
  }),
  read('bitcount', bitcount, 'How many bits of a value are set'),
  read('bitpos', bitpos, 'Where the first set or clear bit of a value is'),
];
