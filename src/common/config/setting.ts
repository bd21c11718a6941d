/**
 * The type of a setting: its kind, limits and default. `schema.ts` is written with these types.
 *
 * The name of a setting in a `Config` includes its unit (`heartbeatMs`). The option, the key in a file and the
 * environment variable do not (`--heartbeat`, `"heartbeat"`, `PIAZZA_HEARTBEAT`).
 */
import type { Address } from '../address.ts';

export const groups = [
  'Network',
  'Security',
  'Replication',
  'Liveness',
  'Storage',
  'Slaves',
  'Logs',
  'Output',
  'Advanced',
] as const;

/** A default that depends on another setting. */
export type Derived =
  /**
   * A port at a fixed distance from another one. It is 0 (chosen by the system) if that port is 0 or the sum is above
   * 65535.
   */
  | { readonly derive: 'sum'; readonly of: string; readonly plus: number }
  | { readonly derive: 'same'; readonly of: string }
  /** A directory within `folder`, named after the value of the other setting. */
  | { readonly derive: 'below'; readonly of: string; readonly folder: string }
  /** A default that is looked up in `values` by the given value of the other setting, which is optional. */
  | {
      readonly derive: 'by';
      readonly of: string;
      readonly values: Readonly<Record<string, string>>;
      readonly otherwise: string;
    };

interface Common {
  /** The option without its dashes. */
  readonly option: string;
  /** An older name, which works wherever the option does: on the command line, in the environment and in files. */
  readonly alias?: string;
  readonly group: (typeof groups)[number];
  /** What the setting is: a phrase for `--help`. */
  readonly what: string;
  /** The reasons for its default and limits: a sentence or two for docs/settings.md. */
  readonly why: string;
  /** The default that users are shown, if the program applies one itself. */
  readonly shownPreset?: string;
}

export interface IntegerSetting extends Common {
  readonly kind: 'integer';
  readonly preset?: number | Extract<Derived, { derive: 'sum' }>;
  /** The setting has no default. It may be omitted, and is then undefined. */
  readonly isOptional?: true;
  readonly min: number;
  readonly max: number;
  readonly unit?: 'ms' | 'bytes';
  readonly powerOfTwo?: true;
  /** The value is in bytes, and may have a Redis unit: `100mb`. */
  readonly isMemoryValue?: true;
}

export interface IntegerOrAllSetting extends Common {
  readonly kind: 'integer-or-all';
  readonly preset: number | 'all';
  readonly min: number;
  readonly max: number;
}

export interface TextSetting extends Common {
  readonly kind: 'text';
  /** Without a default, the setting must be given, unless it is optional. */
  readonly preset?: string | Extract<Derived, { derive: 'same' | 'below' }>;
  /** The setting may be left out, and then has no value at all. */
  readonly isOptional?: true;
  readonly form: TextForm;
}

export type TextForm = 'host' | 'bind' | 'path' | 'name' | 'ports' | 'redis-version' | 'password';

export interface ChoiceSetting extends Common {
  readonly kind: 'choice';
  readonly choices: readonly string[];
  readonly preset?: string | Extract<Derived, { derive: 'by' }>;
  /** The setting may be omitted, and is then undefined. */
  readonly isOptional?: true;
}

export interface FlagSetting extends Common {
  readonly kind: 'flag';
  readonly preset: boolean;
}

export interface AddressesSetting extends Common {
  readonly kind: 'addresses';
  readonly preset: readonly string[];
  readonly max: number;
  /** Also accepts an IPv6 address without brackets, as Redis writes it. */
  readonly isAsRedis?: true;
  /** Also accepts a host alone. Its port is then 0. */
  readonly isPortOptional?: true;
}

export interface HostsSetting extends Common {
  readonly kind: 'hosts';
  readonly preset?: undefined;
  readonly isOptional: true;
  readonly max: number;
}

export interface NamesSetting extends Common {
  readonly kind: 'names';
  readonly preset: readonly string[];
  readonly max: number;
}

/** A list of short texts of one form. */
interface WordsSetting extends Common {
  readonly kind: 'words';
  readonly preset?: undefined;
  readonly isOptional: true;
  readonly max: number;
  readonly syntax: RegExp;
  /** What one word looks like, as in "must be …". */
  readonly wanted: string;
}

/** Settings that may be given several times. */
export type ListSetting = AddressesSetting | HostsSetting | NamesSetting | WordsSetting;

export const isListSetting = (setting: Setting): setting is ListSetting =>
  ['addresses', 'hosts', 'names', 'words'].includes(setting.kind);

export type Setting =
  | IntegerSetting
  | IntegerOrAllSetting
  | TextSetting
  | ChoiceSetting
  | FlagSetting
  | ListSetting;

export type Value = number | string | boolean | readonly (Address | string)[];

interface Values {
  integer: number;
  'integer-or-all': number | 'all';
  text: string;
  flag: boolean;
  addresses: readonly Address[];
  hosts: readonly string[];
  names: readonly string[];
  words: readonly string[];
}

type ValueOf<S extends Setting> =
  | (S extends { choices: readonly (infer Choice)[] } ? Choice : Values[Exclude<S['kind'], 'choice'>])
  | (S extends { isOptional: true } ? undefined : never);

export type Settings = Readonly<Record<string, Setting>>;

export type ConfigOf<S extends Settings> = { readonly [Name in keyof S]: ValueOf<S[Name]> };

/** Whether the program cannot start without this setting. */
export const isRequired = (setting: Setting): boolean =>
  setting.preset === undefined && !('isOptional' in setting);

export const optionOf = ({ option }: Setting): string => `--${option}`;

export const VARIABLE_PREFIX = 'PIAZZA_';

/** The option and its alias, without dashes. */
export const namesOf = ({ option, alias }: Setting): readonly string[] =>
  alias === undefined ? [option] : [option, alias];

export const variablesOf = (setting: Setting): readonly string[] =>
  namesOf(setting).map((option) => variableOf({ option }));

export const variableOf = ({ option }: { readonly option: string }): string =>
  VARIABLE_PREFIX + option.toUpperCase().replaceAll('-', '_');
