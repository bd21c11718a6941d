/**
 * Chooses the value of each setting: from the command line, the environment, the file, or the default, in this order.
 *
 *     --port 1 ───────┐
 *     PIAZZA_PORT=2 ──┤ the first one given ─► check ─► defaults ─► relations ─► config, or all complaints
 *     { "port": 3 } ──┘
 *
 * All values are checked against the same schema, and an error message ("complaint") quotes the setting as the user
 * wrote it. An unknown name is an error on the command line and in the file. Other programs use the environment too,
 * so there it is an error only if it is very close to a known name, and otherwise a warning.
 */
import { invariant, unreachable } from '../invariant.ts';
import { contradictionIn, fieldsIn } from '../util/json-fields.ts';
import { type Address, parseAddress, PORT_MAX } from '../address.ts';
import { messageOf } from '../util/thrown.ts';
import { type Exists, isFromPlatform, meant } from './normalization.ts';
import { isTypoOf, nearest } from './nearest.ts';
import { coordinationFindings, type Findings, slaveFindings } from './relations.ts';
import {
  CONFIG_OPTION,
  configFile,
  type Configs,
  otherVariables,
  type ProgramName,
  programs,
} from './schema.ts';
import {
  type Derived,
  isRequired,
  namesOf,
  optionOf,
  type Setting,
  type Settings,
  type Value,
  VARIABLE_PREFIX,
  variableOf,
  variablesOf,
} from './setting.ts';
import { parseValue } from './value.ts';

export interface Sources {
  /** Maps each option, without its dashes, to its value, or to all its values if it was repeated. */
  readonly commandLine: Readonly<Record<string, string | readonly string[]>>;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly file?: { readonly name: string; readonly text: string };
  /** Maps each option to its value in a `redis.conf`. */
  readonly lines?: ReadonlyMap<string, FoundValue>;
  /**
   * Tells whether a file or a directory has exactly this name. If omitted, blanks and quotes around a path are always
   * stripped.
   */
  readonly exists?: Exists;
}

export type Resolution<Name extends ProgramName> =
  | { readonly kind: 'config'; readonly config: Configs[Name]; readonly warnings: readonly string[] }
  | { readonly kind: 'complaints'; readonly complaints: readonly string[] };

export function resolve<Name extends ProgramName>(program: Name, sources: Sources): Resolution<Name> {
  const { settings } = programs[program];
  const file = sources.file && contentOf(sources.file);
  if (typeof file === 'string') return { kind: 'complaints', complaints: [file] };
  const complaints = [
    ...unknownOptions(settings, Object.keys(sources.commandLine)),
    ...(file === undefined ? [] : unknownKeys(settings, file)),
    ...mistypedVariables(sources.env),
  ];
  const given = new Map<string, Value>();
  for (const [name, setting] of Object.entries(settings)) {
    const found = valueIn(setting, lookUp(setting, sources, file));
    if ('complaint' in found) complaints.push(found.complaint);
    else if (found.value !== undefined) given.set(name, found.value);
    else if (isRequired(setting)) complaints.push(missing(setting));
  }
  if (complaints.length > 0) return { kind: 'complaints', complaints };

  // Every setting of this program is in `given` or gets its default, and each value has been checked.
  const config = withDefaults(settings, given) as unknown as Configs[Name];
  const found = findingsOn(program, config);
  if (found.complaints.length > 0) return { kind: 'complaints', complaints: found.complaints };
  const warnings = [...unknownVariables(sources.env), ...contradictions(sources.file), ...found.warnings];
  return { kind: 'config', config, warnings };
}

function contradictions(file: Sources['file']): readonly string[] {
  const twice = file && contradictionIn(fieldsIn(file.text));
  return twice === undefined ? [] : [`${file?.name ?? ''}: "${twice}" is there twice: the last one counts`];
}

interface Content {
  readonly name: string;
  readonly entries: ReadonlyMap<string, unknown>;
}

/** Parses the settings file. A string result is an error message. */
function contentOf({ name, text }: Sources['file'] & object): Content | string {
  let content: unknown;
  try {
    content = JSON.parse(text);
  } catch (error) {
    return `${name}: not valid JSON: ${messageOf(error)}`;
  }
  return typeof content !== 'object' || content === null || Array.isArray(content)
    ? `${name}: must contain a single JSON object with settings`
    : { name, entries: new Map(Object.entries(content)) };
}

export interface FoundValue {
  readonly raw: unknown;
  /** The setting as the user wrote it: `--port abc`, `PIAZZA_PORT=abc`, `piazza.json: "port": "abc"`. */
  readonly place: string;
}

/** The values given for a setting and its alias, from the first source that has any. */
function lookUp(setting: Setting, sources: Sources, file: Content | undefined): readonly FoundValue[] {
  const readers = [
    (option: string) => onCommandLine(setting, option, sources),
    (option: string) => inEnvironment(setting, option, sources),
    (option: string) => file && inFile(setting, option, file, sources),
    (option: string) => sources.lines?.get(option),
  ];
  const bySource = readers.map((read) => namesOf(setting).flatMap((option) => read(option) ?? []));
  return bySource.find((found) => found.length > 0) ?? [];
}

const isNever: Exists = () => false;

function onCommandLine(
  setting: Setting,
  option: string,
  { commandLine, exists = isNever }: Sources,
): FoundValue | undefined {
  const typed = Object.hasOwn(commandLine, option) ? commandLine[option] : undefined;
  if (typed === undefined) return undefined;
  const texts = (typeof typed === 'string' ? [typed] : typed).map((text) => meant(setting, text, exists));
  return {
    raw: typeof typed === 'string' ? texts[0] : texts,
    place: texts
      .map((text) => `--${option} ${shown(setting, text)}`)
      .join(' ')
      .trimEnd(),
  };
}

function inEnvironment(
  setting: Setting,
  option: string,
  { env, exists = isNever }: Sources,
): FoundValue | undefined {
  const variable = variableOf({ option });
  const value = env[variable];
  if (value === undefined || isFromPlatform(variable, value)) return undefined;
  const text = meant(setting, value, exists);
  return { raw: text, place: `${variable}=${shown(setting, text)}` };
}

function inFile(
  setting: Setting,
  option: string,
  file: Content,
  { exists = isNever }: Sources,
): FoundValue | undefined {
  if (!file.entries.has(option)) return undefined;
  const written = file.entries.get(option);
  const plain = (one: unknown): unknown => (typeof one === 'string' ? meant(setting, one, exists) : one);
  const raw = Array.isArray(written) ? written.map(plain) : plain(written);
  return { raw, place: `${file.name}: "${option}": ${shown(setting, JSON.stringify(written))}` };
}

/** Parses the values that were given for a setting. It is an error if an option and its alias have different values. */
function valueIn(
  setting: Setting,
  found: readonly FoundValue[],
): { readonly value: Value | undefined } | { readonly complaint: string } {
  const values: Value[] = [];
  for (const { raw, place } of found) {
    const parsed = parseValue(setting, raw);
    if (parsed.kind === 'complaint') return { complaint: `${place}: ${parsed.text}` };
    values.push(parsed.value);
  }
  if (new Set(values.map((value) => JSON.stringify(value))).size <= 1) return { value: values[0] };
  const places = found.map(({ place }) => place).join(' and ');
  return { complaint: `${places} are the same setting with different values: remove one of them` };
}

/** A value as it is quoted in messages. Passwords are masked, so that they never reach a log. */
const shown = (setting: Setting, text: string): string =>
  setting.kind === 'text' && setting.form === 'password' && text !== '' ? '…' : text;

const missing = (setting: Setting): string =>
  `${optionOf(setting)} or ${variableOf(setting)} is required: ${setting.what}`;

function unknownOptions(settings: Settings, options: readonly string[]): readonly string[] {
  const known = [...Object.values(settings).flatMap(namesOf), CONFIG_OPTION, 'help', 'version'];
  return options
    .filter((option) => !known.includes(option))
    .map((option) => {
      const dashes = option.length === 1 ? '-' : '--';
      return `unknown option ${dashes}${option}${didYouMean(option, known, '--')}`;
    });
}

function unknownKeys(settings: Settings, { name: file, entries }: Content): readonly string[] {
  const known = Object.values(settings).flatMap(namesOf);
  return [...entries.keys()]
    .filter((name) => !known.includes(name))
    .map((name) => `${file}: unknown setting "${name}"${didYouMean(name, known, '')}`);
}

/** The settings file that the command line or the environment names, or a complaint. */
export function configFileIn(
  sources: Omit<Sources, 'file'>,
): { readonly name: string | undefined } | { readonly complaint: string } {
  const found = valueIn(configFile, lookUp(configFile, sources, undefined));
  return 'complaint' in found ? found : { name: found.value as string | undefined }; // A path is a text.
}

/** The `PIAZZA_*` variables that none of our programs know, each with the known ones of which it is a typo. */
function unknownIn(env: Sources['env']): readonly { name: string; meanings: readonly string[] }[] {
  const known = [
    ...Object.values(programs).flatMap(({ settings }) => Object.values(settings).flatMap(variablesOf)),
    variableOf({ option: CONFIG_OPTION }),
    ...otherVariables,
  ];
  const bare = (name: string): string => name.slice(VARIABLE_PREFIX.length);
  return Object.entries(env)
    .filter(([name]) => name.startsWith(VARIABLE_PREFIX) && !known.includes(name))
    .filter(([name, value = '']) => !isFromPlatform(name, value))
    .map(([name]) => ({ name, meanings: known.filter((one) => isMeant(bare(name), bare(one))) }));
}

/** Other names for the password count as typos, since a server that ignores them lets everybody in. */
const isMeant = (typed: string, known: string): boolean =>
  isTypoOf(typed, known) || (known === 'PASSWORD' && ['PASS', 'REQUIREPASS'].includes(typed));

const mistypedVariables = (env: Sources['env']): readonly string[] =>
  unknownIn(env)
    .filter(({ meanings }) => meanings.length > 0)
    .map(
      ({ name, meanings }) =>
        `unknown variable ${name}; did you mean ${nearest(name, meanings) ?? [...new Set(meanings)].join(' or ')}?`,
    );

/** Warns of the unknown `PIAZZA_*` variables that are no typos, and so may belong to another program. */
export const unknownVariables = (env: Sources['env']): readonly string[] =>
  unknownIn(env)
    .filter(({ meanings }) => meanings.length === 0)
    .map(({ name }) => `unknown variable ${name} is ignored`);

function didYouMean(word: string, known: readonly string[], dashes: string): string {
  const near = nearest(word, known);
  return near === undefined ? '' : `; did you mean ${dashes}${near}?`;
}

/**
 * Fills in the defaults. A default may derive from another setting's default, so this repeats until all are resolved.
 */
function withDefaults(
  settings: Settings,
  given: ReadonlyMap<string, Value>,
): Readonly<Record<string, Value>> {
  const values = new Map(given);
  const waiting = Object.entries(settings).filter(
    ([name, { preset }]) => !given.has(name) && preset !== undefined,
  );
  for (let rounds = 0; waiting.some(([name]) => !values.has(name)); rounds += 1) {
    invariant(rounds <= waiting.length, 'a default does not derive from itself');
    for (const [name, setting] of waiting) {
      const value = defaultOf(setting, values);
      if (value !== undefined) values.set(name, value);
    }
  }
  return Object.freeze(Object.fromEntries(values));
}

function defaultOf(setting: Setting, values: ReadonlyMap<string, Value>): Value | undefined {
  const { preset } = setting;
  if (setting.kind === 'addresses') return setting.preset.map(addressOf);
  if (setting.kind === 'names') return setting.preset;
  if (preset !== undefined && typeof preset !== 'object') return preset;
  invariant(
    preset !== undefined && !Array.isArray(preset),
    () => `${optionOf(setting)} was checked to be there`,
  );
  return derived(preset as Derived, values); // Anything that is neither a plain value nor a list is derived.
}

function derived(preset: Derived, values: ReadonlyMap<string, Value>): Value | undefined {
  const base = values.get(preset.of);
  if (base === undefined) return preset.derive === 'by' ? preset.otherwise : undefined;
  switch (preset.derive) {
    case 'sum': {
      const sum = Number(base) + preset.plus;
      return base === 0 || sum > PORT_MAX ? 0 : sum;
    }
    case 'same':
      return base;
    case 'below':
      invariant(typeof base === 'string', () => `a folder is named by a text: ${preset.of}`);
      return `${preset.folder}/${base}`;
    case 'by':
      return (typeof base === 'object' ? undefined : preset.values[`${base}`]) ?? preset.otherwise;
    default:
      return unreachable(preset);
  }
}

function addressOf(text: string): Address {
  const address = parseAddress(text);
  invariant(address !== undefined, () => `a default address is one: ${text}`);
  return address;
}

function findingsOn<Name extends ProgramName>(program: Name, config: Configs[Name]): Findings {
  // The compiler does not know that the program's name determines the type of its config.
  if (program === 'coordination-server')
    return coordinationFindings(config as Configs['coordination-server']);
  if (program === 'slave-server') return slaveFindings(config as Configs['slave-server']);
  return { complaints: [], warnings: [] };
}
