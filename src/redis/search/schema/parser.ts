/** Parses FT.CREATE and FT.ALTER, with the errors of RediSearch. The parser does not know which indexes exist. */
import { CommandError } from '../../keyspace/command-error.ts';
import { searchError, searchLimit, unparsableSchema, unsupported } from '../errors.ts';
import { filterOf } from '../expressions/index-filter.ts';
import { lowerCaseOf } from '../text/case.ts';
import { Arguments } from '../results/arguments.ts';
import {
  type IndexSchema,
  type Field,
  INDEX_OPTIONS,
  type IndexOption,
  STOPWORDS_PRESET,
  isIndexedText,
} from './index-schema.ts';
import { accepted } from './keywords.ts';
import { parseField } from './field-parser.ts';
import { LANGUAGE_PRESET, languageNamed, refuseUnsupportedLanguage } from './languages.ts';
import { argsOf, SCAN_OPTIONS, SKIP_SCAN, SYNONYMS } from './create-command.ts';
import { Synonyms } from './synonyms.ts';
import { checkPathLength, pathOf } from '../paths.ts';

/** RediSearch's limits on the number of fields. */
export const FIELDS_MAX = 1024;
export const TEXT_FIELDS_MAX = 128;
/** An index with more text fields than this shows MAXTEXTFIELDS in FT.INFO. */
const NARROW_TEXT_FIELDS_MAX = 32;

/** The number of prefixes is limited because every written key is compared with every prefix. */
export const PREFIXES_MAX = 1024;
/** The size limit of a schema, which is parsed without a pause and kept on the heap. */
export const BYTES_MAX = 256 << 10;
const ARG_OVERHEAD_BYTES = 8;

const SETTINGS = [
  'ON',
  'FILTER',
  'LANGUAGE',
  'LANGUAGE_FIELD',
  'SCORE',
  'SCORE_FIELD',
  'PAYLOAD_FIELD',
] as const;

/** The arguments of FT.CREATE that precede SCHEMA. */
interface Head {
  readonly settings: Partial<Record<(typeof SETTINGS)[number], string>>;
  readonly lists: Partial<Record<'PREFIX' | 'STOPWORDS', readonly string[]>>;
  readonly options: Set<IndexOption>;
  readonly extras?: Pick<IndexSchema, 'synonyms' | 'initialScan'>;
}

/** Parses FT.CREATE. @throws CommandError if the command is invalid. */
export function parseSchema(command: readonly Buffer[]): IndexSchema {
  const schema = parseExceptSynonyms(command);
  schema.synonyms?.groupsByWord();
  return schema;
}

function parseExceptSynonyms(command: readonly Buffer[]): IndexSchema {
  checkSize(command);
  const args = new Arguments(command.slice(1));
  const name = args.text('FT.CREATE');
  const schema = schemaOf(name, parseHead(args));
  const refused = accepted(args, 'TEMPORARY', 'INDEXALL');
  if (refused !== undefined) throw unsupported(refused);
  if (args.remaining === 0) throw searchError('No schema found');
  if (!args.accept('SCHEMA')) throw searchError(`Unknown argument \`${args.text('FT.CREATE')}\``);
  if (args.remaining === 0) throw searchError('Fields arguments are missing');
  const whole = withFields(schema, args);
  // Compiling the filter finds its syntax errors.
  filterOf(whole);
  return whole;
}

/** Parses an FT.CREATE of the catalog. Another version may have stored an invalid one, which gets a `parseError`. */
export function parseStoredSchema(name: string, command: readonly Buffer[]): IndexSchema {
  try {
    return parseExceptSynonyms(command);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    const empty = schemaOf(name, { settings: {}, lists: {}, options: new Set() });
    return { ...empty, prefixes: prefixesIn(command), parseError: unparsableSchema(error) };
  }
}

/** The prefixes decide who may see and drop an index. If they cannot be read, that takes the right to all keys. */
function prefixesIn(command: readonly Buffer[]): readonly string[] {
  try {
    const { PREFIX: prefixes = [] } = parseHead(new Arguments(command.slice(2))).lists;
    if (prefixes.length > 0) return prefixes;
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
  }
  return [''];
}

/** Returns the schema with an FT.ALTER applied. @throws CommandError if the command is invalid. */
export function alteredBy(schema: IndexSchema, command: readonly Buffer[]): IndexSchema {
  checkSize(command);
  const args = new Arguments(command.slice(2));
  // The index is built anew, so older documents get the added fields all the same.
  args.accept(SKIP_SCAN);
  if (!args.accept('SCHEMA')) throw searchError('ALTER must be followed by SCHEMA');
  if (!args.accept('ADD')) throw searchError('Unknown action passed to ALTER SCHEMA');
  if (args.remaining === 0) throw searchError('No fields provided');
  return withFields(schema.initialScan === 'skipped' ? { ...schema, initialScan: 'unwanted' } : schema, args);
}

function parseHead(args: Arguments): Head {
  const { settings, lists, options }: Head = { settings: {}, lists: {}, options: new Set() };
  let extras: Head['extras'] = args.accept(SYNONYMS)
    ? { synonyms: Synonyms.ofText(args.text(SYNONYMS)) }
    : {};
  if (args.accept(SCAN_OPTIONS.unwanted)) extras = { ...extras, initialScan: 'unwanted' };
  while (true) {
    while (args.accept(SKIP_SCAN)) extras = { ...extras, initialScan: 'skipped' };
    const option = accepted(args, ...INDEX_OPTIONS);
    if (option !== undefined) options.add(option);
    if (option === 'NOOFFSETS') options.add('NOHL');
    // NOSCOREIDX and ASYNC are ignored, as in RediSearch.
    if (option !== undefined || accepted(args, 'NOSCOREIDX', 'ASYNC')) continue;
    const name = accepted(args, 'PREFIX', 'STOPWORDS', ...SETTINGS);
    if (name === undefined) return { settings, lists, options, extras };
    if (name === 'PREFIX' || name === 'STOPWORDS') lists[name] = args.list(name).texts();
    else settings[name] = args.text(name);
  }
}

function schemaOf(name: string, { settings, lists, options, extras }: Head): IndexSchema {
  const { PREFIX: prefixes = [], STOPWORDS: stopwords } = lists;
  if (prefixes.length > PREFIXES_MAX) throw searchLimit(`an index has at most ${PREFIXES_MAX} prefixes`);
  return {
    name,
    keyType: keyTypeOf(settings.ON),
    prefixes: prefixes.length === 0 ? [''] : prefixes,
    filter: settings.FILTER,
    score: scoreOf(settings.SCORE),
    scoreField: settings.SCORE_FIELD,
    language: languageOf(settings.LANGUAGE),
    languageField: settings.LANGUAGE_FIELD,
    payloadField: settings.PAYLOAD_FIELD,
    options,
    stopwords: stopwords === undefined ? STOPWORDS_PRESET : new Set(stopwords.map(lowerCaseOf).sort()),
    fields: [],
    ...extras,
  };
}

function keyTypeOf(text = 'HASH'): IndexSchema['keyType'] {
  const type = text.toUpperCase();
  if (type !== 'HASH' && type !== 'JSON') throw searchError(`Invalid rule type: ${text}`);
  return type;
}

function scoreOf(text = '1'): number {
  const score = Number.parseFloat(text);
  if (!(score >= 0 && score <= 1)) throw searchError('Invalid score');
  return Math.abs(score);
}

function languageOf(text = LANGUAGE_PRESET): string {
  refuseUnsupportedLanguage(text);
  const language = languageNamed(text);
  if (language === undefined) throw searchError('Invalid language');
  return language;
}

function withFields(before: IndexSchema, args: Arguments): IndexSchema {
  const fields = [...before.fields];
  while (args.remaining > 0) {
    if (fields.length === FIELDS_MAX) throw searchError(`Schema is limited to ${FIELDS_MAX} fields`);
    const field = parseField(args, before.keyType, fields);
    if (before.keyType === 'JSON') checkPath(field, before.name);
    fields.push(field);
  }
  const texts = fields.filter(isIndexedText).length;
  if (texts > TEXT_FIELDS_MAX) throw searchError(`Schema is limited to ${TEXT_FIELDS_MAX} TEXT fields`);
  const options = new Set(before.options);
  if (texts > NARROW_TEXT_FIELDS_MAX && !options.has('NOFIELDS')) options.add('MAXTEXTFIELDS');
  const schema = { ...before, options, fields };
  // The stored form may be longer than the command, and must pass the size check when it is parsed later.
  checkSize(argsOf(schema));
  return schema;
}

/**
 * Like RediSearch, validates only the paths of vector fields and of indexed text fields with an alias. Any other
 * malformed path matches nothing.
 */
function checkPath(field: Field, index: string): void {
  const { kind, identifier, name } = field;
  const isChecked = kind === 'VECTOR' || (isIndexedText(field) && name !== identifier);
  checkPathLength(identifier);
  if (isChecked && pathOf(identifier) === undefined) {
    throw searchError(`Invalid JSONPath '${identifier}' in attribute '${name}' in index '${index}'`);
  }
}

export function checkSize(command: readonly Buffer[]): void {
  const bytes = command.reduce((sum, arg) => sum + arg.length + ARG_OVERHEAD_BYTES, 0);
  if (bytes > BYTES_MAX)
    throw searchLimit(`the definition of an index has at most ${BYTES_MAX >> 10} KiB, with its synonyms`);
}
