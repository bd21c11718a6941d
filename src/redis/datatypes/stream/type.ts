/** The type descriptor for streams. `layout.ts` describes the rows in which a stream is stored. */
import { PAIRS } from '../../keyspace/record.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { runsOf } from '../restore-commands.ts';
import { contentsOf, recordOf, ROW_PAGES, rowsOf } from '../sorted-rows.ts';
import { shiftedValue } from './dumps/contents.ts';
import { streamJson } from './dumps/json.ts';
import { ROW } from './layout.ts';
import { isProducerRow, PRODUCER_ROW } from './producer-layout.ts';
import { streamReaders } from './dumps/rdb-reader.ts';
import { streamWriters } from './dumps/rdb-writer.ts';
import { RECORD_CODES } from '../../keyspace/record-codes.ts';

/** Whether a row can be derived from another row, so that a restore need not send it. */
const isDerived = (key: Buffer): boolean =>
  key[0] === ROW.owned || (isProducerRow(key) && key[1] === PRODUCER_ROW.order);

export const streamType: TypeDescriptor<'stream'> = {
  code: RECORD_CODES.stream,
  layout: PAIRS,
  // Skip the generic check for duplicates: `StreamBuilder` validates more strictly (`dumps/contents.ts`).
  isUnique: false,
  outgrows: undefined,
  inOrder: (record) =>
    recordOf(
      streamType,
      rowsOf(contentsOf(record)).sort(([one], [other]) => one.compare(other)),
    ),
  name: 'stream',
  keepsEmpty: true,
  encodings: ['stream', 'stream'],
  pages: ROW_PAGES,
  rdb: { readers: streamReaders, ...streamWriters },
  restore: {
    count: 'XLEN',
    *commands(key, part) {
      for (const run of runsOf(rowsOf(part).filter(([row]) => !isDerived(row)))) {
        const added = run.filter(([row]) => row[0] === ROW.entry).length;
        if (run.length > 0) yield { args: ['XRESTORE', key, ...run.flat()], added };
      }
    },
  },
  json: streamJson,
  shifted: (record, ms) =>
    recordOf(
      streamType,
      rowsOf(contentsOf(record)).map((row) => [row[0], shiftedValue(row, ms)]),
    ),
};
