/** The descriptor of streams. Their rows are in `layout.ts`. */
import { PAIRS } from '../../keyspace/record.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { runsOf } from '../restore-commands.ts';
import { contentsOf, recordOf, rowsOf, shiftedValue } from './dumps/contents.ts';
import { streamJson } from './dumps/json.ts';
import { ROW } from './layout.ts';
import { streamReaders } from './dumps/rdb-reader.ts';
import { streamWriter } from './dumps/rdb-writer.ts';

export const streamType: TypeDescriptor<'stream'> = {
  code: 5,
  layout: PAIRS,
  // Whoever builds a record has checked more than that (`dumps/contents.ts`).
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
  pages: {
    elements: { width: 2, isSorted: true, elementsOf: (record) => record.elements() },
    index: undefined,
    isListedByIndex: false,
    copies: 1,
    decode: (page, place, texts) => texts.push(page.textAt(place), page.valueAt(place)),
  },
  rdb: { readers: streamReaders, writer: streamWriter },
  restore: {
    count: 'XLEN',
    *commands(key, part) {
      for (const run of runsOf(rowsOf(part).filter(([row]) => row[0] !== ROW.owned))) {
        const added = run.filter(([row]) => row[0] === ROW.entry).length;
        if (run.length > 0) yield { words: ['XRESTORE', key, ...run.flat()], added };
      }
    },
  },
  feature: 'streams',
  json: streamJson,
  shifted: (record, ms) =>
    recordOf(
      streamType,
      rowsOf(contentsOf(record)).map((row) => [row[0], shiftedValue(row, ms)]),
    ),
};
