/** Writes a definition as a command. Equal definitions give equal words, and the words parse to the same definition. */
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
 * FT.ALTER can put a field `weight` behind a text field, where FT.CREATE would read it as an option. This keyword of our own
 * stands before such a field.
 */
export const NEXT_FIELD = '__NEXT_FIELD__';

const KEYWORDS: readonly string[] = [...FIELD_FLAGS, 'WEIGHT', 'PHONETIC', 'SEPARATOR', NEXT_FIELD];
const LAST_FLAGS: readonly FieldFlag[] = ['SORTABLE', 'UNF', 'NOINDEX'];
const FLAGS_IN_ORDER = [...FIELD_FLAGS.filter((flag) => !LAST_FLAGS.includes(flag)), ...LAST_FLAGS];

export type Word = string | number;

export const commandOf = (words: readonly Word[]): Buffer[] =>
  words.map((word) => Buffer.from(`${word}`, 'latin1'));

/** An option with its value, or nothing. */
export const optional = (name: string, value: Word | undefined): Word[] =>
  value === undefined ? [] : [name, value];

/** An option with the number of its values before them. */
export const listed = (name: string, words: readonly Word[]): Word[] => [name, words.length, ...words];

/** The flags that a field has, in the order in which FT.CREATE accepts them. */
export const flagWordsOf = (has: (flag: FieldFlag) => boolean): Word[] => FLAGS_IN_ORDER.filter(has);

const isKeyword = (word: Word = ''): boolean => KEYWORDS.includes(`${word}`.toUpperCase());

/** Joins the words of fields. */
export const schemaOf = (fields: readonly (readonly Word[])[]): Word[] => [
  'SCHEMA',
  ...fields.flatMap((words) => (isKeyword(words[0]) ? [NEXT_FIELD, ...words] : words)),
];

export const wordsOf = (definition: Definition): Buffer[] =>
  commandOf([...headOf(definition), ...schemaOf(definition.fields.map(wordsOfField))]);

/** Commands that RediSearch understands too: an FT.ALTER begins wherever `wordsOf` has `NEXT_FIELD`. */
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
  // valkey-search does not know EPSILON.
  if (epsilon !== HNSW_PRESET.epsilon) words.push('EPSILON', epsilon);
  return listed(algorithm, words);
}
