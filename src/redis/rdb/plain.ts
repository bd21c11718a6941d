/**
 * Writes texts and values in their plain forms, which every Redis loads:
 *
 *     text         length │ bytes
 *     hash         how many │ field, value …
 *     list, set    how many │ text …
 *     sorted set   how many │ member, f64 score …
 *
 * A length below 64 takes one byte, one below 16,384 two, and any other five. Scores have their lowest byte first.
 *
 * A collection comes as its record, and goes from there into the dump without an object for each item: there may be millions.
 */
import {
  type CollectionType,
  HEAD_BYTES,
  SCORE_BYTES,
  textAt,
  typeOfCollection,
} from '../types/collection.ts';
import { invariant } from '../../common/invariant.ts';
import { noteProgress } from '../../common/progress.ts';
import { putBytes, roomFor } from '../../common/util/short-copy.ts';

export interface Value {
  readonly value: Buffer;
  /** Whether it is the record of a collection, and no string. */
  readonly isCollection?: boolean;
}

const STRING = 0;
const TYPES: Readonly<Record<CollectionType, number>> = { list: 1, set: 2, hash: 4, zset: 5 };

const [SHORT, MIDDLE] = [0x40, 0x4000];
const [IN_TWO_BYTES, IN_FIVE_BYTES] = [0x40, 0x80];

/** What stands before the key. */
export function typeNumberOf({ value, isCollection = false }: Value): number {
  const type = isCollection ? typeOfCollection(value) : undefined;
  return type === undefined ? STRING : TYPES[type];
}

const LONG_BYTES = 5;
const lengthBytes = (length: number): number => (length < SHORT ? 1 : length < MIDDLE ? 2 : LONG_BYTES);

/** Returns the place behind it. */
function putLength(bytes: Buffer, at: number, length: number): number {
  if (length < SHORT) return bytes.writeUInt8(length, at);
  if (length < MIDDLE) return bytes.writeUInt16BE((IN_TWO_BYTES << 8) | length, at);
  return putLongLength(bytes, at, length);
}

const putLongLength = (bytes: Buffer, at: number, length: number): number =>
  bytes.writeUInt32BE(length, bytes.writeUInt8(IN_FIVE_BYTES, at));

export function lengthOf(length: number): Buffer {
  const bytes = Buffer.alloc(lengthBytes(length));
  putLength(bytes, 0, length);
  return bytes;
}

export const textBytes = ({ length }: Buffer): number => lengthBytes(length) + length;

/** Returns the place behind it. */
export const putText = (bytes: Buffer, at: number, text: Buffer): number =>
  putBytes(bytes, putLength(bytes, at, text.length), text);

export function textOf(text: Buffer): Buffer {
  const bytes = roomFor(textBytes(text));
  putText(bytes, 0, text);
  return bytes;
}

/** How much room a value needs at most. Only lengths can take more than in a record: one byte in 65, or less. */
export const valueBytesMax = ({ value: { length } }: Value): number => length + (length >> 6) + LONG_BYTES;

/** Returns the place behind it. */
export function putValue(bytes: Buffer, from: number, { value, isCollection = false }: Value): number {
  if (!isCollection) return putText(bytes, from, value);
  const type = typeOfCollection(value);
  const put = type === 'zset' ? putMembers : putTexts;
  const { at, count } = put(bytes, from + LONG_BYTES, value);
  // It is known only now, so it takes the longest form.
  putLongLength(bytes, from, type === 'hash' ? count / 2 : count);
  return at;
}

interface Put {
  /** The place behind them. */
  readonly at: number;
  readonly count: number;
}

function putTexts(bytes: Buffer, from: number, record: Buffer): Put {
  const place = { at: HEAD_BYTES };
  let [at, count] = [from, 0];
  while (place.at < record.length) {
    // Short texts are the same in a record, so they are copied together.
    const first = place.at;
    for (let length = record[first] ?? SHORT; length < SHORT; length = record[place.at] ?? SHORT) {
      noteProgress();
      place.at += 1 + length;
      count += 1;
    }
    at += record.copy(bytes, at, first, place.at);
    if (place.at === record.length) break;
    at = putText(bytes, at, wholeTextAt(record, place));
    count += 1;
  }
  return { at, count };
}

function putMembers(bytes: Buffer, from: number, record: Buffer): Put {
  const place = { at: HEAD_BYTES };
  let [at, count] = [from, 0];
  while (place.at < record.length) {
    const score = record.readDoubleBE(place.at);
    place.at += SCORE_BYTES;
    at = bytes.writeDoubleLE(score, putText(bytes, at, wholeTextAt(record, place)));
    count += 1;
  }
  return { at, count };
}

function wholeTextAt(record: Buffer, place: { at: number }): Buffer {
  noteProgress();
  const text = textAt(record, place);
  invariant(text !== undefined, 'a record is whole');
  return text;
}
