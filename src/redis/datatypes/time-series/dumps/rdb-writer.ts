/**
 * Writes a time series as RedisTimeSeries does (`rdb-reader.ts`). The encoding is 8, which Redis 7.4 and later load,
 * unless the series has what only Redis 8.6 knows: a NaN, or a rule that counts such values.
 *
 * Unlike Redis, DUMP keeps a series' rules and source, as a backup does. They are in force only while the other series
 * agrees (`../rules/links.ts`).
 */
import { EMPTY } from '../../../../common/util/empty.ts';
import { joined } from '../../../../common/util/slices.ts';
import { exactLengthOf, type PartsWriter, type ValueHead } from '../../../rdb/plain.ts';
import { MODULE_VALUE, moduleIdOf } from '../../../rdb/values/module.ts';
import {
  doublePart,
  END_PART,
  moduleWriterOf,
  stringPart,
  unsignedPart,
} from '../../../rdb/values/module-writer.ts';
import { contentsOf } from '../../sorted-rows.ts';
import { decodePairs, labelsIn, POLICIES, type Sample, type Settings, settingsIn } from '../layout.ts';
import { decodeRules, type Rule } from '../rules/rule.ts';
import { chunkOf, samplesPerChunk } from './chunks.ts';
import { ENCODING, OPTION, TYPE_NAME } from './encodings.ts';
import { SeriesOutline } from './outline.ts';
import { rulePartsOf } from './rules.ts';

/** Whether encoding 8 cannot have the rule. It lacks two aggregators, and takes every open bucket to have samples. */
const needsNan = ({ open, gathered: { aggregator, count } }: Rule): boolean =>
  aggregator === 'countnan' || aggregator === 'countall' || (open !== undefined && count === 0);

/** Each part's samples become chunks of their own. */
class SeriesWriter implements PartsWriter {
  readonly #key: Buffer;
  readonly #outline = new SeriesOutline();
  #samples = 0;
  #chunks = 0;
  #last: Sample = { timestamp: 0n, value: 0 };
  #hasNan = false;

  constructor(key: Buffer) {
    this.#key = key;
  }

  get #settings(): Settings {
    return settingsIn(this.#outline.head);
  }

  measure(record: Buffer): void {
    const samples = this.#outline.add(contentsOf(record));
    this.#samples += samples.length;
    this.#chunks += Math.ceil(samples.length / samplesPerChunk(this.#settings));
    this.#last = samples.at(-1) ?? this.#last;
    this.#hasNan ||= samples.some(({ value }) => Number.isNaN(value));
  }

  head(): ValueHead {
    const labels = decodePairs(labelsIn(this.#outline.head));
    const rules = decodeRules(this.#outline.rules ?? EMPTY) ?? [];
    const encoding = this.#hasNan || rules.some(needsNan) ? ENCODING.nan : ENCODING.ignore;
    const parts = [
      exactLengthOf(moduleIdOf(TYPE_NAME, encoding)),
      ...this.#settingsParts(),
      unsignedPart(labels.length),
      ...labels.flat().map(stringPart),
      unsignedPart(rules.length),
      ...rules.flatMap((rule) => rulePartsOf(rule, encoding)),
      unsignedPart(Math.max(1, this.#chunks)),
    ];
    return { number: MODULE_VALUE, bytes: joined(parts) };
  }

  #settingsParts(): readonly Buffer[] {
    const { retention, chunkBytes, isCompressed, policy, ignoredTime, ignoredValue } = this.#settings;
    const { source } = this.#outline;
    const options = isCompressed ? OPTION.compressed : OPTION.uncompressed;
    return [
      stringPart(this.#key),
      ...[retention, chunkBytes, options, this.#last.timestamp].map(unsignedPart),
      doublePart(this.#last.value),
      ...[this.#samples, POLICIES.indexOf(policy), source !== undefined].map(unsignedPart),
      source === undefined ? EMPTY : stringPart(source),
      unsignedPart(ignoredTime),
      doublePart(ignoredValue),
    ];
  }

  *elementsOf(record: Buffer): Iterable<Buffer> {
    const settings = this.#settings;
    const samples = this.#outline.add(contentsOf(record));
    const step = samplesPerChunk(settings);
    for (let from = 0; from < samples.length; from += step)
      yield chunkOf(samples.slice(from, from + step), settings);
  }

  tail(): Buffer {
    return this.#chunks > 0 ? END_PART : Buffer.concat([chunkOf([], this.#settings), END_PART]);
  }
}

/** RESTORE in Redis replaces the key in the value with the one that it is given. */
export const seriesWriter = moduleWriterOf((key = EMPTY) => new SeriesWriter(key));
