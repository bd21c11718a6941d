/**
 * How a set is stored.
 *
 *     record   member …                     in the order in which they came
 *     pages    checksum and member …
 */
import { integerOf } from '../../commands/parse/integer.ts';
import { byName, nameIn } from '../../keyspace/pages/names.ts';
import { TEXTS } from '../../keyspace/record.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { batchesOf, inStoredOrder } from '../restore-commands.ts';
import { setRdb } from './rdb.ts';

/** With more members, or with one that is no integer, Redis would keep it as a hash table. */
const INTSET_MEMBERS_MAX = 512;

export const outgrows = (size: number, member: Buffer): boolean =>
  size > INTSET_MEMBERS_MAX || integerOf(member) === undefined;

export const setType: TypeDescriptor<'set'> = {
  code: 3,
  layout: TEXTS,
  isUnique: true,
  outgrows,
  inOrder: undefined,
  name: 'set',
  keepsEmpty: false,
  encodings: ['intset', 'hashtable'],
  pages: {
    elements: { width: 1, isSorted: true, elementsOf: byName },
    index: undefined,
    isListedByIndex: false,
    copies: 1,
    decode: (page, place, texts) => texts.push(nameIn(page.textAt(place))),
  },
  rdb: setRdb,
  restore: {
    count: 'SCARD',
    commands(key, { texts }) {
      const elements = inStoredOrder(texts, (member) => [member]);
      return batchesOf('SADD', key, elements);
    },
  },
};
