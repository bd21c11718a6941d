/**
 * How a set is stored: as a single record while it is small, and in B+ tree pages once it is large. On pages, members
 * are sorted by their checksum, so a second tree (the index) keeps the order in which Redis would list them.
 *
 *     record   member …                        in the order of Redis (`encoding.ts`)
 *     pages    checksum and member …
 *     index    the members' insertion order    while Redis would keep the set as a listpack
 */
import { ARRIVALS, byArrival } from '../../keyspace/pages/insertion-order.ts';
import { byName, nameAt } from '../../keyspace/pages/names.ts';
import { reordered } from '../../keyspace/pages/reordered.ts';
import { isOutgrown, TEXTS } from '../../keyspace/record.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { batchesOf, inStoredOrder } from '../restore-commands.ts';
import { isInteger, isListpackRecord } from './encoding.ts';
import { placesByValue } from './integer-order.ts';
import { setRdb } from './rdb.ts';
import { RECORD_CODES } from '../../keyspace/record-codes.ts';

export const setType: TypeDescriptor<'set'> = {
  code: RECORD_CODES.set,
  layout: TEXTS,
  isUnique: true,
  outgrows: (size, member, { intsetEntries }) => size > intsetEntries || !isInteger(member),
  inOrder: undefined,
  name: 'set',
  keepsEmpty: false,
  encodings: ['intset', 'hashtable'],
  pages: {
    elements: { width: 1, isSorted: true, elementsOf: byName },
    index: ARRIVALS,
    isListedByIndex: false,
    listedOf: ({ isOutgrown: isNoIntset, elements, index }) =>
      isNoIntset ? index && byArrival(elements, index) : reordered(elements, () => placesByValue(elements)),
    copies: 1,
    decode: (page, place, texts) => texts.push(nameAt(page, place)),
  },
  keepsArrivals: (record, limits) => isOutgrown(record.bytes) && isListpackRecord(record, limits),
  rdb: setRdb,
  restore: {
    count: 'SCARD',
    commands(key, { texts }) {
      const elements = inStoredOrder(texts, (member) => [member]);
      return batchesOf('SADD', key, elements);
    },
  },
};
