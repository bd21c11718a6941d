/** The type descriptor for vector sets. `layout.ts` describes the rows in which a set is stored. */
import { PAIRS } from '../../keyspace/record.ts';
import { RECORD_CODES } from '../../keyspace/record-codes.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { runsOf } from '../restore-commands.ts';
import { inOrder } from '../row-order.ts';
import { ROW_PAGES, rowsOf } from '../sorted-rows.ts';
import { vectorSetJson } from './dumps/json.ts';
import { vectorSetReaders } from './dumps/rdb-reader.ts';
import { vectorSetWriter } from './dumps/rdb-writer.ts';
import { COUNT_KEY, isMemberKey, TYPE_NAME } from './layout.ts';

export const vectorSetType: TypeDescriptor<typeof TYPE_NAME> = {
  code: RECORD_CODES.vectorSet,
  layout: PAIRS,
  isUnique: true,
  outgrows: undefined,
  inOrder,
  name: TYPE_NAME,
  keepsEmpty: false,
  encodings: ['raw', 'raw'],
  pages: ROW_PAGES,
  rdb: { readers: { redis: [], valkey: [] }, moduleReaders: vectorSetReaders, writer: vectorSetWriter },
  restore: {
    count: 'VCARD',
    *commands(key, part) {
      // The command counts the members with attributes itself.
      for (const run of runsOf(rowsOf(part).filter(([row]) => !row.equals(COUNT_KEY))))
        if (run.length > 0)
          yield {
            args: ['V._RESTORE', key, ...run.flat()],
            added: run.filter(([row]) => isMemberKey(row)).length,
          };
    },
  },
  json: vectorSetJson,
};
