/** Parses the options that FT.SEARCH and FT.AGGREGATE share, and builds the query request from them. */
import type { SearchSettings } from '../../keyspace/configured.ts';
import { type IndexSchema, isPhonetic, type TextField } from '../schema/index-schema.ts';
import { languageNamed, refuseUnsupportedLanguage } from '../schema/languages.ts';
import { searchError, searchLimit, unsupported } from '../errors.ts';
import type { MatchOptions } from '../matching/matches.ts';
import { type Expander, EXPANDERS } from '../matching/options.ts';
import { accepted } from '../schema/keywords.ts';
import { scorerNamed } from '../matching/scorers.ts';
import { parseQuery } from '../query/parser.ts';
import { type Query, childrenOf } from '../query/query.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { Arguments } from './arguments.ts';
import { flat } from '../../../common/util/add-to.ts';
import { DEFAULT_SCORERS } from '../settings.ts';

const DIALECT_MAX = 4;

/** From this dialect on, a JSON path gives all its matches. */
const MULTI_VALUE_DIALECT = 3;

/** Parameter names are limited in length, because filling a `Map` with very long string keys takes quadratic time. */
const PARAMETER_NAME_BYTES_MAX = 4096;

const FLAGS = [
  'INORDER',
  'VERBATIM',
  'NOSTOPWORDS',
  'NOCONTENT',
  'WITHSCORES',
  'ADDSCORES',
  'WITHSORTKEYS',
  'WITHPAYLOADS',
] as const;

export type QueryFlag = (typeof FLAGS)[number];

/** The options that have been read so far. */
export interface QueryOptions {
  readonly text: string;
  readonly flags: Set<QueryFlag>;
  readonly params: Map<string, Buffer>;
  dialect?: number;
  timeoutMs?: number;
  isExpanded?: boolean;
  isCounted?: boolean;
  inKeys?: readonly string[];
  inFields?: readonly string[];
  slop?: number;
  language?: string;
  scorer?: string;
  expander?: Expander;
  payload?: Buffer;
}

export interface QueryRequest {
  readonly query: Query;
  readonly matchOptions: MatchOptions;
  readonly flags: ReadonlySet<QueryFlag>;
  readonly dialect: number;
  readonly timeoutMs: number | undefined;
  /** Whether FORMAT EXPAND was given. */
  readonly isExpanded: boolean;
  /** Whether a JSON path gives all its matches, and not only the first. */
  readonly isMultiValued: boolean;
  /** False with WITHOUTCOUNT, which is the default of dialect 4. */
  readonly isCounted: boolean;
  /** The names of the result properties that hold vector distances. */
  readonly distanceNames: readonly string[];
}

export interface Limit {
  readonly offset: number;
  readonly count: number;
}

type Reader = (args: Arguments, options: QueryOptions) => unknown;

const refused = (name: string): [string, Reader] => [
  name,
  () => {
    throw unsupported(name);
  },
];

const GENERAL_OPTIONS: ReadonlyMap<string, Reader> = new Map<string, Reader>([
  ['PARAMS', readParams],
  ['DIALECT', readDialect],
  ['TIMEOUT', readTimeout],
  ['FORMAT', readFormat],
  ...['WITHRAWIDS', '_NUM_SSTRING', '_REQUIRED_FIELDS', 'BM25STD_TANH_FACTOR'].map(refused),
]);

const QUERY_OPTIONS: ReadonlyMap<string, Reader> = new Map<string, Reader>([
  ...GENERAL_OPTIONS,
  ...FLAGS.map((flag): [string, Reader] => [flag, (_, { flags }) => flags.add(flag)]),
  ['INKEYS', (args, options) => (options.inKeys = args.list('INKEYS').texts())],
  ['INFIELDS', (args, options) => (options.inFields = args.list('INFIELDS').texts())],
  ['SLOP', (args, options) => (options.slop = Math.trunc(args.double('SLOP')))],
  ['LANGUAGE', (args, options) => (options.language = args.text('LANGUAGE'))],
  ['SCORER', (args, options) => (options.scorer = args.text('SCORER'))],
  ['PAYLOAD', (args, options) => (options.payload = args.bytes('PAYLOAD'))],
  ['WITHCOUNT', (_, options) => (options.isCounted = true)],
  ['WITHOUTCOUNT', (_, options) => (options.isCounted = false)],
  ['EXPANDER', readExpander],
  refused('EXPLAINSCORE'),
]);

/** Consumes the query text, which is the first argument after the index name. */
export function readQueryText(args: Arguments): QueryOptions {
  if (args.remaining === 0) throw searchError('No query string provided');
  return { text: args.text('query'), flags: new Set(), params: new Map() };
}

const readerOf =
  (readers: ReadonlyMap<string, Reader>) =>
  (args: Arguments, options: QueryOptions): boolean => {
    const read = readers.get(args.keyword);
    if (read === undefined) return false;
    args.skip();
    read(args, options);
    return true;
  };

/** Reads the next option if it is common to FT.SEARCH and FT.AGGREGATE. Returns false otherwise. */
export const readQueryOption = readerOf(QUERY_OPTIONS);

/** Like `readQueryOption`, but only for the options that may also follow a step of FT.AGGREGATE. */
export const readGeneralOption = readerOf(GENERAL_OPTIONS);

/** Reads what follows the word LIMIT. */
export function readLimit(args: Arguments, countMax: number, { maxSearchResults }: SearchSettings): Limit {
  if (args.remaining < 2) throw searchError('LIMIT requires two arguments');
  const offset = args.acceptCount();
  const count = args.acceptCount();
  if (offset === undefined || count === undefined) throw searchError('LIMIT needs two numeric arguments');
  if (count > countMax) throw searchError(`LIMIT exceeds maximum of ${countMax}`);
  if (count > 0 && offset > maxSearchResults)
    throw searchError(`OFFSET exceeds maximum of ${maxSearchResults}`);
  return { offset, count };
}

function readParams(args: Arguments, { params }: QueryOptions): void {
  const list = args.list('PARAMS');
  if (params.size > 0)
    throw searchError('Multiple PARAMS are not allowed. Parameters can be defined only once');
  if (list.remaining === 0 || list.remaining % 2 === 1)
    throw searchError('Parameters must be specified in PARAM VALUE pairs');
  while (list.remaining > 0) {
    const name = list.text('PARAMS');
    if (name.length > PARAMETER_NAME_BYTES_MAX)
      throw searchLimit(`the name of a parameter has at most ${PARAMETER_NAME_BYTES_MAX} bytes`);
    if (params.has(name)) throw searchError(`Duplicate parameter \`${name}\``);
    params.set(name, list.bytes('PARAMS'));
  }
}

function readDialect(args: Arguments, options: QueryOptions): void {
  if (args.remaining === 0) throw searchError('Need an argument for DIALECT');
  const dialect = args.acceptCount() ?? 0;
  if (dialect < 1 || dialect > DIALECT_MAX)
    throw searchError(`DIALECT requires a non negative integer >=1 and <= ${DIALECT_MAX}`);
  if (options.isExpanded === true && dialect < MULTI_VALUE_DIALECT)
    throw searchError(`EXPAND format requires dialect ${MULTI_VALUE_DIALECT} or greater`);
  options.dialect = dialect;
}

function readTimeout(args: Arguments, options: QueryOptions): void {
  if (args.remaining === 0) throw searchError('Need argument for TIMEOUT');
  const timeoutMs = args.acceptCount();
  if (timeoutMs === undefined) throw searchError('TIMEOUT requires a non negative integer');
  options.timeoutMs = timeoutMs;
}

function readExpander(args: Arguments, options: QueryOptions): void {
  const expander = accepted(args, ...EXPANDERS);
  if (expander === undefined) throw unsupported(`EXPANDER ${args.text('EXPANDER')}`);
  options.expander = expander;
}

function readFormat(args: Arguments, options: QueryOptions): void {
  if (args.remaining === 0) throw searchError('Need an argument for FORMAT');
  options.isExpanded = args.accept('EXPAND');
  if (!options.isExpanded && !args.accept('STRING'))
    throw searchError(`FORMAT ${args.text('FORMAT')} is not supported`);
}

/** Parses the query once all options are read. A document must also match each of the `filters`. */
export function queryRequestOf(
  options: QueryOptions,
  schema: IndexSchema,
  settings: SearchSettings,
  filters: readonly Query[] = [],
): QueryRequest {
  const {
    text,
    flags,
    params,
    timeoutMs,
    inKeys,
    dialect = settings.defaultDialect,
    isExpanded = false,
  } = options;
  const matchOptions = matchOptionsOf(options, schema, settings);
  if (isExpanded && schema.keyType !== 'JSON') throw searchError('EXPAND format is only supported with JSON');
  const hasStopwords = !flags.has('NOSTOPWORDS');
  const parsed = parseQuery(text, { schema, dialect, params, hasStopwords, settings });
  return {
    query: filtered(parsed, inKeys === undefined ? filters : [{ kind: 'keys', keys: inKeys }, ...filters]),
    matchOptions,
    flags,
    dialect,
    timeoutMs,
    isExpanded,
    isMultiValued: isExpanded || dialect >= MULTI_VALUE_DIALECT,
    isCounted: options.isCounted ?? dialect < DIALECT_MAX,
    distanceNames: distanceNamesOf(parsed),
  };
}

function matchOptionsOf(options: QueryOptions, schema: IndexSchema, settings: SearchSettings): MatchOptions {
  const { flags, payload, slop = -1, inFields = [] } = options;
  const scorerName = options.scorer ?? DEFAULT_SCORERS[settings.defaultScorer] ?? '';
  if (options.language !== undefined) refuseUnsupportedLanguage(options.language);
  const language = options.language === undefined ? schema.language : languageNamed(options.language);
  if (language === undefined) throw searchError('No such language');
  const scorer = scorerNamed(scorerName);
  if (scorer === undefined) throw searchError(`No such scorer ${scorerName}`);
  return {
    language,
    scorer,
    payload,
    expander: options.expander,
    synonyms: schema.synonyms,
    hasSounds: schema.fields.some(isPhonetic),
    isVerbatim: flags.has('VERBATIM'),
    isInOrder: flags.has('INORDER'),
    slop: slop < 0 ? undefined : slop,
    textFields: inFields.length === 0 ? undefined : textFieldsNamed(schema, inFields),
  };
}

function textFieldsNamed({ fields }: IndexSchema, names: readonly string[]): readonly TextField[] {
  const wanted = KeyMap.of(names);
  return fields.filter((field): field is TextField => field.kind === 'TEXT' && wanted.has(field.name));
}

/**
 * Adds the filters to the query's root intersection, since scores depend on the shape of the tree. With KNN they are
 * applied as a pre-filter.
 */
function filtered(query: Query, filters: readonly Query[]): Query {
  if (filters.length === 0) return query;
  if (query.kind === 'nearest') {
    const children = query.filter.kind === 'all' ? filters : [...filters, query.filter];
    return { ...query, filter: { kind: 'intersection', children } };
  }
  if (query.kind === 'intersection') return { ...query, children: [...filters, ...query.children] };
  return { kind: 'intersection', children: [...filters, query] };
}

function distanceNamesOf(query: Query): readonly string[] {
  const below = flat(childrenOf(query).map(distanceNamesOf));
  return 'distanceName' in query && query.distanceName !== undefined ? [query.distanceName, ...below] : below;
}
