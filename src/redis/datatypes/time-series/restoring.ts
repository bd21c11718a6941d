/**
 * `TS._RESTORE key row value …`: adds stored rows (`layout.ts`) to a series. `piazza-client` uses the command for
 * series that are too large for RESTORE. TS.MADD cannot serve, since it would apply the rules to the samples a second
 * time.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure, OK } from '../../../common/reply.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { wrongArity } from '../../resp/errors.ts';
import { rowsOf } from '../sorted-rows.ts';
import { isRow } from './dumps/outline.ts';
import { HEAD_KEY } from './layout.ts';
import { seriesAt } from './opening.ts';

const badRow = new Failure('ERR Bad data format');

export const restore: Write = (args, writeSet) => {
  if (args.length % 2 > 0) return wrongArity('ts._restore');
  const { series } = seriesAt(args, writeSet);
  const rows = rowsOf({ texts: args.slice(2), scores: [] });
  if (!rows.every(isRow) || (!series.exists && rows[0]?.[0].equals(HEAD_KEY) !== true)) return badRow;
  for (const [key, value] of rows) {
    noteWork();
    series.rows.put(key, value);
  }
  return OK;
};
