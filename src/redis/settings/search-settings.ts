/**
 * The `search-…` settings of Redis 8. They are the defaults of FT.CONFIG: a value from FT.CONFIG SET is stored with the
 * data, and overrules them until the option is set to its default again.
 */
import { invariant } from '../../common/invariant.ts';
import type { SearchSettings } from '../keyspace/configured.ts';
import {
  directiveValueOf,
  SEARCH_OPTIONS,
  type SearchOption,
  UNLIMITED,
  valueOfDirective,
} from '../search/options.ts';
import { DEFAULT_SCORERS, SEARCH_SETTINGS_PRESET } from '../search/settings.ts';
import { integer, type Reader } from './setting-values.ts';
import { REDIS_VERSION_OPTION, REDIS_VERSION_PRESET, type RedisVersion } from '../../common/redis-version.ts';
import { isKeyword } from '../resp/parse/keyword.ts';

const byDirective: ReadonlyMap<string, SearchOption> = new Map(
  SEARCH_OPTIONS.map((one) => [one.directive, one]),
);

type Row = readonly [name: string, preset: string, read: Reader];

export const DEFAULT_SCORER = 'search-default-scorer';

export const SCORER_PRESETS: Readonly<Record<RedisVersion, string>> = { '7.4': 'TFIDF', '8.4': 'BM25STD' };

const scorer: Reader = (bytes) => {
  const value = DEFAULT_SCORERS.find((name) => isKeyword(bytes, name.toLowerCase()));
  return value === undefined ? { why: 'Invalid default scorer value' } : { value };
};

const optionRows = [...byDirective].map(([name, { setting, min, max = Number.MAX_SAFE_INTEGER }]): Row => [
  name,
  directiveValueOf(SEARCH_SETTINGS_PRESET[setting]),
  integer(Math.max(0, min), max),
]);

export const searchRows: readonly Row[] = [
  ...optionRows,
  [DEFAULT_SCORER, SCORER_PRESETS[REDIS_VERSION_PRESET], scorer],
];

export function searchSettingsOf(valueOf: (name: string) => string): SearchSettings {
  const settings = {
    ...SEARCH_SETTINGS_PRESET,
    redisMajor: Number.parseInt(valueOf(REDIS_VERSION_OPTION), 10),
    defaultScorer: DEFAULT_SCORERS.indexOf(valueOf(DEFAULT_SCORER)),
  };
  for (const [name, option] of byDirective)
    settings[option.setting] = valueOfDirective(option, Number(valueOf(name)));
  return settings;
}

/** The value from FT.CONFIG SET that overrules a setting, if there is one. */
export function overrulingValueOf(name: string, stored: () => Partial<SearchSettings>): string | undefined {
  const option = byDirective.get(name);
  const value = option && stored()[option.setting];
  return value === undefined ? undefined : directiveValueOf(value);
}

/** The FT.CONFIG SET that gives a setting this value. */
export function ftConfigSetOf(name: string, text: string): readonly Buffer[] {
  const option = byDirective.get(name);
  invariant(option, 'only search settings are overruled');
  const value = valueOfDirective(option, Number(text));
  return ['FT.CONFIG', 'SET', option.option, `${value === Infinity ? UNLIMITED : value}`].map((arg) =>
    Buffer.from(arg),
  );
}
