/** Reads the compaction rules that lead to and from a time series. Redis shows them only in TS.INFO, and not in DUMP. */
import { type Key, key as keyOf } from '../../common/ids.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { listIn, textIn } from '../indexes/info-reader.ts';
import type { RemoteDatabase } from './database.ts';
import { isOfOtherType } from './pages.ts';

export interface SeriesLink {
  /** The series at the rule's other end. */
  readonly other: Key;
  /** The rule's duration, aggregator and alignment. Undefined if the rule leads to this series. */
  readonly terms?: string;
}

/** A key that has been deleted or replaced since it was read has no links. */
export async function linksOf(database: RemoteDatabase, key: Key): Promise<readonly SeriesLink[]> {
  const info = listIn(
    await database.demand('TS.INFO', key).catch((error: unknown) => {
      if (!isOfOtherType(error) && !messageOf(error).includes('key does not exist')) throw error;
      return undefined;
    }),
  );
  const fields = new Map(info.flatMap((name, at) => (at % 2 === 0 ? [[textIn(name), info[at + 1]]] : [])));
  const source = fields.get('sourceKey');
  const rules = listIn(fields.get('rules')).map((rule) => {
    // RedisTimeSeries before 1.8 has no alignment.
    const [other = '', duration, aggregator = '', alignment = '0'] = listIn(rule).map(textIn);
    return {
      other: keyOf(Buffer.from(other, 'latin1')),
      terms: `${duration} ${aggregator.toUpperCase()} ${alignment}`,
    };
  });
  return Buffer.isBuffer(source) ? [{ other: keyOf(source) }, ...rules] : rules;
}
