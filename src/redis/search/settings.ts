/** RediSearch's defaults for the settings of FT.CONFIG that change what a query does. */
import type { SearchSettings } from '../keyspace/configured.ts';

/** The values of `search-default-scorer`. */
export const DEFAULT_SCORERS: readonly string[] = [
  'TFIDF',
  'TFIDF.DOCNORM',
  'BM25',
  'BM25STD',
  'BM25STD.NORM',
  'BM25STD.TANH',
  'DISMAX',
  'DOCSCORE',
  'HAMMING',
];

export const SEARCH_SETTINGS_PRESET: SearchSettings = {
  redisMajor: 7,
  defaultScorer: 0,
  defaultDialect: 1,
  minPrefix: 2,
  maxPrefixExpansions: 200,
  maxSearchResults: 1_000_000,
  maxAggregateResults: Infinity,
  cursorMaxIdleMs: 300_000,
  timeoutMs: 0,
};
