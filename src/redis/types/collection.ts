/**
 * A value that is no string: a hash, a list, a set or a sorted set, as one record. Slaves keep larger ones on pages
 * (`redis/keyspace/pages`).
 *
 *     u8 type (1 hash, 2 list, 3 set, 4 sorted set) │ u8 form │ up to the end:
 *       hash         field, value …        in the order in which Redis shows them: a new one last
 *       list         value …
 *       set          member …
 *       sorted set   f64 score, member …   by score, and those with the same one by their bytes
 *
 * A text is its length, seven bits a byte and the lowest first, and its bytes. Numbers are big-endian. Bit 1 of the form: the
 * collection has outgrown what Redis calls a listpack or an intset, and never goes back. The other bits are 0: whoever finds
 * one of them set has a record of a later version.
 */
import { noteProgress } from '../../common/progress.ts';
import { putBytes, roomFor } from '../../common/util/short-copy.ts';

export type CollectionType = 'hash' | 'list' | 'set' | 'zset';

export interface Collection {
  readonly type: CollectionType;
  /** What the commands of `OBJECT ENCODING` tell: see above. */
  readonly isOutgrown: boolean;
  /** Of a hash, fields and values in turn. */
  readonly texts: readonly Buffer[];
  /** Of a sorted set: as many as there are texts. */
  readonly scores: readonly number[];
}

const TYPES: readonly (CollectionType | undefined)[] = [undefined, 'hash', 'list', 'set', 'zset'];

export const isCollectionType = (word: unknown): word is CollectionType =>
  word !== undefined && (TYPES as readonly unknown[]).includes(word);

export const HEAD_BYTES = 2;
const OUTGROWN = 2;
export const SCORE_BYTES = 8;

const MORE = 0x80;
const SEVEN_BITS = 0x7f;

/** No text is longer than 2^28 bytes. */
const LENGTH_BYTES_MAX = 4;

const NO_SCORES: readonly number[] = [];

export function encodeCollection({ type, isOutgrown, texts, scores }: Collection): Buffer {
  const bytes = roomFor(sizeOf(texts) + SCORE_BYTES * scores.length);
  let at = putHead(bytes, type, isOutgrown);
  for (const [index, text] of texts.entries()) {
    noteProgress();
    const score = scores[index];
    if (score !== undefined) at = bytes.writeDoubleBE(score, at);
    at = putText(bytes, at, text);
  }
  return bytes;
}

/** Returns the place behind it, as all that write do. */
export function putHead(bytes: Buffer, type: CollectionType, isOutgrown: boolean): number {
  bytes[0] = TYPES.indexOf(type);
  bytes[1] = isOutgrown ? OUTGROWN : 0;
  return HEAD_BYTES;
}

/** There must be room for it. */
export const putText = (bytes: Buffer, at: number, text: Buffer): number =>
  putBytes(bytes, putLength(bytes, at, text.length), text);

function sizeOf(texts: readonly Buffer[]): number {
  let bytes = HEAD_BYTES;
  for (const text of texts) {
    noteProgress();
    bytes += textBytes(text);
  }
  return bytes;
}

/** What a text takes in a record. */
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

/** The type alone; undefined if it is one of a later version. */
export const typeOfCollection = (bytes: Buffer): CollectionType | undefined => TYPES[bytes[0] ?? 0];

/** Whether it has the mark of its form: see above. */
export const isOutgrown = (bytes: Buffer): boolean => ((bytes[1] ?? 0) & OUTGROWN) > 0;

/** Whether it is in no form of a later version. */
export const isKnown = (bytes: Buffer): boolean =>
  typeOfCollection(bytes) !== undefined && (bytes[1] === 0 || bytes[1] === OUTGROWN);

/** Texts are parts of `bytes`. Undefined if these are damaged, or of a later version. */
export function decodeCollection(bytes: Buffer): Collection | undefined {
  const type = typeOfCollection(bytes);
  if (type === undefined || !isKnown(bytes)) return undefined;
  const texts: Buffer[] = [];
  const scores: number[] = [];
  const place = { at: HEAD_BYTES };
  while (place.at < bytes.length) {
    noteProgress();
    if (type === 'zset') {
      if (place.at + SCORE_BYTES > bytes.length) return undefined;
      scores.push(bytes.readDoubleBE(place.at));
      place.at += SCORE_BYTES;
    }
    const text = textAt(bytes, place);
    if (text === undefined) return undefined;
    texts.push(text);
  }
  if (type === 'hash' && texts.length % 2 === 1) return undefined;
  return { type, isOutgrown: isOutgrown(bytes), texts, scores: type === 'zset' ? scores : NO_SCORES };
}

/** Moves `place` behind the text. Undefined if there is none. */
export function textAt(bytes: Buffer, place: { at: number }): Buffer | undefined {
  const length = lengthAt(bytes, place);
  if (length === undefined) return undefined;
  const from = place.at;
  place.at += length;
  return place.at > bytes.length ? undefined : bytes.subarray(from, place.at);
}

/** Moves `place` behind the length, where the text begins. */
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

/** The value of a field, in the record of a hash. It makes no other part of it, so the record must be whole. */
export function valueOfField(bytes: Buffer, field: Buffer): Buffer | undefined {
  const place = { at: HEAD_BYTES };
  while (place.at < bytes.length) {
    const length = lengthAt(bytes, place) ?? 0;
    const from = place.at;
    place.at += length;
    const isIt = length === field.length && bytes.compare(field, 0, length, from, place.at) === 0;
    const valueLength = lengthAt(bytes, place) ?? 0;
    if (isIt) return bytes.subarray(place.at, place.at + valueLength);
    place.at += valueLength;
  }
  return undefined;
}
