/**
 * Reads a time series from an RDB dump, where it is a value of RedisTimeSeries. Earlier encodings lack some of these
 * parts (`encodings.ts`), and the first two have single samples in place of chunks.
 *
 *     key │ retention │ chunk size │ options │ last timestamp, value │ samples │ duplicate policy │ has a source │ [source] │
 *     limits of IGNORE │ labels │ name, value … │ rules │ rule … (`rules.ts`) │ chunks │ chunk … (`chunks.ts`)
 */
import { KEY_BYTES_MAX } from '../../../../common/limits.ts';
import { noteWork } from '../../../../common/memory/drawing.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { textBytes } from '../../../keyspace/record.ts';
import type { DumpInput, Reading } from '../../../rdb/dump-input.ts';
import { nonsense } from '../../../rdb/strings.ts';
import type { Read } from '../../../rdb/values/encoding.ts';
import type { ItemCollector } from '../../../rdb/values/items.ts';
import {
  moduleIdOf,
  readCountPart,
  readDoublePart,
  readIntegerPart,
  readStringPart,
  skipParts,
} from '../../../rdb/values/module.ts';
import { INTEGER_MAX } from '../../../resp/parse/integer.ts';
import {
  CHUNK_BYTES_MAX,
  encodeHead,
  encodePairs,
  HEAD_KEY,
  isHead,
  type Label,
  LABELS_BYTES_MAX,
  POLICIES,
  RULES_KEY,
  sampleRowOf,
  type Settings,
  SOURCE_KEY,
} from '../layout.ts';
import { encodeRules, type Rule, RULES_MAX } from '../rules/rule.ts';
import { PLAIN_SAMPLE_BYTES, readCompressedChunk, readPlainChunk, type TakeSample } from './chunks.ts';
import { ENCODING, LATEST_ENCODING, OPTION, TYPE_NAME } from './encodings.ts';
import { readRule } from './rules.ts';

interface Outline {
  readonly settings: Settings;
  readonly source: Buffer | undefined;
  readonly lastTimestamp: bigint;
}

function* readSeries(bytes: DumpInput, items: ItemCollector, encoding: number): Reading<void> {
  const outline = yield* readOutline(bytes, encoding);
  const labels = yield* readLabels(bytes);
  const rules = labels && (yield* readRules(bytes, encoding));
  if (labels === undefined || rules === undefined) items.giveUp();
  else {
    const head = encodeHead(outline.settings, labels);
    if (!isHead(head)) throw nonsense(bytes);
    const source = outline.source === undefined ? [] : [SOURCE_KEY, outline.source];
    for (const text of [
      HEAD_KEY,
      head,
      ...source,
      ...(rules.length > 0 ? [RULES_KEY, encodeRules(rules)] : []),
    ])
      items.add(text);
    yield* readSamples(bytes, items, outline, encoding);
  }
  yield* skipParts(bytes);
}

function* readOutline(bytes: DumpInput, encoding: number): Reading<Outline> {
  const hasChunks = encoding >= ENCODING.chunks;
  yield* readStringPart(bytes, 0);
  const retention = yield* readIntegerPart(bytes);
  const size = (yield* readCountPart(bytes)) * (hasChunks ? 1 : PLAIN_SAMPLE_BYTES);
  const options = encoding >= ENCODING.options ? yield* readCountPart(bytes) : OPTION.uncompressed;
  const lastTimestamp = hasChunks ? yield* readLastTimestamp(bytes) : 0n;
  const policy = POLICIES[encoding >= ENCODING.policy ? yield* readCountPart(bytes) : 0];
  const source = hasChunks ? yield* readSource(bytes) : undefined;
  const ignoredTime = encoding >= ENCODING.ignore ? yield* readIntegerPart(bytes) : 0n;
  const ignoredValue = encoding >= ENCODING.ignore ? yield* readDoublePart(bytes) : 0;
  if (policy === undefined) throw nonsense(bytes);
  const isCompressed = (options & OPTION.uncompressed) === 0;
  const chunkBytes = Math.min(size, CHUNK_BYTES_MAX);
  const settings = { retention, chunkBytes, isCompressed, policy, ignoredTime, ignoredValue };
  return { settings, source, lastTimestamp };
}

/** Also passes over the last value and the number of samples, which follow from the chunks. */
function* readLastTimestamp(bytes: DumpInput): Reading<bigint> {
  const timestamp = yield* readIntegerPart(bytes);
  yield* readDoublePart(bytes);
  yield* readIntegerPart(bytes);
  return timestamp;
}

function* readSource(bytes: DumpInput): Reading<Buffer | undefined> {
  const source =
    (yield* readIntegerPart(bytes)) === 0n ? undefined : yield* readStringPart(bytes, KEY_BYTES_MAX);
  if (typeof source === 'number') throw nonsense(bytes);
  return source;
}

/** Returns undefined if the labels are too long. */
function* readLabels(bytes: DumpInput): Reading<Buffer | undefined> {
  const labels: Label[] = [];
  for (let left = yield* readCountPart(bytes), room = LABELS_BYTES_MAX; left > 0; left -= 1) {
    const name = yield* readStringPart(bytes, room);
    const value = yield* readStringPart(bytes, room);
    if (typeof name === 'number' || typeof value === 'number') return undefined;
    room -= textBytes(name) + textBytes(value);
    if (room < 0) return undefined;
    labels.push([name, value]);
  }
  return labels.length > 0 ? encodePairs(labels) : EMPTY;
}

/** Returns undefined if there are too many rules. */
function* readRules(bytes: DumpInput, encoding: number): Reading<readonly Rule[] | undefined> {
  const count = yield* readCountPart(bytes);
  if (count > RULES_MAX) return undefined;
  const rules: Rule[] = [];
  while (rules.length < count) rules.push(yield* readRule(bytes, encoding));
  return rules;
}

/** Redis drops only whole chunks, so a dump has samples that are older than the retention allows. They are left out. */
function* readSamples(
  bytes: DumpInput,
  items: ItemCollector,
  outline: Outline,
  encoding: number,
): Reading<void> {
  const { retention, isCompressed } = outline.settings;
  const oldest = retention > 0n ? outline.lastTimestamp - retention : 0n;
  let previous = -1n;
  const take: TakeSample = (sample) => {
    noteWork();
    if (sample.timestamp <= previous || sample.timestamp > INTEGER_MAX) throw nonsense(bytes);
    previous = sample.timestamp;
    if (sample.timestamp < oldest) items.skip(PLAIN_SAMPLE_BYTES);
    else for (const text of sampleRowOf(sample)) items.add(text);
    return !items.isOver;
  };
  const read = encoding < ENCODING.chunks ? readSample : isCompressed ? readCompressedChunk : readPlainChunk;
  for (let left = yield* readCountPart(bytes); left > 0 && !items.isOver; left -= 1) yield* read(bytes, take);
}

function* readSample(bytes: DumpInput, take: TakeSample): Reading<void> {
  take({ timestamp: yield* readIntegerPart(bytes), value: yield* readDoublePart(bytes) });
}

export const seriesReaders: ReadonlyMap<bigint, Read> = new Map<bigint, Read>(
  Array.from({ length: 1 + LATEST_ENCODING }, (_, encoding) => [
    moduleIdOf(TYPE_NAME, encoding),
    (bytes, items) => readSeries(bytes, items, encoding),
  ]),
);
