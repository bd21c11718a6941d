/**
 * The arguments of FT.HYBRID: a text query, a vector query, how their scores are combined, and steps as in FT.AGGREGATE.
 *
 *     FT.HYBRID index SEARCH query … VSIM @field $vector … [COMBINE RRF | LINEAR …] [step | option] …
 */
import type { SearchSettings } from '../../keyspace/configured.ts';
import {
  type AggregateRequest,
  lastArrangementOf,
  openArrangement,
  type PipelineStep,
  type Plan,
  readSteps,
} from '../aggregation/request.ts';
import { searchError, unsupported } from '../errors.ts';
import type { Nearest, Query } from '../query/query.ts';
import { Arguments } from '../results/arguments.ts';
import type { Property } from '../results/loading.ts';
import { type QueryOptions, queryRequestOf } from '../results/query-options.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import { type Combination, COMBINATION_PRESET, readCombination } from './combination.ts';
import { checkNoVector, readVectorPart, vectorQueryOf } from './vector-part.ts';

/** As an `AggregateRequest`, it has the text query. Its `distanceNames` are all names that YIELD_SCORE_AS gives. */
export interface HybridRequest extends AggregateRequest {
  readonly vectorQuery: Query;
  readonly metric: Nearest['field']['metric'];
  readonly combination: Combination;
  readonly textScoreName: string | undefined;
  readonly vectorScoreName: string | undefined;
}

const DIALECT_MIN = 2;
const SCORE = '__score';

const NO_DIALECT = searchError(
  'DIALECT is not supported in FT.HYBRID or any of its subqueries. Please check the documentation on search-default-dialect configuration.',
);

export function parseHybrid(
  argv: readonly Buffer[],
  schema: IndexSchema,
  settings: SearchSettings,
): HybridRequest {
  const args = new Arguments(argv.slice(2));
  const { options, textScoreName } = readTextPart(args);
  const dialect = Math.max(DIALECT_MIN, settings.defaultDialect);
  const vectorPart = readVectorPart(args);
  const { plan, combination } = readTail(args, options, settings);
  const request = queryRequestOf({ ...options, dialect }, schema, settings);
  checkNoVector(request.query, 'SEARCH');
  const context = { schema, dialect, params: options.params, hasStopwords: true, settings };
  const vectorScoreName = vectorPart.scoreName;
  const names = [textScoreName, vectorScoreName, combination.scoreName];
  return {
    ...request,
    query: withoutTagScores(request.query),
    ...vectorQueryOf(vectorPart, combination.window, context),
    steps: withLoadsFirst(plan.steps, combination),
    cursor: undefined,
    countsAll: true,
    distanceNames: names.filter((name) => name !== undefined),
    combination,
    textScoreName,
    vectorScoreName,
  };
}

/** As in RediSearch, tags only filter here. */
function withoutTagScores(query: Query): Query {
  if (query.kind === 'tags') return { ...query, weight: 0 };
  if ('children' in query) return { ...query, children: query.children.map(withoutTagScores) };
  return 'child' in query ? { ...query, child: withoutTagScores(query.child) } : query;
}

function readTextPart(args: Arguments): { options: QueryOptions; textScoreName: string | undefined } {
  if ((args.acceptCount() ?? 2) !== 2) throw searchError('FT.HYBRID currently supports only two subqueries');
  if (!args.accept('SEARCH')) throw searchError('SEARCH keyword is required');
  if (args.remaining === 0) throw searchError('No query string provided for SEARCH');
  const options: QueryOptions = {
    text: args.text('SEARCH'),
    flags: new Set(),
    params: new Map(),
    scorer: 'BM25STD',
  };
  let textScoreName: string | undefined;
  while (args.remaining > 0 && args.keyword !== 'VSIM') {
    if (args.accept('SCORER')) options.scorer = args.text('SCORER');
    else if (args.accept('YIELD_SCORE_AS')) textScoreName = args.text('YIELD_SCORE_AS');
    else throw args.keyword === 'DIALECT' ? NO_DIALECT : args.unknown('SEARCH');
  }
  return { options, textScoreName };
}

function readTail(
  args: Arguments,
  options: QueryOptions,
  settings: SearchSettings,
): { plan: Plan; combination: Combination } {
  const plan: Plan = { steps: [], cursor: undefined };
  const own = { combination: COMBINATION_PRESET, isSorted: true };
  readSteps(args, plan, { options, settings }, () => {
    if (args.keyword === 'DIALECT') throw NO_DIALECT;
    if (['WITHCURSOR', 'EXPLAINSCORE'].includes(args.keyword))
      throw unsupported(`${args.keyword} of FT.HYBRID`);
    if (args.accept('COMBINE')) own.combination = readCombination(args);
    else if (args.accept('NOSORT')) own.isSorted = false;
    else return args.accept('WITHSCORES');
    return true;
  });
  if (own.isSorted) openArrangement(plan);
  else if (lastArrangementOf(plan.steps)?.keys !== undefined)
    throw searchError('NOSORT is not allowed with SORTBY');
  return { plan, combination: own.combination };
}

/** As in RediSearch, LOAD applies wherever it stands. Without it, a result has its key and its score. */
function withLoadsFirst(steps: readonly PipelineStep[], { scoreName }: Combination): PipelineStep[] {
  const loads = steps.filter((step) => step.kind === 'load');
  const implicit = scoreName === undefined ? ['__key', SCORE] : ['__key'];
  const first =
    loads.length === 0
      ? implicit.map((name) => loadOf({ source: name, name }))
      : loads.flatMap((step) => (step.properties === 'all' ? [step] : step.properties.map(loadOf)));
  return [...first, ...steps.filter(({ kind }) => kind !== 'load')];
}

/** redis-py sends `LOAD 1 *` for all fields. */
function loadOf(property: Property): PipelineStep {
  if (property.source === SCORE) return { kind: 'score', name: property.name };
  return { kind: 'load', properties: property.source === '*' ? 'all' : [property] };
}
