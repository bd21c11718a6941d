/**
 * Reads the values that a move is to copy key by key. Redis keeps the compaction rules of time series only in dump
 * files, and not through DUMP and RESTORE. So a series with a rule stops the move, which would silently lose the rule.
 */
import { type Key, keyBytes } from '../../common/ids.ts';
import { quoted } from '../../common/text/quoted.ts';
import { seriesReaders } from '../../redis/datatypes/time-series/dumps/rdb-reader.ts';
import { exactLengthOf } from '../../redis/rdb/plain.ts';
import { MODULE_VALUE } from '../../redis/rdb/values/module.ts';
import { moveError } from '../move-error.ts';
import type { RemoteDatabase } from './database.ts';
import { linksOf } from './series-links.ts';
import { type RemoteKey, valuesOf } from './values.ts';

const SERIES_IDS = [...seriesReaders.keys()].map(exactLengthOf);

const isSeries = ({ value }: RemoteKey): boolean =>
  value !== undefined &&
  'payload' in value &&
  value.payload[0] === MODULE_VALUE &&
  SERIES_IDS.some((id) => id.equals(value.payload.subarray(1, 1 + id.length)));

async function checkSeries(database: RemoteDatabase, key: Key): Promise<void> {
  if ((await linksOf(database, key)).length === 0) return;
  throw moveError(
    `the time series ${quoted(keyBytes(key))} has a compaction rule, which a copy by DUMP would lose: remove the rule and create it again after the move, or use a dump file`,
  );
}

/** As `valuesOf`. @throws RefusedError at a time series that is the source or the destination of a rule. */
export async function* copiedValuesOf(
  database: RemoteDatabase,
  keys: readonly Key[],
  wallMs: () => number,
): AsyncGenerator<readonly RemoteKey[]> {
  for await (const group of valuesOf(database, keys, wallMs)) {
    await Promise.all(group.filter(isSeries).map(({ key }) => checkSeries(database, key)));
    yield group;
  }
}
