/** How a JSON document is stored: as a list of its version and the pieces of its text (`document/record.ts`). */
import { TEXTS } from '../../keyspace/record.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { plainWriter } from '../../rdb/plain.ts';

export const jsonType: TypeDescriptor<'ReJSON-RL'> = {
  code: 7,
  layout: TEXTS,
  isUnique: false,
  outgrows: undefined,
  inOrder: undefined,
  name: 'ReJSON-RL',
  keepsEmpty: false,
  encodings: ['raw', 'raw'],
  pages: {
    elements: { width: 1, isSorted: false, elementsOf: (record) => record.elements() },
    index: undefined,
    isListedByIndex: false,
    copies: 1,
    decode: (page, place, texts) => texts.push(page.textAt(place)),
  },
  rdb: { readers: { redis: [], valkey: [] }, writer: plainWriter(7, TEXTS) },
  restore: { count: 'EXISTS', commands: () => [] },
  featureOf: () => 'json',
  // A version and one piece: pages would gain nothing.
  staysRecord: (record) => record.size <= 2,
};
