/** The arguments of FT.SEARCH. */
import { KeyMap } from '../../../common/util/key-map.ts';
import type { SearchSettings } from '../../keyspace/configured.ts';
import { type IndexSchema, fieldNamed } from '../schema/index-schema.ts';
import { searchError, searchLimit, unsupported } from '../errors.ts';
import type { Query } from '../query/query.ts';
import { Arguments } from './arguments.ts';
import { readGeoFilter, readNumericFilter } from './filters.ts';
import {
  type FieldStyle,
  fieldStylesOf,
  readHighlight,
  readSummarize,
  type StyleOption,
} from './highlight-options.ts';
import { isHidden, type Property, readProperties } from './loading.ts';
import {
  type Limit,
  type QueryRequest,
  queryRequestOf,
  readLimit,
  readQueryOption,
  readQueryText,
} from './query-options.ts';

const LIMIT_PRESET: Limit = { offset: 0, count: 10 };

/** The limit on FILTER, GEOFILTER, HIGHLIGHT and SUMMARIZE options together, since each needs a schema look-up. */
const REPEATED_OPTIONS_MAX = 1024;

export interface SortBy {
  /** The name of an index field or of a vector distance. */
  readonly name: string;
  readonly isDescending: boolean;
}

/** The parts of each document that the reply includes. */
export interface Content {
  readonly properties: readonly Property[];
  /** Whether the whole document follows the properties, as it does without RETURN. */
  readonly isWhole: boolean;
  readonly styles: readonly FieldStyle[];
}

export interface SearchRequest extends QueryRequest {
  readonly limit: Limit;
  readonly sortBy: SortBy | undefined;
  readonly content: Content | undefined;
}

interface SearchOptions {
  readonly schema: IndexSchema;
  readonly settings: SearchSettings;
  readonly filters: Query[];
  readonly styles: StyleOption[];
  limit: Limit;
  sortBy?: SortBy;
  returned?: readonly Property[];
}

type Reader = (args: Arguments, options: SearchOptions) => unknown;

const READERS: ReadonlyMap<string, Reader> = new Map<string, Reader>([
  [
    'LIMIT',
    (args, options) => (options.limit = readLimit(args, options.settings.maxSearchResults, options.settings)),
  ],
  ['SORTBY', readSortBy],
  ['RETURN', (args, options) => (options.returned = readProperties(args.list('RETURN'), 'RETURN'))],
  ['FILTER', (args, { filters, schema }) => filters.push(readNumericFilter(args, schema))],
  ['GEOFILTER', (args, { filters, schema }) => filters.push(readGeoFilter(args, schema))],
  ['HIGHLIGHT', (args, { styles }) => styles.push(readHighlight(args))],
  ['SUMMARIZE', (args, { styles }) => styles.push(readSummarize(args))],
]);

/** `argv` is the whole command, including the command name and the index name. */
export function parseSearch(
  argv: readonly Buffer[],
  schema: IndexSchema,
  settings: SearchSettings,
): SearchRequest {
  const args = new Arguments(argv.slice(2));
  const shared = readQueryText(args);
  const options: SearchOptions = { schema, settings, filters: [], styles: [], limit: LIMIT_PRESET };
  while (args.remaining > 0) if (!readQueryOption(args, shared)) readSearchOption(args, options);
  if (shared.flags.has('ADDSCORES')) throw searchError('ADDSCORES is not supported on FT.SEARCH');
  const request = queryRequestOf(shared, schema, settings, options.filters);
  const { limit, sortBy, returned } = options;
  if (sortBy !== undefined && limit.count > 0) checkSortBy(sortBy, request, schema);
  const hasContent = limit.count > 0 && returned?.length !== 0 && !shared.flags.has('NOCONTENT');
  return { limit, sortBy, content: hasContent ? contentOf(options, request) : undefined, ...request };
}

function readSearchOption(args: Arguments, options: SearchOptions): void {
  const { keyword } = args;
  if (keyword === 'GROUPBY')
    throw searchError('option `GROUPBY` is mutually exclusive with simple (i.e. search) options');
  if (['LOAD', 'APPLY', 'WITHCURSOR'].includes(keyword)) throw unsupported(`${keyword} in FT.SEARCH`);
  const read = READERS.get(keyword);
  if (read === undefined) throw args.unknown();
  args.skip();
  read(args, options);
  if (options.filters.length + options.styles.length > REPEATED_OPTIONS_MAX)
    throw searchLimit(
      `a search has at most ${REPEATED_OPTIONS_MAX} FILTER, GEOFILTER, HIGHLIGHT and SUMMARIZE options in total`,
    );
}

function readSortBy(args: Arguments, options: SearchOptions): void {
  if (options.sortBy !== undefined) throw searchError('Multiple SORTBY steps are not allowed');
  if (args.remaining === 0) throw searchError('Bad SORTBY arguments');
  options.sortBy = { name: args.text('SORTBY'), isDescending: !args.accept('ASC') && args.accept('DESC') };
  if (args.accept('MAX')) throw searchError('SORTBY MAX is not supported by FT.SEARCH');
}

function checkSortBy({ name }: SortBy, { distanceNames }: QueryRequest, schema: IndexSchema): void {
  if (!distanceNames.includes(name) && fieldNamed(schema, name) === undefined)
    throw searchError(`Property \`${name}\` not loaded nor in schema`);
}

/** Distances and the sort key come first, whatever the order of RETURN is. */
function contentOf(options: SearchOptions, { distanceNames, isMultiValued }: QueryRequest): Content {
  const { schema, sortBy, returned } = options;
  const leading = sortBy === undefined ? distanceNames : [...distanceNames, sortBy.name];
  const byName = new KeyMap<Property | undefined, string>();
  for (const name of leading) byName.set(name, undefined);
  if (returned !== undefined)
    for (const { names } of options.styles) for (const name of names) byName.set(name, undefined);
  for (const property of returned ?? leading.map((name) => ({ source: name, name })))
    byName.set(property.name, byName.get(property.name) ?? property);
  const properties = byName.list().filter((property) => property !== undefined);
  const styles = options.styles.length === 0 ? [] : fieldStylesOf(options.styles, returned, schema);
  return {
    properties: properties.filter(({ name }) => !isHidden(schema, name)),
    isWhole: returned === undefined,
    // Highlighting or summarizing would corrupt the JSON text of a path's matches.
    styles: isMultiValued && schema.keyType === 'JSON' ? [] : styles,
  };
}
