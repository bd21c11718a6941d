/** How a list is stored: its values from left to right, in a single record if it is small, else in B+ tree pages. */
import { TEXTS } from '../../keyspace/record.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { batchesOf } from '../restore-commands.ts';
import { listRdb } from './rdb.ts';
import { RECORD_CODES } from '../../keyspace/record-codes.ts';

export const listType: TypeDescriptor<'list'> = {
  code: RECORD_CODES.list,
  layout: TEXTS,
  isUnique: false,
  outgrows: undefined,
  inOrder: undefined,
  name: 'list',
  keepsEmpty: false,
  encodings: ['quicklist', 'quicklist'],
  pages: {
    elements: { width: 1, isSorted: false, elementsOf: (record) => record.elements() },
    index: undefined,
    isListedByIndex: false,
    copies: 1,
    decode: (page, place, texts) => texts.push(page.textAt(place)),
  },
  rdb: listRdb,
  restore: {
    count: 'LLEN',
    commands(key, { texts }) {
      const elements = texts.map((text) => [text]);
      return batchesOf('RPUSH', key, elements);
    },
  },
};
