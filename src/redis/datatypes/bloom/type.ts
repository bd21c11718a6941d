/** The type descriptor for Bloom filters. `layout.ts` describes the rows in which a filter is stored. */
import { PAIRS } from '../../keyspace/record.ts';
import { RECORD_CODES } from '../../keyspace/record-codes.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { ROW_PAGES } from '../sorted-rows.ts';
import { bloomJson } from './dumps/json.ts';
import { loadingCommandsOf } from './dumps/loading-commands.ts';
import { filterReaders, TYPE_NAME } from './dumps/rdb-reader.ts';
import { filterWriter } from './dumps/rdb-writer.ts';

export const bloomType: TypeDescriptor<typeof TYPE_NAME> = {
  code: RECORD_CODES.bloom,
  layout: PAIRS,
  isUnique: false,
  outgrows: undefined,
  inOrder: undefined,
  name: TYPE_NAME,
  keepsEmpty: false,
  encodings: ['raw', 'raw'],
  pages: ROW_PAGES,
  rdb: { readers: { redis: [], valkey: [] }, moduleReaders: filterReaders, writer: filterWriter },
  restore: { count: 'EXISTS', commands: loadingCommandsOf },
  json: bloomJson,
};
