/**
 * Parses the *label queries*: TS.QUERYINDEX, TS.MGET, TS.MRANGE and TS.MREVRANGE. Every function throws a
 * `CommandError`.
 */
import { argument } from '../../../keyspace/data.ts';
import { isKeyword } from '../../../resp/parse/keyword.ts';
import { type Aggregator, aggregatorNamed } from '../aggregators.ts';
import { refusal } from '../opening.ts';
import { Options } from '../options.ts';
import { type RangeQuery, rangeQueryIn } from '../ranges/query.ts';
import { widthOf } from '../ranges/selection.ts';
import { filterOf, type LabelFilter } from './filter.ts';

export interface Grouping {
  readonly label: Buffer;
  readonly reducer: Aggregator;
}

/** The labels that the reply has for each series. */
export type Shown = 'all' | readonly Buffer[];

export type LabelQuery = { readonly filter: LabelFilter } & (
  | { readonly kind: 'keys' }
  | { readonly kind: 'last'; readonly shown: Shown; readonly isLatest: boolean }
  | {
      readonly kind: 'range';
      readonly shown: Shown;
      readonly range: RangeQuery;
      readonly grouping: Grouping | undefined;
      /** Whether the reply leaves out the series without samples. */
      readonly excludesEmpty: boolean;
    }
);

/** The options that end the names after SELECTED_LABELS. */
const KEYWORDS = [
  'aggregation',
  'limit',
  'groupby',
  'reduce',
  'filter_by_value',
  'filter_by_ts',
  'count',
  'excludeempty',
];

const SELECTED_MAX = 50;

const NO_REDUCERS: ReadonlySet<Aggregator> = new Set(['first', 'last', 'twa']);

/** `args` begins with the command's name. */
export function labelQueryIn(args: readonly Buffer[]): LabelQuery {
  const name = argument(args, 0);
  if (isKeyword(name, 'ts.queryindex')) return { kind: 'keys', filter: filterOf(args.slice(1)) };
  return isKeyword(name, 'ts.mget')
    ? lastQueryIn(args)
    : rangesQueryIn(args, isKeyword(name, 'ts.mrevrange'));
}

/** `TS.MGET [LATEST] [WITHLABELS | SELECTED_LABELS name …] FILTER expression …` */
function lastQueryIn(args: readonly Buffer[]): LabelQuery {
  const all = new Options(args, 1);
  const filterAt = all.indexOf('filter');
  if (filterAt === -1) throw all.tooFew;
  const options = new Options(args.slice(0, filterAt), 1);
  const shown = shownIn(options);
  return { kind: 'last', shown, isLatest: options.has('latest'), filter: filterOf(args.slice(filterAt + 1)) };
}

/**
 * `TS.MRANGE from to … [EXCLUDEEMPTY] FILTER expression … [GROUPBY label REDUCE reducer]`, with the options of
 * TS.RANGE and TS.MGET.
 */
function rangesQueryIn(args: readonly Buffer[], isReversed: boolean): LabelQuery {
  const all = new Options(args, 3);
  const filterAt = all.indexOf('filter');
  const leading = filterAt === -1 ? args : args.slice(0, filterAt);
  const range = rangeQueryIn(leading, 1, isReversed);
  if (filterAt === -1) throw refusal('missing FILTER argument');
  const options = new Options(leading, 3);
  const shown = shownIn(options);
  const groupAt = all.indexOf('groupby');
  if (groupAt >= 0 && groupAt < filterAt) throw refusal('GROUPBY should always come after filter');
  const expressions = args.slice(filterAt + 1, groupAt === -1 ? args.length : groupAt);
  if (expressions.length === 0) throw refusal('missing labels for filter argument');
  const filter = filterOf(expressions);
  const excludesEmpty = options.has('excludeempty');
  if (excludesEmpty && groupAt >= 0) throw refusal('EXCLUDEEMPTY is not allowed with GROUPBY');
  const grouping = groupAt === -1 ? undefined : groupingIn(all, range);
  return { kind: 'range', filter, shown, range, grouping, excludesEmpty };
}

function groupingIn(options: Options, range: RangeQuery): Grouping {
  const given = options.after('groupby', 4) ?? [];
  if (given.length !== 3 || !isKeyword(argument(given, 1), 'reduce')) throw options.tooFew;
  const reducer = aggregatorNamed(argument(given, 2).toString('latin1', 0, 16));
  if (reducer === undefined || NO_REDUCERS.has(reducer)) throw refusal('Invalid reducer type');
  if (widthOf(range) > 1) throw refusal('GROUPBY is not allowed when multiple aggregators are specified');
  return { label: argument(given, 0), reducer };
}

function shownIn(options: Options): Shown {
  const given = options.after('selected_labels', SELECTED_MAX + 1);
  if (given === undefined) return options.has('withlabels') ? 'all' : [];
  if (options.has('withlabels')) throw refusal('cannot accept WITHLABELS and SELECT_LABELS together');
  const end = given.findIndex((arg) => KEYWORDS.some((word) => isKeyword(arg, word)));
  const names = end === -1 ? given : given.slice(0, end);
  if (names.length > SELECTED_MAX) throw refusal('reached max size for SELECT_LABELS');
  if (names.length === 0) throw refusal('SELECT_LABELS should have at least 1 parameter');
  return names;
}
