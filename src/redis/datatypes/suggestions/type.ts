/** The type descriptor for dictionaries of suggestions. `layout.ts` describes the rows in which one is stored. */
import { doubleText } from '../../../common/libc/numbers.ts';
import { PAIRS } from '../../keyspace/record.ts';
import { RECORD_CODES } from '../../keyspace/record-codes.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { batchesOf } from '../restore-commands.ts';
import { inOrder } from '../row-order.ts';
import { ROW_PAGES, rowsOf } from '../sorted-rows.ts';
import { suggestionsJson } from './dumps/json.ts';
import { suggestionReaders, suggestionWriter } from './dumps/rdb.ts';
import { suggestionIn, TYPE_NAME } from './layout.ts';

export const suggestionsType: TypeDescriptor<typeof TYPE_NAME> = {
  code: RECORD_CODES.suggestions,
  layout: PAIRS,
  isUnique: true,
  outgrows: undefined,
  inOrder,
  name: TYPE_NAME,
  keepsEmpty: false,
  encodings: ['raw', 'raw'],
  pages: ROW_PAGES,
  rdb: { readers: { redis: [], valkey: [] }, moduleReaders: suggestionReaders, writer: suggestionWriter },
  restore: {
    count: 'FT.SUGLEN',
    commands: (key, part) =>
      batchesOf(
        'FT._SUGRESTORE',
        key,
        rowsOf(part)
          .map(suggestionIn)
          .map(({ text, score, payload }) => [text, doubleText(score), payload]),
      ),
  },
  json: suggestionsJson,
};
