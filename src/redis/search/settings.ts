/** The settings of FT.CONFIG that change what a query does, with the defaults of RediSearch. */

export interface SearchSettings {
  readonly defaultDialect: number;
  readonly minPrefix: number;
  readonly maxPrefixExpansions: number;
  readonly maxSearchResults: number;
  readonly maxAggregateResults: number;
  readonly cursorMaxIdleMs: number;
  /** The default query timeout. 0 means that none is configured. */
  readonly timeoutMs: number;
}

export const SEARCH_SETTINGS_PRESET: SearchSettings = {
  defaultDialect: 1,
  minPrefix: 2,
  maxPrefixExpansions: 200,
  maxSearchResults: 1_000_000,
  maxAggregateResults: Infinity,
  cursorMaxIdleMs: 300_000,
  timeoutMs: 0,
};
