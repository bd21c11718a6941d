/** RediSearch's defaults for the settings of FT.CONFIG that change what a query does. */
import type { SearchSettings } from '../keyspace/configured.ts';

export const SEARCH_SETTINGS_PRESET: SearchSettings = {
  defaultDialect: 1,
  minPrefix: 2,
  maxPrefixExpansions: 200,
  maxSearchResults: 1_000_000,
  maxAggregateResults: Infinity,
  cursorMaxIdleMs: 300_000,
  timeoutMs: 0,
};
