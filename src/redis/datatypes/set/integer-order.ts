/**
 * Sorts the members of an intset numerically. They are stored as canonical decimal strings, so they can be compared
 * without parsing.
 *
 * A small set (a single record) is kept sorted as members are added. Sets in B+ tree pages, and records from earlier
 * versions or from dumps, are sorted when they are read.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { countWhile, type PackedElements } from '../../keyspace/packed.ts';
import { asOnePage, PagedItems, type Visited } from '../../keyspace/pages/items.ts';
import { nameAt } from '../../keyspace/pages/names.ts';
import { placesBy, reordered } from '../../keyspace/pages/reordered.ts';

const MINUS = 0x2d;

/** The text of an integer: `length` characters of `bytes`, starting at `from`. */
interface Digits {
  readonly bytes: Buffer;
  readonly from: number;
  readonly length: number;
}

function compareDigits(one: Digits, other: Digits): number {
  const isNegative = one.bytes[one.from] === MINUS;
  if (isNegative !== (other.bytes[other.from] === MINUS)) return isNegative ? -1 : 1;
  let difference = one.length - other.length;
  for (let at = 0; difference === 0 && at < one.length; at += 1)
    difference = (one.bytes[one.from + at] ?? 0) - (other.bytes[other.from + at] ?? 0);
  return isNegative ? -difference : difference;
}

const digitsOf = (bytes: Buffer): Digits => ({ bytes, from: 0, length: bytes.length });

function digitsAt(record: PackedElements, place: number): Digits {
  const from = record.textStartAt(place);
  return { bytes: record.bytes, from, length: record.startOf(place + 1) - from };
}

export function compareIntegers(one: Buffer, other: Buffer): number {
  noteWork();
  return compareDigits(digitsOf(one), digitsOf(other));
}

/** The index at which to insert a new member into a sorted record. */
export const placeFor = (record: PackedElements, member: Buffer): number =>
  countWhile(record.size, (place) => compareDigits(digitsAt(record, place), digitsOf(member)) < 0);

export function recordByValue(record: PackedElements): Visited {
  noteWork();
  const stored = asOnePage(record);
  for (let place = 1; place < record.size; place += 1)
    if (compareDigits(digitsAt(record, place - 1), digitsAt(record, place)) > 0)
      return reordered(stored, () => placesBy(new PagedItems(stored, digitsAt).slice(), compareDigits));
  return stored;
}

/** The positions of the members on these pages, in ascending order of value. */
export const placesByValue = (pages: Visited): readonly number[] =>
  placesBy(new PagedItems(pages, (page, place) => digitsOf(nameAt(page, place))).slice(), compareDigits);
