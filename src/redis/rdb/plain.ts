/**
 * Writes strings and collections in the plain RDB encodings, which every Redis version loads:
 *
 *     text         length │ bytes
 *     collection   count │ element …
 *
 * A length takes one byte if it is below 64, two bytes if it is below 16,384, and five bytes otherwise.
 *
 * The input for a collection is its record (Piazza's serialized form). It is transcoded directly, without an object for
 * each item, because there may be millions of items.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { HEAD_BYTES, type Layout, textAt } from '../keyspace/record.ts';
import { invariant } from '../../common/invariant.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { putBytes, roomFor } from '../../common/util/short-copy.ts';

/** Writes the records of one collection type. `key` is the value's key, if it has one: a time series repeats it. */
export interface RdbWriter {
  /** The RDB type number, which precedes the key in a dump. */
  readonly numberOf: (record: Buffer) => number;
  /** The first format version that has this encoding. Absent if every version that we write has it. */
  readonly formatOf?: (record: Buffer) => number;
  /** An upper bound on the encoded size. */
  readonly bytesMax: (record: Buffer, key?: Buffer) => number;
  /** Writes the record at `at`, and returns the position after it. */
  readonly put: (bytes: Buffer, at: number, record: Buffer, key?: Buffer) => number;
  /** Makes a writer for a value that comes in several records. */
  readonly inParts: (key?: Buffer) => PartsWriter;
}

/**
 * Writes a value that spans several records. This takes two passes, because a dump gives the element count before the
 * elements. The records are not kept in memory between the passes.
 */
export interface PartsWriter {
  measure(record: Buffer): void;
  /** To be called once all records are measured. */
  head(): ValueHead;
  elementsOf(record: Buffer): Iterable<Buffer>;
  /** The bytes that follow the elements. */
  tail(): Buffer;
}

export interface ValueHead {
  /** The encoding's number and first format version, as from `numberOf` and `formatOf`. */
  readonly number: number;
  readonly format?: number;
  /** The bytes between the key and the elements. */
  readonly bytes: Buffer;
}

const SHORT = 0x40;
const MIDDLE = 0x4000;
const IN_TWO_BYTES = 0x40;
const IN_FIVE_BYTES = 0x80;
const IN_NINE_BYTES = 0x81;

export const LONG_BYTES = 5;
const lengthBytes = (length: number): number => (length < SHORT ? 1 : length < MIDDLE ? 2 : LONG_BYTES);

/** Returns the position after the length. */
export function putLength(bytes: Buffer, at: number, length: number): number {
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

/** Encodes a length of up to 64 bits. A negative number wraps around. */
export function exactLengthOf(length: bigint): Buffer {
  if (length === BigInt.asUintN(32, length)) return lengthOf(Number(length));
  const bytes = Buffer.alloc(1 + 8, IN_NINE_BYTES);
  bytes.writeBigUInt64BE(BigInt.asUintN(64, length), 1);
  return bytes;
}

export const textBytes = ({ length }: Buffer): number => lengthBytes(length) + length;

/** Writes a text with its length, and returns the position after it. */
export const putText = (bytes: Buffer, at: number, text: Buffer): number =>
  putBytes(bytes, putLength(bytes, at, text.length), text);

export function textOf(text: Buffer): Buffer {
  const bytes = roomFor(textBytes(text));
  putText(bytes, 0, text);
  return bytes;
}

/**
 * An upper bound on the size of a string or record in a dump. Only length prefixes can grow, which adds at most one
 * byte per 65 bytes.
 */
export const plainBytesMax = ({ length }: Buffer): number => length + (length >> 6) + LONG_BYTES;

/** A writer for RDB type `number`: a count followed by the elements. `put` writes them, and counts their strings. */
export const plainWriter = (number: number, { width }: Layout, put = putTexts): RdbWriter => ({
  numberOf: () => number,
  bytesMax: plainBytesMax,
  put(bytes, from, record) {
    const { at, count } = put(bytes, from + LONG_BYTES, record);
    // The count is known only now, so it fills the five bytes that were reserved for it.
    putLongLength(bytes, from, count / width);
    return at;
  },
  inParts() {
    let texts = 0;
    const written = (record: Buffer): Put & { readonly bytes: Buffer } => {
      const bytes = roomFor(plainBytesMax(record));
      return { bytes, ...put(bytes, 0, record) };
    };
    return {
      measure: (record) => void (texts += written(record).count),
      head: () => ({ number, bytes: exactLengthOf(BigInt(texts / width)) }),
      elementsOf(record) {
        const { bytes, at } = written(record);
        return [bytes.subarray(0, at)];
      },
      tail: () => EMPTY,
    };
  },
});

export interface Put {
  /** The position after the written texts. */
  readonly at: number;
  readonly count: number;
}

function putTexts(bytes: Buffer, from: number, record: Buffer): Put {
  const place = { at: HEAD_BYTES };
  let at = from;
  let count = 0;
  while (place.at < record.length) {
    // Short texts have the same encoding in a record and in a dump, so runs of them are copied at once.
    const first = place.at;
    for (let length = record[first] ?? SHORT; length < SHORT; length = record[place.at] ?? SHORT) {
      noteWork();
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

export function wholeTextAt(record: Buffer, place: { at: number }): Buffer {
  noteWork();
  const text = textAt(record, place);
  invariant(text !== undefined, 'a record is whole');
  return text;
}
