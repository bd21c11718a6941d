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
import { SEARCH_SETTINGS_PRESET } from '../search/settings.ts';
import { integer, type Reader } from './setting-values.ts';

const byDirective: ReadonlyMap<string, SearchOption> = new Map(
  SEARCH_OPTIONS.map((one) => [one.directive, one]),
);

export const searchRows = [...byDirective].map(
  ([name, { setting, min, max = Number.MAX_SAFE_INTEGER }]): readonly [string, string, Reader] => [
    name,
    directiveValueOf(SEARCH_SETTINGS_PRESET[setting]),
    integer(Math.max(0, min), max),
  ],
);

export function searchSettingsOf(numberOf: (name: string) => number): SearchSettings {
  const settings = { ...SEARCH_SETTINGS_PRESET };
  for (const [name, option] of byDirective)
    settings[option.setting] = valueOfDirective(option, numberOf(name));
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
