/**
 * Serializes an index definition as an FT.CREATE command. Equal definitions give identical commands, which parse back
 * to the same definition.
 */
import {
  type Definition,
  type Field,
  FIELD_FLAGS,
  type FieldFlag,
  HNSW_PRESET,
  INDEX_OPTIONS,
  STOPWORDS_PRESET,
  type VectorField,
} from './definition.ts';
import { LANGUAGE_PRESET } from './languages.ts';

/**
 * A Piazza-only keyword that precedes a field whose name is also an option. For example, FT.ALTER can add a field
 * called `weight` after a text field, where FT.CREATE would mistake the name for the WEIGHT option.
 */
export const NEXT_FIELD = '__NEXT_FIELD__';

const KEYWORDS: readonly string[] = [...FIELD_FLAGS, 'WEIGHT', 'PHONETIC', 'SEPARATOR', NEXT_FIELD];
const LAST_FLAGS: readonly FieldFlag[] = ['SORTABLE', 'UNF', 'NOINDEX'];
const FLAGS_IN_ORDER = [...FIELD_FLAGS.filter((flag) => !LAST_FLAGS.includes(flag)), ...LAST_FLAGS];

export type Word = string | number;

export const commandOf = (words: readonly Word[]): Buffer[] =>
  words.map((word) => Buffer.from(`${word}`, 'latin1'));

/** The option name and its value, or no arguments if the value is undefined. */
export const optional = (name: string, value: Word | undefined): Word[] =>
  value === undefined ? [] : [name, value];

/** An option in the form `NAME count value…`. */
export const listed = (name: string, words: readonly Word[]): Word[] => [name, words.length, ...words];

/** The flags that a field has, in the order in which FT.CREATE accepts them. */
export const flagWordsOf = (has: (flag: FieldFlag) => boolean): Word[] => FLAGS_IN_ORDER.filter(has);

const isKeyword = (word: Word = ''): boolean => KEYWORDS.includes(`${word}`.toUpperCase());

/** Builds the SCHEMA clause from the arguments of each field. */
export const schemaOf = (fields: readonly (readonly Word[])[]): Word[] => [
  'SCHEMA',
  ...fields.flatMap((words) => (isKeyword(words[0]) ? [NEXT_FIELD, ...words] : words)),
];

export const wordsOf = (definition: Definition): Buffer[] =>
  commandOf([...headOf(definition), ...schemaOf(definition.fields.map(wordsOfField))]);

/**
 * Serializes a definition as commands that RediSearch also accepts: where `wordsOf` would emit `NEXT_FIELD`, a new
 * FT.ALTER begins instead.
 */
export function portableCommandsOf(definition: Definition): Buffer[][] {
  const commands = [[[...headOf(definition), 'SCHEMA']]];
  for (const field of definition.fields) {
    if (field.place > 0 && isKeyword(field.identifier))
      commands.push([['FT.ALTER', definition.name, 'SCHEMA', 'ADD']]);
    commands.at(-1)?.push(wordsOfField(field));
  }
  return commands.map((parts) => commandOf(parts.flat()));
}

function headOf(definition: Definition): Word[] {
  const { name, keyType, prefixes, language, score, options, stopwords } = definition;
  return [
    'FT.CREATE',
    name,
    'ON',
    keyType,
    ...listed('PREFIX', prefixes),
    ...optional('FILTER', definition.filter),
    ...(language === LANGUAGE_PRESET ? [] : ['LANGUAGE', language]),
    ...optional('LANGUAGE_FIELD', definition.languageField),
    ...(score === 1 ? [] : ['SCORE', score]),
    ...optional('SCORE_FIELD', definition.scoreField),
    ...optional('PAYLOAD_FIELD', definition.payloadField),
    ...INDEX_OPTIONS.filter((option) => options.has(option)),
    ...(stopwords === STOPWORDS_PRESET ? [] : listed('STOPWORDS', [...stopwords])),
  ];
}

function wordsOfField(field: Field): Word[] {
  const { identifier, name, kind, flags } = field;
  const alias = name === identifier ? [] : ['AS', name];
  return [identifier, ...alias, kind, ...settingsOf(field), ...flagWordsOf((flag) => flags.has(flag))];
}

function settingsOf(field: Field): Word[] {
  if (field.kind === 'TEXT' && field.weight !== 1) return ['WEIGHT', field.weight];
  if (field.kind === 'TAG' && field.separator !== '') return ['SEPARATOR', field.separator];
  return field.kind === 'VECTOR' ? wordsOfVector(field) : [];
}

function wordsOfVector(field: VectorField): Word[] {
  const { algorithm, type, dimensions, metric, m, efConstruction, efRuntime, epsilon } = field;
  const words = ['TYPE', type, 'DIM', dimensions, 'DISTANCE_METRIC', metric];
  if (algorithm === 'HNSW') words.push('M', m, 'EF_CONSTRUCTION', efConstruction, 'EF_RUNTIME', efRuntime);
  // The default EPSILON is omitted, because valkey-search does not support the parameter.
  if (epsilon !== HNSW_PRESET.epsilon) words.push('EPSILON', epsilon);
  return listed(algorithm, words);
}
