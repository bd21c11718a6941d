/**
 * While FT.ALTER builds an index anew, the former index answers the commands that use none of the added fields
 * (protocol, Q10).
 */
import { CommandError } from '../../keyspace/command-error.ts';
import { type AggregateRequest, parseAggregate, type PipelineStep } from '../aggregation/request.ts';
import { type IndexSchema, type Field, isIndexedText } from '../schema/index-schema.ts';
import { propertiesIn } from '../expressions/lexer.ts';
import { parseHybrid } from '../hybrid/request.ts';
import type { SearchIndex } from '../index/search-index.ts';
import { childrenOf, type Query } from '../query/query.ts';
import type { QueryRequest } from '../results/query-options.ts';
import { parseSearch } from '../results/search-request.ts';
import type { Call } from './call.ts';
import { settingsOf } from './config.ts';
import { type Target, mayAccess } from './target.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { encodeCommand } from '../../resp/writer.ts';

const VERDICTS_MAX = 65_536;

/** The index that answers the command. Undefined if there is none for a schema that is not committed yet. */
export function answeringIndexOf(call: Call, { index, schema }: Target): SearchIndex | undefined {
  const former =
    index === undefined
      ? call.host.indexesFor(call.writeSet)?.byName.get(schema.name)?.formerFor(schema)
      : index.former;
  if (former === undefined) return index;
  try {
    return usesAny(call, schema, schema.fields.slice(former.schema.fields.length)) ? index : former;
  } catch (error) {
    // A transaction's command is looked at before the transaction begins, and may be valid when its turn comes.
    if (error instanceof CommandError) return index;
    throw error;
  }
}

/**
 * The index that a waiting transaction needs for a command. It asks at each attempt, so the verdict is remembered. Equal
 * checksums cause no wrong result, since the command chooses its index anew when it runs.
 */
export function awaitedIndexOf(call: Call, target: Target): SearchIndex | undefined {
  const { index, schema } = target;
  if (index?.former === undefined || !mayAccess(call, schema, 'read')) return index;
  const { former, answeredByFormer: verdicts } = index;
  const command = checksum(encodeCommand(call.args));
  const isAnswered = verdicts.get(command) ?? answeringIndexOf(call, target) === former;
  if (verdicts.size >= VERDICTS_MAX) verdicts.clear();
  verdicts.set(command, isAnswered);
  return isAnswered ? former : index;
}

function usesAny(call: Call, schema: IndexSchema, fields: readonly Field[]): boolean {
  const names = new Set<string | undefined>(fields.map(({ name }) => name));
  if (call.name === 'ft.search') {
    const request = parseSearch(call.args, schema, settingsOf(call));
    const shown = request.content?.properties.map(({ source }) => source) ?? [];
    return (
      [request.sortBy?.name, ...shown].some((name) => names.has(name)) || searchesAny(request, schema, fields)
    );
  }
  const pipelineUses = (request: AggregateRequest): boolean =>
    request.steps.flatMap(namesIn).some((name) => names.has(name)) || searchesAny(request, schema, fields);
  if (call.name === 'ft.aggregate') return pipelineUses(parseAggregate(call.args, schema, settingsOf(call)));
  if (call.name === 'ft.hybrid') {
    const request = parseHybrid(call.args, schema, settingsOf(call));
    return pipelineUses(request) || searchesAny({ ...request, query: request.vectorQuery }, schema, fields);
  }
  if (call.name === 'ft.tagvals') return names.has(call.args[2]?.toString('latin1'));
  // FT.DROPINDEX DD needs all fields: it must spare a document that an added field keeps out of the index.
  return !['ft.info', 'ft.get', 'ft.mget'].includes(call.name);
}

/** A word without `@field:` or INFIELDS is searched in all text fields. */
function searchesAny(
  { query, matchOptions }: QueryRequest,
  { options }: IndexSchema,
  fields: readonly Field[],
): boolean {
  const wanted = new Set(fields);
  const within = (texts: readonly Field[], named: readonly Field[] | undefined): readonly Field[] =>
    named === undefined || options.has('NOFIELDS') ? texts : named.filter((field) => texts.includes(field));
  const searches = (node: Query, outer: readonly Field[]): boolean => {
    const texts = within(outer, node.textFields);
    if ('text' in node) return texts.length > 0;
    return (
      ('field' in node && wanted.has(node.field)) || childrenOf(node).some((child) => searches(child, texts))
    );
  };
  return searches(query, within(fields.filter(isIndexedText), matchOptions.textFields));
}

function namesIn(step: PipelineStep): readonly string[] {
  if ('expression' in step) return propertiesIn(step.expression);
  if (step.kind === 'score') return [];
  if (step.kind === 'arrange') return step.keys?.map(({ name }) => name) ?? [];
  if (step.kind === 'load')
    return step.properties === 'all' ? [] : step.properties.map(({ source }) => source);
  return [...step.names, ...step.reductions.flatMap(({ args }) => args.map((arg) => arg.replace(/^@/, '')))];
}
