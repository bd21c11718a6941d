/**
 * Serializes an index schema as an FT.CREATE command. Equal schemas give identical commands, which parse back
 * to the same schema.
 */
import {
  type IndexSchema,
  type Field,
  FIELD_FLAGS,
  type FieldFlag,
  HNSW_PRESET,
  INDEX_OPTIONS,
  isPhonetic,
  STOPWORDS_PRESET,
  type VectorField,
} from './index-schema.ts';
import { LANGUAGE_PRESET } from './languages.ts';
import type { Synonyms } from './synonyms.ts';

/**
 * A Piazza-only keyword that precedes a field whose name is also an option. For example, FT.ALTER can add a field
 * called `weight` after a text field, where FT.CREATE would mistake the name for the WEIGHT option.
 */
export const NEXT_FIELD = '__NEXT_FIELD__';

/** A Piazza-only option of FT.CREATE. It is valid only directly after the name of the index. */
export const SYNONYMS = '__SYNONYMS__';

export const SKIP_SCAN = 'SKIPINITIALSCAN';

/** The options for a schema's `initialScan`. Only Piazza has the second. */
export const SCAN_OPTIONS = { skipped: SKIP_SCAN, unwanted: '__UNWANTED_SCAN__' } as const;

export const PHONETIC: readonly string[] = ['PHONETIC', 'dm:en'];

const KEYWORDS: readonly string[] = [...FIELD_FLAGS, 'WEIGHT', 'PHONETIC', 'SEPARATOR', NEXT_FIELD];
const LAST_FLAGS: readonly FieldFlag[] = ['SORTABLE', 'UNF', 'NOINDEX'];
const FLAGS_IN_ORDER = [...FIELD_FLAGS.filter((flag) => !LAST_FLAGS.includes(flag)), ...LAST_FLAGS];

export type Arg = string | number;

export const commandOf = (args: readonly Arg[]): Buffer[] =>
  args.map((arg) => Buffer.from(`${arg}`, 'latin1'));

/** The option name and its value, or no arguments if the value is undefined. */
export const optional = (name: string, value: Arg | undefined): Arg[] =>
  value === undefined ? [] : [name, value];

/** An option in the form `NAME count value…`. */
export const listed = (name: string, args: readonly Arg[]): Arg[] => [name, args.length, ...args];

/** The flags that a field has, in the order in which FT.CREATE accepts them. */
export const flagArgsOf = (has: (flag: FieldFlag) => boolean): Arg[] => FLAGS_IN_ORDER.filter(has);

const isKeyword = (arg: Arg = ''): boolean => KEYWORDS.includes(`${arg}`.toUpperCase());

/** Builds the SCHEMA clause from the arguments of each field. */
export const schemaOf = (fields: readonly (readonly Arg[])[]): Arg[] => [
  'SCHEMA',
  ...fields.flatMap((args) => (isKeyword(args[0]) ? [NEXT_FIELD, ...args] : args)),
];

export const argsOf = (schema: IndexSchema): Buffer[] =>
  commandOf([...headOf(schema), ...schemaOf(schema.fields.map(argsOfField))]);

/**
 * Serializes a schema as commands that RediSearch also accepts: where `argsOf` would emit `NEXT_FIELD`, a new
 * FT.ALTER begins instead, and each group of synonyms gets an FT.SYNUPDATE.
 */
export function portableCommandsOf(schema: IndexSchema): Buffer[][] {
  const commands = [[[...headOf({ ...schema, synonyms: undefined, initialScan: undefined }), 'SCHEMA']]];
  for (const field of schema.fields) {
    if (field.place > 0 && isKeyword(field.identifier))
      commands.push([['FT.ALTER', schema.name, 'SCHEMA', 'ADD']]);
    commands.at(-1)?.push(argsOfField(field));
  }
  for (const [group, words] of schema.synonyms?.wordsByGroup() ?? [])
    commands.push([
      ['FT.SYNUPDATE', schema.name, group],
      words[0]?.toUpperCase() === SKIP_SCAN ? [SKIP_SCAN] : [],
      [...words],
    ]);
  return commands.map((parts) => commandOf(parts.flat()));
}

const hasSynonyms = (command: readonly Buffer[]): boolean => command[2]?.toString('latin1') === SYNONYMS;

/** Puts synonyms into an FT.CREATE that has none. */
export const withSynonyms = (command: readonly Buffer[], synonyms: Synonyms | undefined): readonly Buffer[] =>
  command.toSpliced(2, 0, ...commandOf(optional(SYNONYMS, synonyms?.text)));

/** `command` must come from `argsOf`. */
export const withoutSynonyms = (command: readonly Buffer[]): readonly Buffer[] =>
  hasSynonyms(command) ? command.toSpliced(2, 2) : command;

/** `command` must come from `argsOf`. An index that is restored or moved gets all documents, but still spares them in a drop. */
export function withInitialScan(command: readonly Buffer[]): readonly Buffer[] {
  const at = hasSynonyms(command) ? 4 : 2;
  const isSkipped = command[at]?.toString('latin1') === SKIP_SCAN;
  return isSkipped ? command.with(at, Buffer.from(SCAN_OPTIONS.unwanted)) : command;
}

function headOf(schema: IndexSchema): Arg[] {
  const { name, keyType, prefixes, language, score, options, stopwords } = schema;
  return [
    'FT.CREATE',
    name,
    ...optional(SYNONYMS, schema.synonyms?.text),
    ...(schema.initialScan === undefined ? [] : [SCAN_OPTIONS[schema.initialScan]]),
    'ON',
    keyType,
    ...listed('PREFIX', prefixes),
    ...optional('FILTER', schema.filter),
    ...(language === LANGUAGE_PRESET ? [] : ['LANGUAGE', language]),
    ...optional('LANGUAGE_FIELD', schema.languageField),
    ...(score === 1 ? [] : ['SCORE', score]),
    ...optional('SCORE_FIELD', schema.scoreField),
    ...optional('PAYLOAD_FIELD', schema.payloadField),
    ...INDEX_OPTIONS.filter((option) => options.has(option)),
    ...(stopwords === STOPWORDS_PRESET ? [] : listed('STOPWORDS', [...stopwords])),
  ];
}

function argsOfField(field: Field): Arg[] {
  const { identifier, name, kind, flags } = field;
  const alias = name === identifier ? [] : ['AS', name];
  return [identifier, ...alias, kind, ...settingsOf(field), ...flagArgsOf((flag) => flags.has(flag))];
}

function settingsOf(field: Field): Arg[] {
  if (field.kind === 'TEXT')
    return [...(field.weight === 1 ? [] : ['WEIGHT', field.weight]), ...(isPhonetic(field) ? PHONETIC : [])];
  if (field.kind === 'TAG' && field.separator !== '') return ['SEPARATOR', field.separator];
  return field.kind === 'VECTOR' ? argsOfVector(field) : [];
}

function argsOfVector(field: VectorField): Arg[] {
  const { algorithm, type, dimensions, metric, m, efConstruction, efRuntime, epsilon } = field;
  const args = ['TYPE', type, 'DIM', dimensions, 'DISTANCE_METRIC', metric];
  if (algorithm === 'HNSW') args.push('M', m, 'EF_CONSTRUCTION', efConstruction, 'EF_RUNTIME', efRuntime);
  if (algorithm === 'SVS-VAMANA')
    args.push(
      'GRAPH_MAX_DEGREE',
      m,
      'CONSTRUCTION_WINDOW_SIZE',
      efConstruction,
      'SEARCH_WINDOW_SIZE',
      efRuntime,
    );
  // The default EPSILON is omitted, because valkey-search does not support the parameter.
  if (epsilon !== HNSW_PRESET.epsilon) args.push('EPSILON', epsilon);
  return listed(algorithm, args);
}
