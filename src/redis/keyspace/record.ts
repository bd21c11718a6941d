/**
 * The encoding of a small collection as a single record. Larger collections are kept on pages (`pages/large.ts`).
 *
 *     u8 type │ u8 form │ element …          element = [f64 score or time] │ one or two texts
 *
 * Each type says what its elements are (`datatypes/descriptor.ts`). A text is its length as a varint (seven bits a
 * byte, the lowest first), then its bytes. Numbers are big-endian.
 *
 * `form` holds flags. Bit 1: the collection has permanently outgrown Redis' listpack or intset encoding. Bit 2: it is a
 * hash whose fields have expiry times (0 means never). Bit 3: it is a set that has outgrown both the intset and the
 * listpack encoding (`datatypes/set/encoding.ts`). The other bits are reserved for later versions.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { putBytes, roomFor } from '../../common/util/short-copy.ts';
import type { EncodingLimits } from './encoding-limits.ts';
import { RECORD_CODES } from './record-codes.ts';

export interface Layout {
  readonly headBytes: number;
  /** The number of bytes before the texts of each element, such as its score. */
  readonly fixedBytes: number;
  /** How many texts an element has: one or two. */
  readonly width: number;
}

/** The record format of one collection type. */
export interface RecordForm {
  /** The first byte of the type's records. It is stored on disk, so it must never change. */
  readonly code: number;
  readonly layout: Layout;
  /** Whether no two elements have the same first text. */
  readonly isUnique: boolean;
  /**
   * Whether Redis would convert the collection from its compact encoding (listpack or intset), given `size` elements of
   * which one is `text`. Undefined if the type has only one encoding.
   */
  readonly outgrows: ((size: number, text: Buffer, limits: EncodingLimits) => boolean) | undefined;
  /** Sorts a record that was built in another order, as from a dump. Undefined if the type keeps insertion order. */
  readonly inOrder: ((record: Buffer) => Buffer) | undefined;
  /** Whether each element has an expiry time in the place of a score. */
  readonly hasTimes?: true;
}

/** The code of hashes, whose records are the only ones that may have times. */
export const HASH_CODE = RECORD_CODES.hash;

/** The decoded elements of a record. Commands do not need this form: they search and change the bytes (`packed.ts`). */
export interface RecordContents {
  readonly texts: readonly Buffer[];
  /** One score for each element; empty if the type has no scores. */
  readonly scores: readonly number[];
}

export const HEAD_BYTES = 2;
const OUTGROWN = 2;
const TIMED = 4;
const TABLE = 8;
export const SCORE_BYTES = 8;

const MORE = 0x80;
const SEVEN_BITS = 0x7f;

/** No text is longer than 2^28 bytes. */
const LENGTH_BYTES_MAX = 4;

export const TEXTS: Layout = { headBytes: HEAD_BYTES, fixedBytes: 0, width: 1 };
export const PAIRS: Layout = { headBytes: HEAD_BYTES, fixedBytes: 0, width: 2 };
export const TIMED_PAIRS: Layout = { headBytes: HEAD_BYTES, fixedBytes: SCORE_BYTES, width: 2 };
export const SCORED_TEXTS: Layout = { headBytes: HEAD_BYTES, fixedBytes: SCORE_BYTES, width: 1 };

export function encodeContents(
  type: Pick<RecordForm, 'code' | 'layout' | 'hasTimes'>,
  isOutgrown: boolean,
  { texts, scores }: RecordContents,
): Buffer {
  const bytes = roomFor(sizeOf(texts) + SCORE_BYTES * scores.length);
  const { width } = type.layout;
  let at = putHead(bytes, type, isOutgrown);
  for (const [index, text] of texts.entries()) {
    noteWork();
    const score = index % width === 0 ? scores[index / width] : undefined;
    if (score !== undefined) at = bytes.writeDoubleBE(score, at);
    at = putText(bytes, at, text);
  }
  return bytes;
}

/** Writes the head, and returns the offset after it, like all `put…` functions. */
export function putHead(
  bytes: Buffer,
  type: Pick<RecordForm, 'code' | 'hasTimes'>,
  isOutgrown: boolean,
): number {
  bytes[0] = type.code;
  bytes[1] = (isOutgrown ? OUTGROWN : 0) | (type.hasTimes === true ? TIMED : 0);
  return HEAD_BYTES;
}

/** Writes a text with its length. `bytes` must have room for both. */
export const putText = (bytes: Buffer, at: number, text: Buffer): number =>
  putBytes(bytes, putLength(bytes, at, text.length), text);

function sizeOf(texts: readonly Buffer[]): number {
  let bytes = HEAD_BYTES;
  for (const text of texts) {
    noteWork();
    bytes += textBytes(text);
  }
  return bytes;
}

/** The size of a text in a record, including its length prefix. */
export const textBytes = ({ length }: Buffer): number => lengthBytes(length) + length;

const lengthBytes = (length: number): number =>
  length < 1 << 7 ? 1 : length < 1 << 14 ? 2 : length < 1 << 21 ? 3 : LENGTH_BYTES_MAX;

function putLength(bytes: Buffer, from: number, length: number): number {
  let at = from;
  for (let left = length; ; left >>>= 7) {
    bytes[at] = left > SEVEN_BITS ? (left & SEVEN_BITS) | MORE : left;
    at += 1;
    if (left <= SEVEN_BITS) return at;
  }
}

/** Whether a record is marked as having outgrown its compact encoding. */
export const isOutgrown = (bytes: Buffer): boolean => ((bytes[1] ?? 0) & OUTGROWN) > 0;

export const hasTimes = (bytes: Buffer): boolean => ((bytes[1] ?? 0) & TIMED) > 0;

export const isTable = (bytes: Buffer): boolean => ((bytes[1] ?? 0) & TABLE) > 0;

export function markTable(bytes: Buffer): void {
  bytes[1] = (bytes[1] ?? 0) | TABLE;
}

/** Whether this version of Piazza knows all the bits that are set in a record's form. */
export const hasKnownForm = (bytes: Buffer): boolean => ((bytes[1] ?? 1) & ~(OUTGROWN | TIMED | TABLE)) === 0;

/** Decodes a record; the texts share memory with `bytes`. Returns undefined if the record is damaged. */
export function decodeContents({ fixedBytes, width }: Layout, bytes: Buffer): RecordContents | undefined {
  const texts: Buffer[] = [];
  const scores: number[] = [];
  const place = { at: HEAD_BYTES };
  while (place.at < bytes.length) {
    noteWork();
    if (fixedBytes > 0 && texts.length % width === 0) {
      if (place.at + SCORE_BYTES > bytes.length) return undefined;
      scores.push(bytes.readDoubleBE(place.at));
      place.at += SCORE_BYTES;
    }
    const text = textAt(bytes, place);
    if (text === undefined) return undefined;
    texts.push(text);
  }
  return texts.length % width === 0 ? { texts, scores } : undefined;
}

/** Calls `visit` with the byte offset of each field's expiry time. The record must be a hash with such times. */
export function forEachTime(record: Buffer, visit: (at: number) => void): void {
  const place = { at: HEAD_BYTES };
  while (place.at + SCORE_BYTES < record.length) {
    noteWork();
    visit(place.at);
    place.at += SCORE_BYTES;
    for (let texts = 0; texts < TIMED_PAIRS.width; texts += 1) {
      const length = lengthAt(record, place) ?? 0;
      place.at += length;
    }
  }
}

/** Reads a text, and advances `place` past it. Returns undefined if there is no valid text. */
export function textAt(bytes: Buffer, place: { at: number }): Buffer | undefined {
  const length = lengthAt(bytes, place);
  if (length === undefined) return undefined;
  const from = place.at;
  place.at += length;
  return place.at > bytes.length ? undefined : bytes.subarray(from, place.at);
}

/** Reads a length prefix, and advances `place` to the start of the text. */
export function lengthAt(bytes: Buffer, place: { at: number }): number | undefined {
  let length = 0;
  for (let shift = 0; shift < 7 * LENGTH_BYTES_MAX; shift += 7) {
    const byte = bytes[place.at] ?? MORE;
    place.at += 1;
    length |= (byte & SEVEN_BITS) << shift;
    if (byte < MORE) return length;
  }
  return undefined;
}
