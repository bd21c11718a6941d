/** TS.GET, TS.RANGE, TS.REVRANGE and TS.INFO. */
import { keyBytes } from '../../../common/ids.ts';
import { Double, Pairs, PerProtocol, type Reply, Simple } from '../../../common/reply.ts';
import type { Read } from '../../keyspace/data.ts';
import { checkCount, ResultBudget } from '../../keyspace/result-budget.ts';
import { wrongArity } from '../../resp/errors.ts';
import { inRange } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { fieldsReply } from '../module-commands.ts';
import { sizeOf } from '../sorted-rows.ts';
import { samplesPerChunk } from './dumps/chunks.ts';
import { decodePairs } from './layout.ts';
import { existingAt, failure } from './opening.ts';
import { rangeQueryIn } from './ranges/query.ts';
import { sampleReply, samplesReply } from './ranges/sample-list.ts';
import { lastSampleOf, samplesOf, widthOf } from './ranges/selection.ts';
import { type Named, rulesOf, sourceOf } from './rules/links.ts';
import { ALL_TIME, type Series } from './series.ts';

/** `TS.GET key [LATEST]` */
export const get: Read = (args, data) => {
  if (args.length > 3) return wrongArity('ts.get');
  const named = existingAt(args, data);
  const option = args[2];
  if (option !== undefined && !isKeyword(option, 'latest')) return failure('wrong 3rd argument');
  return sampleReply(lastSampleOf(named, option !== undefined, new ResultBudget()));
};

const ranging =
  (isReversed: boolean): Read =>
  (args, data) => {
    const named = existingAt(args, data);
    const query = rangeQueryIn(args, 2, isReversed);
    return samplesReply(samplesOf(named, query, new ResultBudget()), widthOf(query));
  };

export const range = ranging(false);
export const revRange = ranging(true);

/** What a sample and the rest of a series count towards `maxmemory`, roughly. */
const SAMPLE_BYTES = 21;
const SERIES_BYTES = 96;

/** The elements of a chunk's description in the reply. */
const CHUNK_ELEMENTS = 16;

/** `TS.INFO key [DEBUG]`. Its chunks are those of a dump, since pages have no such size. */
export const info: Read = (args, data) => {
  if (args.length > 3) return wrongArity('ts.info');
  const named = existingAt(args, data);
  const fields = fieldsOf(named);
  if (args[2] === undefined || !isKeyword(args[2], 'debug')) return fieldsReply(fields);
  return fieldsReply([...fields, ['keySelfName', keyBytes(named.name)], ['Chunks', chunksOf(named.series)]]);
};

function fieldsOf(named: Named): Parameters<typeof fieldsReply>[0] {
  const { series } = named;
  const { settings, labels } = series;
  const samples = series.rangeOf(ALL_TIME);
  return [
    ['totalSamples', sizeOf(samples)],
    ['memoryUsage', SERIES_BYTES + labels.length + SAMPLE_BYTES * sizeOf(samples)],
    ['firstTimestamp', sizeOf(samples) > 0 ? timestampAt(series, samples.from) : 0],
    ['lastTimestamp', inRange(series.last?.timestamp ?? 0n)],
    ['retentionTime', inRange(settings.retention)],
    ['chunkCount', chunkCountOf(series)],
    ['chunkSize', settings.chunkBytes],
    ['chunkType', new Simple(settings.isCompressed ? 'compressed' : 'uncompressed')],
    ['duplicatePolicy', settings.policy === 'none' ? undefined : new Simple(settings.policy)],
    ['labels', new Pairs(decodePairs(labels), 'nested')],
    ['sourceKey', sourceOf(named) && series.source],
    ['rules', rulesReplyOf(named)],
    ['ignoreMaxTimeDiff', inRange(settings.ignoredTime)],
    ['ignoreMaxValDiff', new Double(settings.ignoredValue)],
  ];
}

function rulesReplyOf(named: Named): Reply {
  const rules = rulesOf(named).map(({ destination, duration, alignment, gathered }) => {
    const terms = [inRange(duration), new Simple(gathered.aggregator.toUpperCase()), inRange(alignment)];
    return [destination, terms] as const;
  });
  return new PerProtocol(
    rules.map(([destination, terms]) => [destination, ...terms]),
    new Pairs(rules),
  );
}

const timestampAt = (series: Series, place: number): Reply =>
  inRange(series.sampleAt(place)?.timestamp ?? -1n);

const chunkCountOf = (series: Series): number =>
  Math.max(1, Math.ceil(sizeOf(series.rangeOf(ALL_TIME)) / samplesPerChunk(series.settings)));

function chunksOf(series: Series): Reply {
  const { settings } = series;
  const { from, to } = series.rangeOf(ALL_TIME);
  const length = chunkCountOf(series);
  checkCount(CHUNK_ELEMENTS * length);
  return Array.from({ length }, (_, index) => {
    const first = from + index * samplesPerChunk(settings);
    const count = Math.min(to - first, samplesPerChunk(settings));
    return fieldsReply([
      ['startTimestamp', count > 0 ? timestampAt(series, first) : -1],
      ['endTimestamp', count > 0 ? timestampAt(series, first + count - 1) : -1],
      ['samples', count],
      ['size', settings.chunkBytes],
      ['bytesPerSample', new Double(count > 0 ? Math.fround(settings.chunkBytes / count) : 0)],
    ]);
  });
}
