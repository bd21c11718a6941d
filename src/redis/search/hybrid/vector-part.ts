/**
 * The vector query of FT.HYBRID. Its vector is a parameter, so the query is built only when all arguments are read.
 *
 *     VSIM @field $vector [KNN count K k … | RANGE count RADIUS radius …] [FILTER [count] query …] [YIELD_SCORE_AS name]
 */
import { searchError } from '../errors.ts';
import type { Attribute } from '../query/attributes.ts';
import { parseQuery } from '../query/parser.ts';
import { childrenOf, type Query } from '../query/query.ts';
import type { QueryContext } from '../query/reader.ts';
import { checkVectorBytes, nearestOf } from '../query/vector-clauses.ts';
import { checkedOptions } from '../query/vector-options.ts';
import type { Arguments } from '../results/arguments.ts';
import { fieldNamed, type VectorField } from '../schema/index-schema.ts';

export interface VectorPart {
  readonly fieldName: string;
  readonly parameter: string;
  readonly options: Attribute[];
  count: number;
  radius?: number;
  filter?: string;
  scoreName?: string;
}

/** The name under which the matches of the query have their distances. */
export const DISTANCE = 'distance';

const COUNT_PRESET = 10;

export function readVectorPart(args: Arguments): VectorPart {
  if (!args.accept('VSIM')) throw searchError('VSIM argument is required');
  const field = args.text('VSIM');
  if (!field.startsWith('@')) throw searchError('Missing @ prefix for vector field name');
  const vector = args.text('VSIM');
  if (!vector.startsWith('$'))
    throw searchError('Invalid vector argument, expected a parameter name starting with $');
  const part: VectorPart = {
    fieldName: field.slice(1),
    parameter: vector.slice(1),
    options: [],
    count: COUNT_PRESET,
  };
  if (args.accept('KNN')) readNearest(args.list('KNN'), part);
  else if (args.accept('RANGE')) readRange(args.list('RANGE'), part);
  if (args.accept('FILTER')) readFilter(args, part);
  if (args.accept('YIELD_SCORE_AS')) part.scoreName = args.text('YIELD_SCORE_AS');
  return part;
}

function readNearest(list: Arguments, part: VectorPart): void {
  let count: number | undefined;
  while (list.remaining > 0) {
    if (count === undefined && list.accept('K')) count = list.integer('K', 1);
    // SHARD_K_RATIO only lets the shards of a cluster return fewer than K.
    else if (list.accept('SHARD_K_RATIO')) list.double('SHARD_K_RATIO');
    else readOption(list, 'EF_RUNTIME', 'KNN', part);
  }
  if (count === undefined) throw searchError('Missing required argument K');
  part.count = count;
}

function readRange(list: Arguments, part: VectorPart): void {
  while (list.remaining > 0) {
    if (part.radius === undefined && list.accept('RADIUS')) part.radius = list.double('RADIUS');
    else readOption(list, 'EPSILON', 'RANGE', part);
  }
  if (part.radius === undefined) throw searchError('Missing required argument RADIUS');
  if (part.radius < 0) throw searchError('Invalid RADIUS value');
}

function readFilter(args: Arguments, part: VectorPart): void {
  if (!/^\d+$/.test(args.keyword)) return void (part.filter = args.text('FILTER'));
  const list = args.list('FILTER');
  part.filter = list.text('FILTER');
  while (list.remaining > 0) {
    if (!list.accept('POLICY')) readOption(list, 'BATCH_SIZE', 'FILTER', part);
    else addOption(part, 'HYBRID_POLICY', list.accept('ADHOC') ? 'ADHOC_BF' : list.text('POLICY'));
  }
}

function readOption(list: Arguments, name: string, within: string, part: VectorPart): void {
  if (!list.accept(name)) throw list.unknown(within);
  addOption(part, name, list.text(name));
}

function addOption({ options }: VectorPart, name: string, value: string): void {
  if (options.some((option) => option.name === name)) throw searchError(`Duplicate ${name} argument`);
  options.push({ name, value });
}

export function checkNoVector(query: Query, clause: string): void {
  if (query.kind === 'nearest' || query.kind === 'vector-range')
    throw searchError(`Vector expressions are not allowed in FT.HYBRID ${clause}`);
  for (const child of childrenOf(query)) checkNoVector(child, clause);
}

/** No more than `window` neighbours can contribute, so no more are searched. */
export function vectorQueryOf(
  { fieldName, parameter, options, count, radius, filter: text = '*' }: VectorPart,
  window: number,
  context: QueryContext,
): { readonly vectorQuery: Query; readonly metric: VectorField['metric'] } {
  const field = fieldNamed(context.schema, fieldName);
  if (field?.kind !== 'VECTOR') throw searchError(`Expected a VECTOR field \`${fieldName}\``);
  const vector = context.params.get(parameter);
  if (vector === undefined) throw searchError(`No such parameter \`${parameter}\``);
  checkVectorBytes(vector, field);
  const filter = parseQuery(text, context);
  checkNoVector(filter, 'VSIM FILTER');
  const { metric } = field;
  const shared = { field, vector, distanceName: DISTANCE };
  if (radius === undefined)
    return { metric, vectorQuery: nearestOf({ ...shared, count: Math.min(count, window), filter }, options) };
  checkedOptions(options, field, 'range');
  const range: Query = { kind: 'vector-range', ...shared, radius };
  return {
    metric,
    vectorQuery: filter.kind === 'all' ? range : { kind: 'intersection', children: [filter, range] },
  };
}
