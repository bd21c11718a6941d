/**
 * How a hash is stored: as a single record while it is small, and in B+ tree pages once it is large.
 *
 *     record   field, value …                       in insertion order, as Redis shows them
 *     pages    checksum and field, value …
 *     index    the fields' insertion order          while Redis would keep the hash as a listpack
 *
 * Once a hash has had an expiry time, each field in its record begins with a time, and its pages have an index of
 * times.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { exceeds } from '../../keyspace/encoding-limits.ts';
import { ARRIVALS, byArrival } from '../../keyspace/pages/insertion-order.ts';
import { byName, nameAt } from '../../keyspace/pages/names.ts';
import { forEachTime, isOutgrown, PAIRS, TIMED_PAIRS, HASH_CODE } from '../../keyspace/record.ts';
import { timeRowsOf } from '../../keyspace/pages/time-index.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { batchesOf, inStoredOrder } from '../restore-commands.ts';
import { NEVER } from '../../keyspace/time.ts';
import { timedHashRdb } from './rdb-expiring.ts';
import { hashRdb } from './rdb.ts';

export const hashType: TypeDescriptor<'hash'> = {
  code: HASH_CODE,
  layout: PAIRS,
  isUnique: true,
  outgrows: (size, text, { hash }) => exceeds(hash, size, text),
  inOrder: undefined,
  name: 'hash',
  keepsEmpty: false,
  encodings: ['listpack', 'hashtable'],
  pages: {
    elements: {
      width: 2,
      isSorted: true,
      elementsOf: (record) => byName(record, (place) => record.valueAt(place)),
    },
    index: ARRIVALS,
    isListedByIndex: false,
    listedOf: ({ elements, index }) => index && byArrival(elements, index),
    copies: 1,
    decode: (page, place, texts) => texts.push(nameAt(page, place), page.valueAt(place)),
  },
  keepsArrivals: ({ bytes }) => !isOutgrown(bytes),
  rdb: hashRdb,
  restore: {
    count: 'HLEN',
    commands(key, { texts }) {
      const fields = texts.filter((_, index) => index % 2 === 0);
      const elements = inStoredOrder(fields, (field, index) => [field, texts[2 * index + 1] ?? EMPTY]);
      return batchesOf('HSET', key, elements);
    },
  },
};

export const timedHashType: TypeDescriptor<'hash'> = {
  ...hashType,
  layout: TIMED_PAIRS,
  outgrows: () => true,
  pages: {
    ...hashType.pages,
    index: { width: 2, isSorted: true, elementsOf: timeRowsOf },
    listedOf: undefined,
  },
  keepsArrivals: undefined,
  rdb: timedHashRdb,
  restore: {
    count: 'HLEN',
    *commands(key, { texts, scores }) {
      const names = texts.filter((_, index) => index % 2 === 0);
      const elements = inStoredOrder(names, (name, index) => [
        name,
        texts[2 * index + 1] ?? EMPTY,
        `${scores[index]}`,
      ]);
      for (const { args, added } of batchesOf('EVAL', key, elements))
        yield { args: ['EVAL', RESTORING, '1', ...args.slice(1)], added };
    },
  },
  shifted,
  hasTimes: true,
};

/**
 * Restores fields with their expiry times. This takes a script, because no command gives several fields different
 * times.
 */
const RESTORING = `
for at = 1, #ARGV, 3 do
  redis.call('HSET', KEYS[1], ARGV[at], ARGV[at + 1])
  if ARGV[at + 2] ~= '0' then redis.call('HPEXPIREAT', KEYS[1], ARGV[at + 2], 'FIELDS', 1, ARGV[at]) end
end`;

function shifted(record: Buffer, ms: number): Buffer {
  const copy = Buffer.from(record);
  forEachTime(copy, (at) => {
    const time = copy.readDoubleBE(at);
    if (time !== NEVER) copy.writeDoubleBE(Math.min(time + ms, Number.MAX_SAFE_INTEGER), at);
  });
  return copy;
}
