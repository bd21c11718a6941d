/** The arguments of FT.AGGREGATE. The names of properties and the arguments of reducers are checked when the pipeline is built. */
import type { SearchSettings } from '../../keyspace/configured.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import { searchError, searchLimit, unsupported } from '../errors.ts';
import { asciiLowerCaseOf } from '../expressions/functions/strings.ts';
import { checkExpressionBytes } from '../expressions/parser.ts';
import { Arguments } from '../results/arguments.ts';
import { type Property, readProperties } from '../results/loading.ts';
import {
  type QueryOptions,
  type QueryRequest,
  queryRequestOf,
  readGeneralOption,
  readLimit,
  readQueryOption,
  readQueryText,
} from '../results/query-options.ts';

export interface SortKey {
  readonly name: string;
  isDescending: boolean;
}

/**
 * A SORTBY/LIMIT step. As in RediSearch, a SORTBY and a LIMIT with no GROUPBY between them merge into one step, at the
 * position of whichever comes first.
 */
export interface Arrangement {
  readonly kind: 'arrange';
  keys?: readonly SortKey[];
  offset: number;
  count: number;
  /** Whether LIMIT was given. If not, `count` comes from SORTBY's MAX or is the default. */
  hasLimit: boolean;
}

export interface Reduction {
  readonly reducer: string;
  readonly args: readonly string[];
  readonly name: string;
}

export interface GroupBy {
  readonly kind: 'group';
  readonly names: readonly string[];
  readonly reductions: readonly Reduction[];
}

export type PipelineStep =
  | { readonly kind: 'load'; readonly properties: readonly Property[] | 'all' }
  | { readonly kind: 'apply'; readonly expression: string; readonly name: string }
  | { readonly kind: 'filter'; readonly expression: string }
  /** The combined score of FT.HYBRID becomes a property. */
  | { readonly kind: 'score'; readonly name: string }
  | GroupBy
  | Arrangement;

export interface Plan {
  readonly steps: PipelineStep[];
  cursor: { readonly count: number; readonly maxIdleMs: number } | undefined;
}

export type AggregateRequest = QueryRequest &
  Readonly<Plan> & {
    /** Set by WITHCOUNT. All documents are then read for the total, whatever the limits are. */
    readonly countsAll: boolean;
  };

export const SORTED_COUNT_PRESET = 10;
const CURSOR_COUNT_PRESET = 1000;
const SORT_KEYS_MAX = 8;

/** Each GROUPBY can nest the reply one level deeper, and a gateway rejects a reply that is nested too deeply. */
export const GROUPINGS_MAX = 16;

/**
 * The maximum number of arguments of all steps together. A query cannot pause while it builds its pipeline, or while
 * one result passes through the pipeline.
 */
const STEP_ARGUMENTS_MAX = 16_384;

export function parseAggregate(
  argv: readonly Buffer[],
  schema: IndexSchema,
  settings: SearchSettings,
): AggregateRequest {
  const args = new Arguments(argv.slice(2));
  const options = readQueryText(args);
  const plan: Plan = { steps: [], cursor: undefined };
  while (readQueryOption(args, options) || readPlanOption(args, plan, settings));
  if (['RETURN', 'HIGHLIGHT', 'SUMMARIZE'].includes(args.keyword))
    throw searchError(`${args.keyword} is not supported on FT.AGGREGATE`);
  if (options.flags.has('WITHPAYLOADS')) throw unsupported('WITHPAYLOADS of FT.AGGREGATE');
  const countsAll = options.isCounted === true;
  // DIALECT 4 implies WITHOUTCOUNT only if it comes before the pipeline steps.
  options.isCounted ??= (options.dialect ?? settings.defaultDialect) < 4;
  readSteps(args, plan, { options, settings });
  return Object.assign(plan, { countsAll }, queryRequestOf(options, schema, settings));
}

/** `readOwn` reads an option of the command itself, and returns false if the next argument is none. */
export function readSteps(
  args: Arguments,
  plan: Plan,
  { options, settings }: { readonly options: QueryOptions; readonly settings: SearchSettings },
  readOwn = (): boolean => false,
): void {
  let stepArguments = 0;
  while (args.remaining > 0) {
    const { remaining } = args;
    const isOwn = readOwn();
    if (!isOwn && readGeneralOption(args, options)) continue;
    if (!isOwn && !readPlanOption(args, plan, settings)) plan.steps.push(readStep(args));
    stepArguments += remaining - args.remaining;
    if (stepArguments > STEP_ARGUMENTS_MAX)
      throw searchLimit(`the steps of FT.AGGREGATE have at most ${STEP_ARGUMENTS_MAX} arguments`);
  }
  if (plan.steps.filter(({ kind }) => kind === 'group').length > GROUPINGS_MAX)
    throw searchLimit(`FT.AGGREGATE has at most ${GROUPINGS_MAX} GROUPBY steps`);
  checkExpressionBytes(
    plan.steps.reduce((sum, step) => sum + ('expression' in step ? step.expression.length : 0), 0),
  );
}

/** The SORTBY/LIMIT step after the last GROUPBY, if any. */
export function lastArrangementOf(steps: readonly PipelineStep[]): Arrangement | undefined {
  const last = steps.findLast(({ kind }) => kind === 'arrange' || kind === 'group');
  return last?.kind === 'arrange' ? last : undefined;
}

/** The SORTBY/LIMIT step before the first GROUPBY, if any. */
export function firstArrangementOf(steps: readonly PipelineStep[]): Arrangement | undefined {
  const first = steps.find(({ kind }) => kind === 'arrange' || kind === 'group');
  return first?.kind === 'arrange' ? first : undefined;
}

export function openArrangement({ steps }: Plan): Arrangement {
  const last = lastArrangementOf(steps);
  if (last !== undefined) return last;
  const added: Arrangement = { kind: 'arrange', offset: 0, count: SORTED_COUNT_PRESET, hasLimit: false };
  steps.push(added);
  return added;
}

/**
 * Reads LIMIT, SORTBY or WITHCURSOR, which may appear anywhere. Returns false if the next argument is none of these.
 */
function readPlanOption(args: Arguments, plan: Plan, settings: SearchSettings): boolean {
  if (args.accept('LIMIT')) {
    const limit = readLimit(args, settings.maxAggregateResults, settings);
    Object.assign(openArrangement(plan), limit, { hasLimit: true });
  } else if (args.accept('SORTBY')) readSortBy(args, openArrangement(plan));
  else if (args.accept('WITHCURSOR')) plan.cursor = readCursor(args, settings);
  else return false;
  return true;
}

function readCursor(args: Arguments, { cursorMaxIdleMs }: SearchSettings): Plan['cursor'] {
  const cursor = { count: CURSOR_COUNT_PRESET, maxIdleMs: cursorMaxIdleMs };
  while (true) {
    if (args.accept('COUNT')) cursor.count = args.integer('COUNT', 1);
    else if (args.accept('MAXIDLE')) cursor.maxIdleMs = Math.min(args.integer('MAXIDLE', 1), cursorMaxIdleMs);
    else return cursor;
  }
}

function readSortBy(args: Arguments, arrangement: Arrangement): void {
  if (arrangement.keys !== undefined)
    throw searchError('Multiple SORTBY steps are not allowed. Sort multiple fields in a single step');
  const keys: SortKey[] = [];
  for (const arg of args.list('SORTBY').texts()) {
    const last = keys.at(-1);
    if (arg.startsWith('@')) keys.push({ name: arg.slice(1), isDescending: false });
    else if (!/^(?:ASC|DESC)$/i.test(arg)) throw searchError(`MISSING ASC or DESC after sort field (${arg})`);
    else if (last !== undefined) last.isDescending = arg.toUpperCase() === 'DESC';
    if (keys.length > SORT_KEYS_MAX) throw searchError(`Cannot sort by more than ${SORT_KEYS_MAX} fields`);
  }
  arrangement.keys = keys;
  if (args.accept('MAX')) arrangement.count = args.integer('MAX') || SORTED_COUNT_PRESET;
}

function readStep(args: Arguments): PipelineStep {
  if (args.accept('GROUPBY')) return readGroupBy(args);
  if (args.accept('LOAD')) return { kind: 'load', properties: readLoad(args) };
  if (args.accept('FILTER')) return { kind: 'filter', expression: args.text('APPLY/FILTER') };
  if (!args.accept('APPLY')) throw args.unknown();
  const expression = args.text('APPLY/FILTER');
  if (!args.accept('AS')) return { kind: 'apply', expression, name: expression };
  if (args.remaining === 0) throw searchError('AS needs argument');
  return { kind: 'apply', expression, name: args.text('AS') };
}

function readLoad(args: Arguments): readonly Property[] | 'all' {
  if (args.accept('*')) return 'all';
  if (!Number.isInteger(Number(args.keyword)))
    throw searchError('Bad arguments for LOAD: Expected number of fields or `*`');
  return readProperties(args.list('LOAD'), 'LOAD');
}

function readGroupBy(args: Arguments): GroupBy {
  const texts = args.list('GROUPBY').texts();
  const bare = texts.find((arg) => !arg.startsWith('@'));
  if (bare !== undefined)
    throw searchError(`Bad arguments for GROUPBY: Unknown property \`${bare}\`. Did you mean \`@${bare}\`?`);
  const reductions: Reduction[] = [];
  while (reductions.length < STEP_ARGUMENTS_MAX && args.accept('REDUCE'))
    reductions.push(readReduction(args));
  return { kind: 'group', names: texts.map((arg) => arg.slice(1)), reductions };
}

function readReduction(args: Arguments): Reduction {
  const reducer = args.text('REDUCE');
  const texts = args.list(reducer).texts();
  if (args.accept('AS')) return { reducer, args: texts, name: args.text('AS') };
  checkExpressionBytes(texts.reduce((sum, arg) => sum + arg.length, reducer.length));
  const name = `__generated_alias${reducer}${texts.map((arg) => arg.replace(/^@+/, '')).join(',')}`;
  return { reducer, args: texts, name: asciiLowerCaseOf(name) };
}
