/**
 * The label queries of time series, such as TS.MRANGE, as scatter-gather commands (`scatter-gather.ts`). Each partition
 * returns its matching series as of one moment, and the gateway sorts and groups them.
 */
import { partition } from '../../common/ids.ts';
import { orMemoryFailure } from '../../common/memory/drawing.ts';
import { Failure, isList, type Reply } from '../../common/reply.ts';
import { type Match, MATCH_ELEMENTS } from '../datatypes/time-series/labels/matching.ts';
import { labelQueryIn } from '../datatypes/time-series/labels/query.ts';
import { labelReplyOf } from '../datatypes/time-series/labels/replies.ts';
import { repliedBytesOf } from '../datatypes/time-series/ranges/sample-list.ts';
import { CommandError } from '../keyspace/command-error.ts';
import { ResultBudget } from '../keyspace/result-budget.ts';
import { invalidReply, type KeysQuery, type ScatterGather, TOGETHER } from './scatter-gather.ts';

export function* labelQueryOfRing(
  args: readonly Buffer[],
  { partitions, database, isVisible = () => true }: Pick<KeysQuery, 'partitions' | 'database' | 'isVisible'>,
): ScatterGather {
  const query = orFailure(() => labelQueryIn(args));
  if (query instanceof Failure) return query;
  const found: Match[] = [];
  const budget = new ResultBudget();
  for (let first = 0; first < partitions; first += TOGETHER) {
    const replies = yield Array.from({ length: Math.min(TOGETHER, partitions - first) }, (_, index) => ({
      kind: 'series',
      partition: partition(first + index),
      database,
      args,
    }));
    for (const reply of replies) {
      const failure = orFailure(() => addMatches(found, reply, budget));
      if (failure !== undefined) return failure;
    }
  }
  return orFailure(() => labelReplyOf(query, found, isVisible));
}

function addMatches(found: Match[], reply: Reply, budget: ResultBudget): Failure | undefined {
  if (reply instanceof Failure) return reply;
  if (!isList(reply)) return invalidReply;
  for (const match of reply) {
    const [name, labels, samples] = isList(match) ? match : [];
    if (!Buffer.isBuffer(name) || !Buffer.isBuffer(labels) || !Buffer.isBuffer(samples)) return invalidReply;
    budget.add(name.length + labels.length + repliedBytesOf(samples.length), MATCH_ELEMENTS);
    found.push([name, labels, samples]);
  }
  return undefined;
}

/** Runs work outside of a write set, where nothing else turns a refusal into a reply. */
function orFailure<Result>(run: () => Result): Result | Failure {
  try {
    return orMemoryFailure(run);
  } catch (error) {
    if (error instanceof CommandError) return error.failure;
    throw error;
  }
}
