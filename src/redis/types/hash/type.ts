/**
 * How a hash is stored.
 *
 *     record   field, value …                       in the order in which Redis shows them: a new one last
 *     pages    checksum and field, value …
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { byName, nameIn } from '../../keyspace/pages/names.ts';
import { LISTPACK_BYTES_MAX, PAIRS } from '../../keyspace/record.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { batchesOf, inStoredOrder } from '../restore-commands.ts';
import { hashRdb } from './rdb.ts';

/** Above this, or with a longer text, Redis would keep it as a hash table. */
const LISTPACK_FIELDS_MAX = 512;

export const outgrows = (size: number, text: Buffer): boolean =>
  size > LISTPACK_FIELDS_MAX || text.length > LISTPACK_BYTES_MAX;

export const hashType: TypeDescriptor<'hash'> = {
  code: 1,
  layout: PAIRS,
  isUnique: true,
  outgrows,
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
    index: undefined,
    isListedByIndex: false,
    copies: 1,
    decode: (page, place, texts) => texts.push(nameIn(page.textAt(place)), page.valueAt(place)),
  },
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
