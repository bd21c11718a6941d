/**
 * Reads the values that a move is to copy key by key. Redis keeps the compaction rules of time series only in dump
 * files, and not through DUMP and RESTORE. So a series with a rule stops the move, which would silently lose the rule.
 * So does a vector set on its way from Piazza to a Redis, if the graph in its payload lacks members.
 */
import { type Key, keyBytes } from '../../common/ids.ts';
import { quoted } from '../../common/text/quoted.ts';
import { seriesReaders } from '../../redis/datatypes/time-series/dumps/rdb-reader.ts';
import { PLACED_MAX } from '../../redis/datatypes/vector-set/dumps/rdb-writer.ts';
import { exactLengthOf } from '../../redis/rdb/plain.ts';
import { MODULE_VALUE } from '../../redis/rdb/values/module.ts';
import { isStream } from '../parts.ts';
import { isVectorSet } from '../apply/vector-sets.ts';
import { moveError } from '../move-error.ts';
import type { RemoteDatabase } from './database.ts';
import { misreadBytesIn } from './misread-streams.ts';
import { isOfOtherType } from './pages.ts';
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

const hasVectorSet = ({ value }: RemoteKey): boolean =>
  value !== undefined && 'payload' in value && isVectorSet(value.payload);

/** A key that has changed since it was read is read and checked again, like any other. */
async function checkVectorSet(database: RemoteDatabase, key: Key): Promise<void> {
  const members = await database.demand('VCARD', key).catch((error: unknown) => {
    if (!isOfOtherType(error)) throw error;
    return 0;
  });
  if (Number(members) <= PLACED_MAX.atOnce) return;
  throw moveError(
    `the vector set ${quoted(keyBytes(key))} has more than ${PLACED_MAX.atOnce} members, and Redis would not find all of them after a copy by DUMP: leave it out with --skip, or let Redis load a backup`,
  );
}

/** @throws RefusedError if the value is a stream that some releases of Redis and Valkey would crash at. */
export function checkStream({ key, value }: RemoteKey): void {
  const bytes =
    value !== undefined && 'payload' in value && isStream(value.payload)
      ? misreadBytesIn(value.payload)
      : undefined;
  if (bytes === undefined) return;
  throw moveError(
    `the stream ${quoted(keyBytes(key))} has a field or value of ${bytes} bytes, at which the target's release crashes: update the target, or leave the stream out with --skip`,
  );
}

/** As `copiedValuesOf`, from Piazza to a Redis. @throws RefusedError also at a vector set that is too large. */
export async function* valuesForRedisOf(
  database: RemoteDatabase,
  keys: readonly Key[],
  wallMs: () => number,
): AsyncGenerator<readonly RemoteKey[]> {
  for await (const group of copiedValuesOf(database, keys, wallMs)) {
    await Promise.all(group.filter(hasVectorSet).map(({ key }) => checkVectorSet(database, key)));
    yield group;
  }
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
