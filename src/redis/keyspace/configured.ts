/** The server's settings as commands read them from their write set. */

/** Settings of the server that only a few commands read. */
export interface Configured {
  /** Valkey's `rdb-version-check`: whether RESTORE refuses a later format even if it knows the type. */
  readonly isRdbVersionStrict: boolean;
  /** `stream-idmp-duration` and `stream-idmp-maxsize`, which a stream gets when it is created. */
  readonly producers: { readonly seconds: number; readonly messagesMax: number };
  /** The `search-…` settings, which FT.CONFIG SET overrules. */
  readonly search: SearchSettings;
}

export interface SearchSettings {
  /** 7 or 8, by the cluster's `--redis-version`. */
  readonly redisMajor: number;
  /** The scorer of a query that names none, as its place in `DEFAULT_SCORERS` (`search/settings.ts`). */
  readonly defaultScorer: number;
  readonly defaultDialect: number;
  readonly minPrefix: number;
  readonly maxPrefixExpansions: number;
  readonly maxSearchResults: number;
  readonly maxAggregateResults: number;
  readonly cursorMaxIdleMs: number;
  /** The default query timeout. 0 means that none is configured. */
  readonly timeoutMs: number;
}
