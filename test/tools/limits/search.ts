/** The limits of search indexes, their documents, and queries. */
import { shareOfMemory } from '../../../src/common/memory/limits.ts';
import { GROUPINGS_MAX } from '../../../src/redis/search/aggregation/request.ts';
import { BYTES_A_WEIGHT, NAME_BYTES_MAX, WEIGHT_MAX } from '../../../src/redis/search/catalog.ts';
import { QUERY_MS_MAX } from '../../../src/redis/search/commands/running.ts';
import { TEXT_MIB_MAX } from '../../../src/redis/search/explanation/plan-text.ts';
import { FILTER_MIB_MAX } from '../../../src/redis/search/expressions/index-filter.ts';
import { DOCUMENT_MIB_MAX } from '../../../src/redis/search/fields/document-reader.ts';
import { READ_MIB_MAX } from '../../../src/redis/search/fields/read-limit.ts';
import { WINDOW_MAX } from '../../../src/redis/search/hybrid/combination.ts';
import { STEPS_MAX } from '../../../src/redis/search/index/documents.ts';
import { TERMS_MAX } from '../../../src/redis/search/matching/corpus.ts';
import { DOC_EFFORT_MAX } from '../../../src/redis/search/matching/traversal.ts';
import { CURSORS_MAX } from '../../../src/redis/search/options.ts';
import { DEPTH_MAX } from '../../../src/redis/search/query/parser.ts';
import { QUERY_BYTES_MAX, TOKENS_MAX } from '../../../src/redis/search/query/reader.ts';
import {
  BYTES_MAX as SCHEMA_BYTES_MAX,
  FIELDS_MAX,
  PREFIXES_MAX,
  TEXT_FIELDS_MAX,
} from '../../../src/redis/search/schema/parser.ts';
import { DIMENSIONS_MAX } from '../../../src/redis/search/schema/vector-parser.ts';
import { SEARCH_SETTINGS_PRESET } from '../../../src/redis/search/settings.ts';
import { PART_BYTES_MAX, PARTS, WORD_BYTES_MAX } from '../../../src/redis/search/spelling/dictionaries.ts';
import { WILDCARD_BYTES_MAX } from '../../../src/redis/search/structures/expansion.ts';
import { SHARES } from './shares.ts';
import { count, ERROR, LIMIT, type Limits, mebibytes, seconds, size } from './table.ts';

const NOT_INDEXED = '[searches fail](search.md#a-document-that-is-too-large)';

export const indexLimits: Limits = ({ bytes }) => [
  [
    'All indexes of a server',
    size(bytes / SHARES.indexes.divisor),
    'the newest is [unloaded](search.md#indexes-live-in-memory); the limit grows with the memory, and `--index-memory` changes it',
  ],
  [
    'All definitions, aliases and dictionaries, by an estimate',
    size(Math.min(WEIGHT_MAX, shareOfMemory() / BYTES_A_WEIGHT)),
    LIMIT,
  ],
  ['The definition of an index, with its synonyms', size(SCHEMA_BYTES_MAX), LIMIT],
  ['The name of an index, alias or dictionary', size(NAME_BYTES_MAX), LIMIT],
  ['The fields of an index', `${count(FIELDS_MAX)}, of them ${count(TEXT_FIELDS_MAX)} \`TEXT\``, ERROR],
  ['The prefixes of an index', count(PREFIXES_MAX), LIMIT],
  ['The dimensions of a vector', count(DIMENSIONS_MAX), LIMIT],
  ['A dictionary for spelling', `about ${size(PARTS * PART_BYTES_MAX)}`, LIMIT],
  ['A word of a dictionary', size(WORD_BYTES_MAX), LIMIT],
  ["A document's indexed values, without vectors", mebibytes(DOCUMENT_MIB_MAX), NOT_INDEXED],
  ["A document's indexed values, with vectors", mebibytes(READ_MIB_MAX), NOT_INDEXED],
  ["What an index's `FILTER` handles for a document", mebibytes(FILTER_MIB_MAX), NOT_INDEXED],
  [
    "The JSON values that an index's paths visit in a document",
    `${count(STEPS_MAX)} values, ${size(shareOfMemory())} of memory`,
    NOT_INDEXED,
  ],
];

export const queryLimits: Limits = () => [
  ['A query, with its parameters', size(QUERY_BYTES_MAX), ERROR],
  ['The tokens of a query: its words, operators and brackets', count(TOKENS_MAX), ERROR],
  ['The nesting of a query', `${count(DEPTH_MAX)} levels`, ERROR],
  ['A wildcard or infix pattern', size(WILDCARD_BYTES_MAX), LIMIT],
  [
    'The different words that a pattern such as `ord*` matches',
    count(SEARCH_SETTINGS_PRESET.maxPrefixExpansions),
    'the others are left out; `FT.CONFIG SET MAXPREFIXEXPANSIONS` changes the limit',
  ],
  ['In a ring, the different words that a query matches at a slave, in any field', count(TERMS_MAX), LIMIT],
  ["The occurrences of a query's words in one document", count(DOC_EFFORT_MAX), LIMIT],
  [
    'The results that `FT.SEARCH` can page through',
    count(SEARCH_SETTINGS_PRESET.maxSearchResults),
    `${ERROR}; \`FT.CONFIG SET MAXSEARCHRESULTS\` changes the limit`,
  ],
  ['The `GROUPBY` steps of an aggregation', count(GROUPINGS_MAX), LIMIT],
  ['The `WINDOW` of `FT.HYBRID`', count(WINDOW_MAX), LIMIT],
  ['The reply to `FT.EXPLAIN`', mebibytes(TEXT_MIB_MAX), LIMIT],
  ['The time of a query', seconds(QUERY_MS_MAX), `${ERROR}; \`TIMEOUT\` lowers the limit`],
  ['The memory of all running queries and open cursors', size(shareOfMemory()), LIMIT],
  [
    'The rows of all cursors',
    size(shareOfMemory() / SHARES.cursors.divisor),
    `${LIMIT}; \`LOAD 1 __key\`, and read the documents by key`,
  ],
  ['The cursors of an index', count(CURSORS_MAX), ERROR],
];
