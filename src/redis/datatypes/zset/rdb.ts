/** The RDB encodings of sorted sets, in which each member is followed by its score. */
import { HEAD_BYTES, SCORE_BYTES, SCORED_TEXTS } from '../../keyspace/record.ts';
import type { DumpInput, Reading } from '../../rdb/dump-input.ts';
import { listpack } from '../../rdb/packed/listpack.ts';
import { ziplist } from '../../rdb/packed/ziplist.ts';
import { readLength, SHORT } from '../../rdb/strings.ts';
import { type Encodings, many, packed, row, text } from '../../rdb/values/encoding.ts';
import type { ItemCollector } from '../../rdb/values/items.ts';
import { plainWriter, type Put, putText, wholeTextAt } from '../../rdb/plain.ts';
import type { RdbForm } from '../descriptor.ts';

/** The special values of a score's length byte, which stand for NaN and the infinities. */
const WORDS: ReadonlyMap<number, number> = new Map([
  [253, NaN],
  [254, Infinity],
  [255, -Infinity],
]);

/** Reads a score that is stored as text after a length byte. */
function* scoreText(bytes: DumpInput, items: ItemCollector): Reading<void> {
  const length = yield* bytes.byte();
  items.addScore(WORDS.get(length) ?? scoreOf(yield* bytes.take(length)));
}

/** Reads members that are each followed by an eight-byte score. */
function* members(bytes: DumpInput, items: ItemCollector): Reading<void> {
  let left = yield* readLength(bytes);
  while (left > 0) {
    const added = addShort(bytes, items, left);
    left -= Math.max(1, added);
    if (added > 0) continue;
    yield* text(bytes, items);
    items.addScore((yield* bytes.take(SCORE_BYTES)).readDoubleLE());
  }
}

/** Fast path: adds up to `most` members, as long as they are short and already buffered. Returns their number. */
function addShort(bytes: DumpInput, items: ItemCollector, most: number): number {
  const { rest } = bytes;
  let at = 0;
  let count = 0;
  while (count < most) {
    const length = rest[at] ?? SHORT;
    const end = at + 1 + length;
    if (length >= SHORT || end + SCORE_BYTES > rest.length) break;
    items.add(rest.subarray(at + 1, end));
    items.addScore(rest.readDoubleLE(end));
    at = end + SCORE_BYTES;
    count += 1;
  }
  bytes.takeNow(at);
  return count;
}

/** Returns a callback for packed items in which members alternate with their scores as text. */
function addPairs(items: ItemCollector): (item: Buffer) => void {
  let isScore = true;
  return (item) => {
    isScore = !isScore;
    if (isScore) items.addScore(scoreOf(item));
    else items.add(item);
  };
}

function scoreOf(digits: Buffer): number {
  const word = digits.toString('latin1');
  if (word === 'inf') return Infinity;
  return word === '-inf' ? -Infinity : Number(word);
}

/** Writes each member followed by its score, little-endian. */
function putMembers(bytes: Buffer, from: number, record: Buffer): Put {
  const place = { at: HEAD_BYTES };
  let at = from;
  let count = 0;
  while (place.at < record.length) {
    const score = record.readDoubleBE(place.at);
    place.at += SCORE_BYTES;
    at = bytes.writeDoubleLE(score, putText(bytes, at, wholeTextAt(record, place)));
    count += 1;
  }
  return { at, count };
}

const readers: Encodings = [
  [3, many(row(text, scoreText))],
  [5, members],
  [12, packed(ziplist, addPairs)],
  // Used since Redis 7.0.
  [17, packed(listpack, addPairs)],
];

export const sortedSetRdb: RdbForm = {
  readers: { redis: readers, valkey: readers },
  writer: plainWriter(5, SCORED_TEXTS, putMembers),
};
