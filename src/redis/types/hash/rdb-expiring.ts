/**
 * Hashes whose fields expire, in a dump. Neither Redis nor Valkey reads the other's.
 *
 *     22, 23           from release candidates of Redis 7.4: 24 and 25 without the earliest time, which counts as 1
 *     24   Redis 7.4   i64 earliest time │ count │ each: length (0, or time - earliest + 1), field, value
 *     25   Redis 7.4   i64 earliest time │ a listpack of field, value, time (0: none)
 *     22   Valkey 9    count │ each: field, value, i64 time (-1: none)
 */
import { integerOf } from '../../commands/parse/integer.ts';
import { forEachTime, HEAD_BYTES } from '../../keyspace/record.ts';
import { NEVER, TIME_BYTES } from '../../keyspace/time.ts';
import type { Arrivals, Reading } from '../../rdb/arrivals.ts';
import { VERSIONS } from '../../rdb/opening.ts';
import { listpack } from '../../rdb/packed/listpack.ts';
import type { Unpack } from '../../rdb/packed/unpack.ts';
import {
  exactLengthOf,
  lengthOf,
  plainBytesMax,
  putText,
  type RdbWriter,
  wholeTextAt,
} from '../../rdb/plain.ts';
import { readLength } from '../../rdb/strings.ts';
import { fixed, many, packed, type Read, row, text } from '../../rdb/values/encoding.ts';
import type { Items } from '../../rdb/values/items.ts';
import type { RdbForm } from '../descriptor.ts';

const NONE_IN_VALKEY = -1n;

/** Redis refuses a later time. It is in the year 10,889. */
const REDIS_TIME_MAX = 2 ** 48 - 1;

/** Of a field that has a time. What is no instant becomes no number, which the record refuses. */
const timeOf = (ms: number): number => (ms < 0 ? NaN : Math.min(Math.max(1, ms), Number.MAX_SAFE_INTEGER));

function* readTime(bytes: Arrivals): Reading<bigint> {
  return (yield* bytes.take(TIME_BYTES)).readBigInt64LE();
}

const pair = row(text, text);

function* largeOfRedis(bytes: Arrivals, items: Items): Reading<void> {
  yield* fieldsOfRedis(bytes, items, Number(yield* readTime(bytes)));
}

function* fieldsOfRedis(bytes: Arrivals, items: Items, earliest: number): Reading<void> {
  for (let left = yield* readLength(bytes); left > 0; left -= 1) {
    const later = yield* readLength(bytes);
    yield* pair(bytes, items);
    items.addScore(later === 0 ? NEVER : timeOf(earliest + later - 1));
  }
}

const ofValkey: Read = many(function* readField(bytes, items: Items) {
  yield* pair(bytes, items);
  const time = yield* readTime(bytes);
  items.addScore(time === NONE_IN_VALKEY ? NEVER : timeOf(Number(time)));
});

/** A listpack with a field, its value and its time, again and again. */
const triples: Unpack = (bytes, add) => {
  let count = 0;
  const isWhole = listpack(bytes, (item) => {
    count += 1;
    add(item);
  });
  return isWhole && count % 3 === 0;
};

function addTriples(items: Items): (item: Buffer) => void {
  let count = 0;
  return (item) => {
    count += 1;
    if (count % 3 !== 0) return items.add(item);
    const time = Number(integerOf(item));
    items.addScore(time === 0 ? NEVER : timeOf(time));
  };
}

const smallOfRedis: Read = packed(triples, addTriples);

/** Writes how many fields there are, and each of them. Returns the place behind them, as `putField` does. */
function putFields(
  bytes: Buffer,
  from: number,
  record: Buffer,
  putField: (at: number, time: number, putPair: (at: number) => number) => number,
): number {
  let count = 0;
  forEachTime(record, () => (count += 1));
  let at = from + lengthOf(count).copy(bytes, from);
  const place = { at: HEAD_BYTES };
  const putPair = (to: number): number =>
    putText(bytes, putText(bytes, to, wholeTextAt(record, place)), wholeTextAt(record, place));
  while (place.at < record.length) {
    const time = record.readDoubleBE(place.at);
    place.at += TIME_BYTES;
    at = putField(at, time, putPair);
  }
  return at;
}

/** A time takes a byte more than in a record at most, where a field takes ten at least. */
const bytesMax = (record: Buffer): number => plainBytesMax(record) + (record.length >> 3) + TIME_BYTES;

const forRedis: RdbWriter = {
  numberOf: () => 24,
  formatOf: () => VERSIONS.withFieldTimes,
  bytesMax,
  put(bytes, from, record) {
    let earliest = REDIS_TIME_MAX;
    forEachTime(record, (at) => (earliest = Math.min(earliest, record.readDoubleBE(at) || Infinity)));
    return putFields(bytes, bytes.writeBigInt64LE(BigInt(earliest), from), record, (at, time, putPair) => {
      const later = time === NEVER ? 0 : Math.min(time, REDIS_TIME_MAX) - earliest + 1;
      return putPair(at + exactLengthOf(BigInt(later)).copy(bytes, at));
    });
  },
};

const forValkey: RdbWriter = {
  numberOf: () => 22,
  formatOf: () => VERSIONS.valkey,
  bytesMax,
  put: (bytes, from, record) =>
    putFields(bytes, from, record, (at, time, putPair) =>
      bytes.writeBigInt64LE(time === NEVER ? NONE_IN_VALKEY : BigInt(time), putPair(at)),
    ),
};

export const timedHashRdb: RdbForm = {
  readers: {
    redis: [
      [22, (bytes, items) => fieldsOfRedis(bytes, items, 1)],
      [23, smallOfRedis],
      [24, largeOfRedis],
      [25, row<[Items]>(fixed(TIME_BYTES), smallOfRedis)],
    ],
    valkey: [[22, ofValkey]],
  },
  writer: forRedis,
  writerForValkey: forValkey,
};
