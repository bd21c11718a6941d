/** The limits of JSON documents, time series, Bloom filters, vector sets and suggestions. */
import { scaledToMemory } from '../../../src/common/memory/limits.ts';
import { CAPACITY_MAX } from '../../../src/redis/datatypes/bloom/adding.ts';
import { FILTER_BYTES_MAX as BLOOM_BYTES_MAX } from '../../../src/redis/datatypes/bloom/header.ts';
import { ITEMS_MAX } from '../../../src/redis/datatypes/bloom/opening.ts';
import { BYTES_MAX as JSON_BYTES_MAX, MATCHES_MAX } from '../../../src/redis/datatypes/json/costs.ts';
import { DOCUMENT_BYTES_MAX } from '../../../src/redis/datatypes/json/document/record.ts';
import { PATH_BYTES_MAX } from '../../../src/redis/datatypes/json/path/parser.ts';
import { PATTERN_BYTES_MAX, STEPS_MAX } from '../../../src/redis/datatypes/json/path/patterns.ts';
import { NESTING_MAX } from '../../../src/redis/datatypes/json/text/compact.ts';
import { TEXT_BYTES_MAX, TEXT_CHARACTERS_MAX } from '../../../src/redis/datatypes/suggestions/layout.ts';
import { PREFIX_BYTES_MAX, PREFIX_CHARACTERS_MAX } from '../../../src/redis/datatypes/suggestions/reading.ts';
import {
  BYTES_MAX as MATCHERS_BYTES_MAX,
  MATCHERS_MAX,
} from '../../../src/redis/datatypes/time-series/labels/filter.ts';
import { LABELS_BYTES_MAX } from '../../../src/redis/datatypes/time-series/layout.ts';
import { RULES_MAX } from '../../../src/redis/datatypes/time-series/rules/rule.ts';
import { FILTER_BYTES_MAX } from '../../../src/redis/datatypes/vector-set/filter/parser.ts';
import { DIMENSIONS_MAX, PROJECTION_ENTRIES_MAX } from '../../../src/redis/datatypes/vector-set/layout.ts';
import { count, ERROR, LIMIT, type Limits, size } from './table.ts';

export const jsonLimits: Limits = () => [
  ['A document', size(DOCUMENT_BYTES_MAX), LIMIT],
  ['The nesting of arrays and objects', `${count(NESTING_MAX)} levels`, ERROR],
  ['A path', size(scaledToMemory(PATH_BYTES_MAX)), LIMIT],
  ['The matches of a command', count(scaledToMemory(MATCHES_MAX)), LIMIT],
  ['The memory of a command', size(scaledToMemory(JSON_BYTES_MAX)), LIMIT],
  ['A pattern of `=~`', size(PATTERN_BYTES_MAX), LIMIT],
  ["A string's length times the size of its compiled pattern", count(STEPS_MAX), LIMIT],
];

export const otherTypeLimits: Limits = () => [
  ['The labels of a time series', size(LABELS_BYTES_MAX), LIMIT],
  ['The compaction rules of a time series', count(RULES_MAX), LIMIT],
  ['A filter on labels', `${count(MATCHERS_MAX)} expressions, ${size(MATCHERS_BYTES_MAX)}`, LIMIT],
  ['A Bloom filter', size(BLOOM_BYTES_MAX), `${LIMIT}; lower its capacity, or raise its error rate`],
  ['The capacity in `BF.RESERVE`', count(CAPACITY_MAX), ERROR],
  [
    'The items of a command on a Bloom filter; fewer at a low error rate, or after much scaling',
    count(ITEMS_MAX),
    LIMIT,
  ],
  ['The dimensions of a vector set', count(DIMENSIONS_MAX), ERROR],
  ['The dimensions before and after `REDUCE`, multiplied', count(PROJECTION_ENTRIES_MAX), LIMIT],
  ['The `FILTER` of `VSIM`', size(FILTER_BYTES_MAX), LIMIT],
  ['A suggestion', `${count(TEXT_CHARACTERS_MAX)} characters, ${size(TEXT_BYTES_MAX)}`, LIMIT],
  [
    'The prefix in `FT.SUGGET`',
    `${count(PREFIX_CHARACTERS_MAX)} characters, ${size(PREFIX_BYTES_MAX)}`,
    ERROR,
  ],
];
