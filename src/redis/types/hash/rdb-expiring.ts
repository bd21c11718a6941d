/**
 * Hashes whose fields may expire, from Redis 7.4 and Valkey 9. Piazza has no times on fields, and without its time a field would
 * stay for ever. So such a hash is only read over, unless none of its fields has a time any more.
 */
import { listpack } from '../../rdb/packed/listpack.ts';
import type { Unpack } from '../../rdb/packed/unpack.ts';
import { skipString } from '../../rdb/strings.ts';
import {
  type Encodings,
  fixed,
  many,
  packed,
  type Read,
  row,
  type Skip,
  skipLength,
} from '../../rdb/values/encoding.ts';
import type { Items } from '../../rdb/values/items.ts';

const time = fixed(8);

const NO_TIME = Buffer.from('0');

const timesFirst = many(row(skipLength, skipString, skipString));

/** A listpack with a field, its value and its time, again and again. */
const triples: Unpack = (bytes, add) => {
  let count = 0;
  const isWhole = listpack(bytes, (item) => {
    count += 1;
    add(item);
  });
  return isWhole && count % 3 === 0;
};

function addUntimed(items: Items): (item: Buffer) => void {
  let count = 0;
  return (item) => {
    count += 1;
    if (count % 3 !== 0) items.add(item);
    else if (!item.equals(NO_TIME)) items.noteTime();
  };
}

const small: Read = packed(triples, addUntimed);

/** Redis keeps this form when the last time was taken away. Release candidates wrote it without the earliest time before it. */
export const smallHashesOfRedis: Encodings = [
  [23, small],
  [25, row<[Items]>(time, small)],
];

/** These two are written only if a field has a time. */
export const expiringHashesOfRedis: Encodings<Skip> = [
  [22, timesFirst],
  [24, row(time, timesFirst)],
];

export const expiringHashesOfValkey: Encodings<Skip> = [[22, many(row(skipString, skipString, time))]];
