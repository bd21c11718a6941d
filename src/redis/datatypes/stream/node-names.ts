/**
 * Compares the field names of stream entries. Redis stores entries in listpack nodes. Each node holds the field names
 * of its first entry, and entries with the same names store only their values.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { lengthAt } from '../../keyspace/record.ts';
import { decodeFields } from './layout.ts';

/** For names longer than this, `Buffer.equals` is faster than a loop. */
const LOOP_BYTES_MAX = 64;

export const namesOf = (fields: Buffer): readonly Buffer[] =>
  decodeFields(fields).filter((_, index) => index % 2 === 0);

/** Tells whether the encoded fields in this part of `bytes` have exactly these names. */
export function hasNames(names: readonly Buffer[], bytes: Buffer, from = 0, to = bytes.length): boolean {
  const place = { at: from };
  for (const name of names) {
    noteWork();
    if (place.at >= to || lengthAt(bytes, place) !== name.length || !isAt(name, bytes, place.at))
      return false;
    place.at += name.length;
    const valueLength = lengthAt(bytes, place) ?? Infinity;
    place.at += valueLength;
  }
  return place.at === to;
}

function isAt(name: Buffer, bytes: Buffer, at: number): boolean {
  const { length } = name;
  if (length > LOOP_BYTES_MAX) return name.equals(bytes.subarray(at, at + length));
  for (let index = 0; index < length; index += 1) if (name[index] !== bytes[at + index]) return false;
  return true;
}
