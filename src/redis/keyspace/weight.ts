/**
 * The *weight* of a record is its size as counted by `maxmemory` and MEMORY USAGE. It approximates the memory that the
 * data would take in Valkey, so that the same limit holds the same amount of data.
 *
 * The weight is computed from the bytes of one record alone, and is not stored. A large collection consists of its
 * key's record, plus one record for each B+ tree page. A page does not say which data type it belongs to, so it is
 * weighed as a listpack of its strings ("texts"). The type's remaining overhead per element is added to the weight of
 * the key's record.
 *
 * The records of rounds weigh nothing: they come and go with commands, and Valkey has no such data. Every other record
 * has a weight above 0, even a record from a later version of Piazza.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { databaseOf, isHidden, isOfTransaction, type Key, PAGES } from '../../common/ids.ts';
import type { Entry } from './entry.ts';
import type { Element } from './packed.ts';
import { isArrivalRow } from './pages/insertion-order.ts';
import { isLarge, type Large, sizeOfLarge } from './pages/large.ts';
import { heightOf } from './pages/page.ts';
import { hasTimes, HEAD_BYTES, isOutgrown, lengthAt, SCORE_BYTES } from './record.ts';
import { RECORD_CODES } from './record-codes.ts';

/** The overhead of a key in Valkey: its object, its slot in the table of keys, and the allocator's rounding. */
export const KEY_BYTES = 44;
const LISTPACK_BYTES = 16;
const PAGE_BYTES = 8;

const { hash: HASH, set: SET, zset: ZSET, stream: STREAM } = RECORD_CODES;

/** The extra bytes per element in a hash table or skip list, compared with a listpack. */
const TABLE_BYTES: Readonly<Record<number, number>> = { [HASH]: 18, [SET]: 15, [ZSET]: 64 };

/**
 * Like `TABLE_BYTES`, for a paged collection. The values are lower because the pages' own weight already includes a
 * checksum per element, and includes a sorted set's members twice.
 */
const PAGED_TABLE_BYTES: Readonly<Record<number, number>> = { [HASH]: 14, [SET]: 11, [ZSET]: 28 };

/** A set of strings with more members than this is a hash table. */
const SET_LISTPACK_MAX = 128;

/** The typical size of a score in a listpack. Most scores are whole numbers, or times. */
const LISTPACK_SCORE_BYTES = 5;

/**
 * `row` and `keyBytes` identify a stream entry's key by its first byte and length (`datatypes/stream/layout.ts`).
 * `bytes` is the listpack overhead of an entry's id, flags and field count.
 */
const ENTRY = { row: 5, keyBytes: 17, bytes: 10 };

/** The minimum weight of a stream, since Valkey allocates its last listpack at full size. */
const STREAM_BYTES = 4_300;

export function weightOf(key: Key, { value, isCollection }: Pick<Entry, 'value' | 'isCollection'>): number {
  if (databaseOf(key) === PAGES)
    return PAGE_BYTES + (heightOf(value) > 0 ? 0 : textsWeight(value, 1, 0, 1).bytes);
  if (isOfTransaction(key)) return 0;
  return KEY_BYTES + key.length + (isCollection && !isHidden(key) ? collectionWeight(value) : value.length);
}

function collectionWeight(record: Buffer): number {
  const code = record[0] ?? 0;
  if (isLarge(record)) return headWeight(record, code);
  const fixedBytes = code === ZSET || hasTimes(record) ? SCORE_BYTES : 0;
  const { bytes, count, widest } = textsWeight(record, HEAD_BYTES, fixedBytes, code === HASH ? 2 : 1);
  if (code === STREAM) return Math.max(STREAM_BYTES, bytes);
  if (code === SET && !isOutgrown(record))
    return LISTPACK_BYTES + count * (widest <= 4 ? 2 : widest <= 6 ? 4 : 8);
  return LISTPACK_BYTES + bytes + count * overheadPerElement(record, code, count);
}

/** The weight of a large collection without its pages. */
function headWeight(record: Buffer, code: number): number {
  if (code === STREAM) return STREAM_BYTES / 2;
  const isTable = isOutgrown(record) && record.length >= HEAD_BYTES + 4;
  return LISTPACK_BYTES + (isTable ? sizeOfLarge(record) * (PAGED_TABLE_BYTES[code] ?? 0) : 0);
}

function overheadPerElement(record: Buffer, code: number, count: number): number {
  const isTable = hasTimes(record) || (code === SET ? count > SET_LISTPACK_MAX : isOutgrown(record));
  if (isTable) return TABLE_BYTES[code] ?? 0;
  return code === ZSET ? LISTPACK_SCORE_BYTES : 0;
}

/**
 * Weighs the elements from offset `from` on as a listpack. Returns its size, the number of elements, and the size of
 * the largest text.
 */
function textsWeight(bytes: Buffer, from: number, fixedBytes: number, width: number) {
  noteWork();
  const found = { bytes: 0, count: 0, widest: 0 };
  let entries = 0;
  for (const place = { at: from }; place.at < bytes.length; found.count += 1) {
    place.at += fixedBytes;
    for (let texts = 0; texts < width; texts += 1) {
      const start = nextText(bytes, place);
      const isEntry = place.at - start === ENTRY.keyBytes && bytes[start] === ENTRY.row;
      const weight = isEntry
        ? entryWeight(bytes, nextText(bytes, place), place.at, (entries += 1) === 1)
        : listpackBytes(bytes, start, place.at);
      found.bytes += weight;
      found.widest = Math.max(found.widest, weight);
    }
  }
  return found;
}

/** Advances `place` past a text, and returns the offset at which the text begins. */
function nextText(bytes: Buffer, place: { at: number }): number {
  const length = lengthAt(bytes, place) ?? 0;
  const start = Math.min(place.at, bytes.length);
  place.at = Math.min(start + length, bytes.length);
  return start;
}

/** The weight of a stream entry. Valkey stores field names only once for a hundred entries. */
function entryWeight(bytes: Buffer, from: number, to: number, hasNames: boolean): number {
  let weight = ENTRY.bytes;
  for (let place = { at: from }, isName = true; place.at < to; isName = !isName) {
    noteWork();
    const start = nextText(bytes, place);
    if (hasNames || !isName) weight += listpackBytes(bytes, start, place.at);
  }
  return weight;
}

const ZERO = 0x30;
const NINE = 0x39;

/** The usual size of a whole number in a listpack, indexed by its number of digits. */
const NUMBER_BYTES = [2, 2, 2, 3, 3, 4, 5, 5, 6, 6, 6, 10, 10, 10, 10, 10, 10, 10, 10, 10];
const DIGITS_MAX = NUMBER_BYTES.length - 1;

/**
 * The minimum number of digits at which a string on a page is taken for a member of an intset. With shorter numbers, an
 * intset never gets large enough to be paged. On a page, each member is preceded by a checksum (`pages/names.ts`).
 */
const LONG_DIGITS = 8;
const CHECKSUM_BYTES = 4;

function listpackBytes(bytes: Buffer, from: number, to: number): number {
  const length = to - from;
  if (isArrivalRow(bytes, from, length)) return 0;
  let digits = 0;
  while (digits < Math.min(length, DIGITS_MAX) && isDigit(bytes[to - 1 - digits])) digits += 1;
  if (digits === length) return NUMBER_BYTES[length] ?? 0;
  const named = length - CHECKSUM_BYTES;
  const isInIntset = named >= LONG_DIGITS && digits >= named && !isAscii(bytes.readInt32BE(from));
  return isInIntset ? (named <= 10 ? 4 : 8) : length + (length < 64 ? 2 : 4);
}

const isDigit = (byte = 0): boolean => byte >= ZERO && byte <= NINE;

const isAscii = (fourBytes: number): boolean => (fourBytes & 0x8080_8080) === 0;

/** Estimates the weight of a large collection's pages from its last `samples` elements. */
export function pagesWeightOf({ type, elements }: Large, samples: number): number {
  const { size } = elements;
  const last = elements.slice(Math.max(0, size - samples), size);
  const weightOfElement = (element: Element): number => {
    const [first, second] = element;
    if (type.code === STREAM && first?.[0] === ENTRY.row && second !== undefined)
      return entryWeight(second, 0, second.length, false);
    return element.reduce((sum, text) => sum + listpackBytes(text, 0, text.length), 0);
  };
  const bytes = last.reduce((sum, element) => sum + weightOfElement(element), 0);
  return Math.round((bytes / Math.max(1, last.length)) * size * type.pages.copies);
}
