/**
 * The RDB encodings of hashes whose fields expire, listed below by RDB type number. Redis and Valkey cannot read each
 * other's encodings. A *record* is Piazza's own encoding of a hash, or of one part of a large hash.
 *
 *     22, 23           from release candidates of Redis 7.4: 24 and 25 without the earliest time, which counts as 1
 *     24   Redis 7.4   i64 earliest time │ count │ each: length (0, or time - earliest + 1), field, value
 *     25   Redis 7.4   i64 earliest time │ a listpack of field, value, time (0: none)
 *     22   Valkey 9    count │ each: field, value, i64 time (-1: none)
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { roomFor } from '../../../common/util/short-copy.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { hasTimes, HEAD_BYTES, PAIRS } from '../../keyspace/record.ts';
import { NEVER, TIME_BYTES } from '../../keyspace/time.ts';
import type { DumpInput, Reading } from '../../rdb/dump-input.ts';
import { VERSIONS } from '../../rdb/header.ts';
import { listpack } from '../../rdb/packed/listpack.ts';
import type { Unpack } from '../../rdb/packed/unpack.ts';
import {
  exactLengthOf,
  lengthOf,
  type PartsWriter,
  plainBytesMax,
  plainWriter,
  putText,
  type RdbWriter,
  wholeTextAt,
} from '../../rdb/plain.ts';
import { readLength } from '../../rdb/strings.ts';
import { fixed, many, packed, type Read, row, text } from '../../rdb/values/encoding.ts';
import type { ItemCollector } from '../../rdb/values/items.ts';
import type { RdbForm } from '../descriptor.ts';

const NONE_IN_VALKEY = -1n;

/** The latest expiry time that Redis accepts, in the year 10,889. */
const REDIS_TIME_MAX = 2 ** 48 - 1;

/** Clamps a field's expiry time from a dump. A negative time becomes NaN, which is refused when the record is built. */
const timeOf = (ms: number): number => (ms < 0 ? NaN : Math.min(Math.max(1, ms), Number.MAX_SAFE_INTEGER));

function* readTime(bytes: DumpInput): Reading<bigint> {
  return (yield* bytes.take(TIME_BYTES)).readBigInt64LE();
}

const pair = row(text, text);

function* largeOfRedis(bytes: DumpInput, items: ItemCollector): Reading<void> {
  yield* fieldsOfRedis(bytes, items, Number(yield* readTime(bytes)));
}

function* fieldsOfRedis(bytes: DumpInput, items: ItemCollector, earliest: number): Reading<void> {
  for (let left = yield* readLength(bytes); left > 0; left -= 1) {
    const later = yield* readLength(bytes);
    yield* pair(bytes, items);
    items.addScore(later === 0 ? NEVER : timeOf(earliest + later - 1));
  }
}

const ofValkey: Read = many(function* readField(bytes, items: ItemCollector) {
  yield* pair(bytes, items);
  const time = yield* readTime(bytes);
  items.addScore(time === NONE_IN_VALKEY ? NEVER : timeOf(Number(time)));
});

/** Unpacks a listpack of (field, value, expiry time) triples. */
const triples: Unpack = (bytes, add) => {
  let count = 0;
  const isWhole = listpack(bytes, (item) => {
    count += 1;
    add(item);
  });
  return isWhole && count % 3 === 0;
};

function addTriples(items: ItemCollector): (item: Buffer) => void {
  let count = 0;
  return (item) => {
    count += 1;
    if (count % 3 !== 0) return items.add(item);
    const time = Number(integerOf(item));
    items.addScore(time === 0 ? NEVER : timeOf(time));
  };
}

const smallOfRedis: Read = packed(triples, addTriples);

/** How Redis or Valkey writes fields with expiry times. `earliest` is the earliest expiry time in the hash. */
interface TimedForm {
  readonly number: number;
  readonly format: number;
  /** The bytes that precede the number of fields. */
  readonly start: (earliest: number) => Buffer;
  /** Writes a field with its time. Both `putField` and `putPair` return the offset after what they wrote. */
  readonly putField: (
    to: { bytes: Buffer; at: number },
    time: number,
    earliest: number,
    putPair: (at: number) => number,
  ) => number;
}

const OF_REDIS: TimedForm = {
  number: 24,
  format: VERSIONS.withFieldTimes,
  start(earliest) {
    const bytes = roomFor(TIME_BYTES);
    bytes.writeBigInt64LE(BigInt(earliest));
    return bytes;
  },
  putField({ bytes, at }, time, earliest, putPair) {
    const later = time === NEVER ? 0 : Math.min(time, REDIS_TIME_MAX) - earliest + 1;
    return putPair(at + exactLengthOf(BigInt(later)).copy(bytes, at));
  },
};

const OF_VALKEY: TimedForm = {
  number: 22,
  format: VERSIONS.valkey,
  start: () => EMPTY,
  putField: ({ bytes, at }, time, _, putPair) =>
    bytes.writeBigInt64LE(time === NEVER ? NONE_IN_VALKEY : BigInt(time), putPair(at)),
};

/** Measures and writes the fields of one hash, from records with or without expiry times. */
class TimedFields {
  hasTimes = false;
  readonly #form: TimedForm;
  #count = 0;
  #earliest = REDIS_TIME_MAX;

  constructor(form: TimedForm) {
    this.#form = form;
  }

  get head(): Buffer {
    return Buffer.concat([this.#form.start(this.#earliest), lengthOf(this.#count)]);
  }

  measure(record: Buffer): void {
    this.hasTimes ||= hasTimes(record);
    forEachField(record, (time, place) => {
      this.#count += 1;
      if (time !== NEVER) this.#earliest = Math.min(this.#earliest, time);
      wholeTextAt(record, place);
      wholeTextAt(record, place);
    });
  }

  /** Writes the fields of a record, and returns the offset after them. */
  put(bytes: Buffer, from: number, record: Buffer): number {
    const to = { bytes, at: from };
    forEachField(record, (time, place) => {
      const putPair = (at: number): number =>
        putText(bytes, putText(bytes, at, wholeTextAt(record, place)), wholeTextAt(record, place));
      to.at = this.#form.putField(to, time, this.#earliest, putPair);
    });
    return to.at;
  }
}

/** Calls `take` for each field of a record. The callback must advance `place` past the field and its value. */
function forEachField(record: Buffer, take: (time: number, place: { at: number }) => void): void {
  const timeBytes = hasTimes(record) ? TIME_BYTES : 0;
  for (const place = { at: HEAD_BYTES }; place.at < record.length;) {
    const time = timeBytes === 0 ? NEVER : record.readDoubleBE(place.at);
    place.at += timeBytes;
    take(time, place);
  }
}

/**
 * An upper bound for a record's size in a dump. If the record has expiry times, each field takes at least ten bytes in
 * it, and its time grows by at most one byte. If not, each field takes at least two bytes, and may gain a time.
 */
const bytesMax = (record: Buffer): number =>
  plainBytesMax(record) + (hasTimes(record) ? record.length >> 3 : 4 * record.length) + TIME_BYTES;

/**
 * Writes a hash in parts. A part has times only if one of its own fields expires, so the hash's encoding is known only
 * after all parts are measured.
 */
function partsWriterOf(form: TimedForm): PartsWriter {
  const timed = new TimedFields(form);
  const plain = plainHashWriter.inParts();
  return {
    measure(record) {
      timed.measure(record);
      if (!timed.hasTimes) plain.measure(record);
    },
    head: () =>
      timed.hasTimes ? { number: form.number, format: form.format, bytes: timed.head } : plain.head(),
    elementsOf(record) {
      if (!timed.hasTimes) return plain.elementsOf(record);
      const bytes = roomFor(bytesMax(record));
      return [bytes.subarray(0, timed.put(bytes, 0, record))];
    },
    tail: () => EMPTY,
  };
}

const writerOf = (form: TimedForm): RdbWriter => ({
  numberOf: () => form.number,
  formatOf: () => form.format,
  bytesMax,
  put(bytes, from, record) {
    const fields = new TimedFields(form);
    fields.measure(record);
    return fields.put(bytes, from + fields.head.copy(bytes, from), record);
  },
  inParts: () => partsWriterOf(form),
});

const plainHashWriter = plainWriter(4, PAIRS);

/** The writers for a record without expiry times. A later part of the same hash may still have expiry times. */
export const hashWriters: Pick<RdbForm, 'writer' | 'writerForValkey'> = {
  writer: { ...plainHashWriter, inParts: () => partsWriterOf(OF_REDIS) },
  writerForValkey: { ...plainHashWriter, inParts: () => partsWriterOf(OF_VALKEY) },
};

export const timedHashRdb: RdbForm = {
  readers: {
    redis: [
      [22, (bytes, items) => fieldsOfRedis(bytes, items, 1)],
      [23, smallOfRedis],
      [24, largeOfRedis],
      [25, row<[ItemCollector]>(fixed(TIME_BYTES), smallOfRedis)],
    ],
    valkey: [[22, ofValkey]],
  },
  writer: writerOf(OF_REDIS),
  writerForValkey: writerOf(OF_VALKEY),
};
