/** The type descriptor for time series. `layout.ts` describes the rows in which a series is stored. */
import { PAIRS } from '../../keyspace/record.ts';
import { RECORD_CODES } from '../../keyspace/record-codes.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { runsOf } from '../restore-commands.ts';
import { ROW_PAGES, rowsOf } from '../sorted-rows.ts';
import { TYPE_NAME } from './dumps/encodings.ts';
import { seriesJson } from './dumps/json.ts';
import { seriesReaders } from './dumps/rdb-reader.ts';
import { seriesWriter } from './dumps/rdb-writer.ts';
import { ROW } from './layout.ts';

export const seriesType: TypeDescriptor<typeof TYPE_NAME> = {
  code: RECORD_CODES.timeSeries,
  layout: PAIRS,
  isUnique: false,
  outgrows: undefined,
  inOrder: undefined,
  name: TYPE_NAME,
  keepsEmpty: false,
  encodings: ['raw', 'raw'],
  pages: ROW_PAGES,
  rdb: { readers: { redis: [], valkey: [] }, moduleReaders: seriesReaders, writer: seriesWriter },
  restore: {
    // Only the head counts as an element.
    count: 'EXISTS',
    *commands(key, part) {
      for (const run of runsOf(rowsOf(part)))
        if (run.length > 0)
          yield { args: ['TS._RESTORE', key, ...run.flat()], added: Number(run[0]?.[0][0] === ROW.head) };
    },
  },
  json: seriesJson,
};
