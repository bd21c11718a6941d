/**
 * Converts RediSearch's index definitions in an RDB dump (`ft_index0`) into FT.CREATE commands. Options that Piazza
 * does not support stay in the command, so that the parser's error names them. SKIPINITIALSCAN is dropped, because
 * RediSearch also indexes all keys of a dump that it loads.
 */
import type { FieldFlag } from '../../search/schema/index-schema.ts';
import { LANGUAGES } from '../../search/schema/languages.ts';
import {
  commandOf,
  flagArgsOf,
  listed,
  optional,
  PHONETIC,
  schemaOf,
  type Arg,
  withSynonyms,
} from '../../search/schema/create-command.ts';
import { Synonyms } from '../../search/schema/synonyms.ts';
import type { ModulePart } from '../../rdb/values/module.ts';
import { aliasItem, type CatalogItem, dictionaryItems } from './catalog-item.ts';
import { LayoutError, listInParts, type PartReader, SINCE } from './part-reader.ts';

const INDEX_BIT = { stopwords: 0x8, wide: 0x80, synonyms: 0x100, temporary: 0x200 };
/** Inverted flags: an index has the option if the bit is not set. */
const OPTION_BITS = { NOOFFSETS: 0x1, NOFIELDS: 0x2, NOFREQS: 0x10, NOHL: 0x40 };

const TYPE_BIT = { text: 0x1, numeric: 0x2, geo: 0x4, tag: 0x8, vector: 0x10, shape: 0x20 };
const PHONETIC_BIT = 0x8;
const FLAG_BITS: Partial<Record<FieldFlag, number>> = {
  SORTABLE: 0x1,
  NOSTEM: 0x2,
  NOINDEX: 0x4,
  UNF: 0x20,
  WITHSUFFIXTRIE: 0x40,
  INDEXEMPTY: 0x100,
  INDEXMISSING: 0x200,
};

const ALGORITHMS = ['FLAT', 'HNSW', 'TIERED', 'SVS-VAMANA'];
const NUMBER_TYPES = ['FLOAT32', 'FLOAT64', 'BFLOAT16', 'FLOAT16', 'INT8', 'UINT8'];
const METRICS = ['L2', 'IP', 'COSINE'];

/**
 * Decodes the indexes and aliases in the module's data (`parts`). Returns undefined if the layout is unknown. A later
 * encoding is read as the last known one. If it adds or removes a part, then a part's kind or the end does not fit.
 */
export function itemsOfRediSearch(
  parts: readonly ModulePart[],
  encoding: number,
): readonly CatalogItem[] | undefined {
  // The first value says at which stage Redis loads this data, and the second is the number of indexes.
  if (parts.length === 2 && parts[1] === 0) return [];
  if (encoding < SINCE.first) return undefined;
  return listInParts(parts, encoding, readIndex)?.flat();
}

/** Decodes the dictionaries of FT.DICTADD (`scdtype00`). Returns undefined if the layout is unknown. */
export function dictionariesOfRediSearch(parts: readonly ModulePart[]): readonly CatalogItem[] | undefined {
  // Before the keys, RediSearch saves only the stage of loading.
  return parts.length === 1 ? [] : listInParts(parts, 0, readDictionary)?.flat();
}

function readDictionary(reader: PartReader): CatalogItem[] {
  const name = reader.text();
  const words = reader.list(() => {
    const word = reader.text();
    reader.number(); // The word's score, which has no effect.
    return word;
  });
  return dictionaryItems(name, words);
}

function readSynonym(reader: PartReader): readonly [word: string, groups: readonly string[]] {
  return [reader.text(), reader.list(() => reader.text())];
}

function readIndex(reader: PartReader): CatalogItem[] {
  const name = reader.text();
  const bits = reader.number();
  const fields = reader.list(() => readField(reader));
  const rule = readRule(reader);
  const stopwords =
    bits & INDEX_BIT.stopwords
      ? listed(
          'STOPWORDS',
          reader.list(() => reader.text()),
        )
      : [];
  const synonyms =
    bits & INDEX_BIT.synonyms ? Synonyms.of(reader.list(() => readSynonym(reader))) : undefined;
  const lifeMs = reader.number();
  const command = commandOf([
    'FT.CREATE',
    name,
    ...rule,
    ...stopwords,
    ...Object.entries(OPTION_BITS).flatMap(([option, bit]) => (bits & bit ? [] : [option])),
    ...(bits & INDEX_BIT.wide ? ['MAXTEXTFIELDS'] : []),
    ...(bits & INDEX_BIT.temporary ? ['TEMPORARY', lifeMs / 1_000] : []),
    ...schemaOf(fields),
  ]);
  return [
    { kind: 'index', name, index: name, command: withSynonyms(command, synonyms) },
    ...reader.list(() => aliasItem(reader.text(), name)),
  ];
}

function readRule(reader: PartReader): Arg[] {
  const keys = [
    'ON',
    reader.text(),
    ...listed(
      'PREFIX',
      reader.list(() => reader.text()),
    ),
  ];
  const texts = ['FILTER', 'LANGUAGE_FIELD', 'SCORE_FIELD', 'PAYLOAD_FIELD'].flatMap((name) =>
    optional(name, reader.optionalText()),
  );
  const defaults = ['SCORE', reader.number(), 'LANGUAGE', reader.oneOf(LANGUAGES)];
  // Skip INDEXALL, which affects only the speed of some queries.
  if (reader.has('indexAll')) reader.skip(1);
  return [...keys, ...texts, ...defaults];
}

function readField(reader: PartReader): Arg[] {
  const name = reader.text();
  const path = reader.has('paths') ? reader.optionalText() : undefined;
  const type = reader.number();
  const bits = reader.number();
  reader.skip(1); // The field's index among the sortable fields.
  return [
    path ?? name,
    'AS',
    name,
    ...readType(reader, type),
    ...(type === TYPE_BIT.text && bits & PHONETIC_BIT ? PHONETIC : []),
    ...flagArgsOf((flag) => (bits & (FLAG_BITS[flag] ?? 0)) !== 0),
  ];
}

function readType(reader: PartReader, type: number): Arg[] {
  switch (type) {
    case TYPE_BIT.text:
      reader.skip(1); // The field's index among the text fields.
      return ['TEXT', 'WEIGHT', reader.number()];
    case TYPE_BIT.tag:
      return [
        'TAG',
        ...(reader.number() & 1 ? ['CASESENSITIVE'] : []),
        ...optional('SEPARATOR', reader.text() || undefined),
      ];
    case TYPE_BIT.numeric:
      return ['NUMERIC'];
    case TYPE_BIT.geo:
      return ['GEO'];
    case TYPE_BIT.vector:
      return ['VECTOR', ...readVector(reader)];
    case TYPE_BIT.shape:
      if (reader.has('coordinates')) reader.skip(1);
      return ['GEOSHAPE'];
    default:
      throw new LayoutError();
  }
}

function readVector(reader: PartReader): Arg[] {
  if (reader.has('vectorBytes')) reader.skip(1);
  let algorithm = reader.oneOf(ALGORITHMS);
  if (algorithm === 'TIERED') {
    algorithm = reader.oneOf(ALGORITHMS);
    reader.skip(1); // A threshold for work in the background.
  }
  const shared = [
    'TYPE',
    reader.oneOf(NUMBER_TYPES),
    'DIM',
    reader.number(),
    'DISTANCE_METRIC',
    reader.oneOf(METRICS),
  ];
  if (reader.has('multiValues')) reader.skip(1);
  // Skip INITIAL_CAP and, for FLAT, BLOCK_SIZE.
  if (!reader.has('vamana')) reader.skip(algorithm === 'FLAT' ? 2 : 1);
  if (algorithm === 'SVS-VAMANA') return listed(algorithm, [...shared, ...readVamana(reader)]);
  if (algorithm !== 'HNSW') return listed(algorithm, shared);
  const graph = ['M', 'EF_CONSTRUCTION', 'EF_RUNTIME'].flatMap((name) => [name, reader.number()]);
  // Zero stands for the default.
  const epsilon = reader.has('vamana') ? optional('EPSILON', reader.number() || undefined) : [];
  if (reader.has('rerank')) reader.skip(1);
  // Skip COMPRESSION and TRAINING_THRESHOLD, which have no effect here.
  if (reader.has('hnswCompression')) reader.skip(2);
  return listed(algorithm, [...shared, ...graph, ...epsilon]);
}

/** Leaves out the compression and its number of dimensions, which have no effect here. Zero stands for a default. */
function readVamana(reader: PartReader): Arg[] {
  const read = (name: string): Arg[] => optional(name, reader.number() || undefined);
  reader.skip(1);
  const graph = [...read('GRAPH_MAX_DEGREE'), ...read('CONSTRUCTION_WINDOW_SIZE')];
  reader.skip(1);
  return [...graph, ...read('SEARCH_WINDOW_SIZE'), ...read('EPSILON')];
}
