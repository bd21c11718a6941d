/** The search settings by their two names: an option of FT.CONFIG and of `loadmodule`, and a directive of Redis 8. */
import type { SearchSettings } from '../keyspace/configured.ts';

export interface SearchOption {
  readonly option: string;
  readonly directive: string;
  readonly setting: keyof SearchSettings;
  readonly min: number;
  readonly max?: number;
}

/** No limit, in FT.CONFIG and in a directive. */
export const UNLIMITED = -1;
export const UNLIMITED_IN_DIRECTIVE = 2 ** 31;

export const DIALECT_MAX = 4;

export const CURSORS_MAX = 128;

const EXPANSIONS = {
  directive: 'search-max-prefix-expansions',
  setting: 'maxPrefixExpansions',
  min: 1,
} as const;

export const SEARCH_OPTIONS: readonly SearchOption[] = [
  { option: 'MINPREFIX', directive: 'search-min-prefix', setting: 'minPrefix', min: 1 },
  {
    option: 'MAXSEARCHRESULTS',
    directive: 'search-max-search-results',
    setting: 'maxSearchResults',
    min: UNLIMITED,
  },
  {
    option: 'MAXAGGREGATERESULTS',
    directive: 'search-max-aggregate-results',
    setting: 'maxAggregateResults',
    min: UNLIMITED,
  },
  { option: 'MAXEXPANSIONS', ...EXPANSIONS },
  { option: 'MAXPREFIXEXPANSIONS', ...EXPANSIONS },
  { option: 'TIMEOUT', directive: 'search-timeout', setting: 'timeoutMs', min: 0 },
  { option: 'CURSOR_MAX_IDLE', directive: 'search-cursor-max-idle', setting: 'cursorMaxIdleMs', min: 1 },
  {
    option: 'DEFAULT_DIALECT',
    directive: 'search-default-dialect',
    setting: 'defaultDialect',
    min: 1,
    max: DIALECT_MAX,
  },
];

/** The options for which Piazza supports only one value. */
export const FIXED_SEARCH_OPTIONS: readonly (readonly [option: string, directive: string, value: string])[] =
  [
    ['ON_TIMEOUT', 'search-on-timeout', 'fail'],
    ['MINSTEMLEN', 'search-min-stem-len', '4'],
    ['MULTI_TEXT_SLOP', 'search-multi-text-slop', '100'],
    ['INDEX_CURSOR_LIMIT', 'search-index-cursor-limit', `${CURSORS_MAX}`],
  ];

export const directiveValueOf = (value: number): string =>
  `${value === Infinity ? UNLIMITED_IN_DIRECTIVE : value}`;

export const valueOfDirective = ({ min }: SearchOption, value: number): number =>
  min === UNLIMITED && value >= UNLIMITED_IN_DIRECTIVE ? Infinity : value;
