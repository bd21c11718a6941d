/** The procedures that end an attempt, for its own gateway and for any other (protocol, Y4 to Y7). */
import { isLostPartition } from '../../common/fault.ts';
import type { Partition } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import type { Instant } from '../../common/time.ts';
import { doublingPauseMs } from '../../common/util/doubling-pause.ts';
import type { DecisionRecord } from '../../redis/keyspace/locks/records.ts';
import type { Orphan, Outcome } from '../../redis/keyspace/locks/steps.ts';
import { PAUSE } from '../state.ts';
import {
  type Context,
  isOutcome,
  isPastDeadline,
  type Procedure,
  resultsOf,
  type StepResult,
} from './procedure.ts';

export interface Ending {
  readonly context: Context;
  readonly name: string;
  /** Failed steps are sent again until then. The owners report whatever is left (Y7). */
  readonly deadline: Instant;
}

const isLost = (result: StepResult | undefined): boolean =>
  result instanceof Failure && isLostPartition(result.text);

/** Asks the host for the attempt's decision, and bars it if there is none. Returns undefined if the host does not answer. */
export function* close({ context, name, deadline }: Ending, host: Partition): Procedure<Outcome | undefined> {
  for (let pauses = 0; ; pauses += 1) {
    const [result] = yield resultsOf({ kind: 'close', steps: [{ partition: host, name }] });
    if (!(result instanceof Failure)) return result;
    if (isLost(result) || isPastDeadline(context, deadline)) return undefined;
    yield { kind: 'pause', ms: doublingPauseMs(PAUSE, pauses) };
  }
}

/** Commits the attempt at these partitions, or without a decision releases them. Returns whether all have confirmed it. */
export function* finish(
  { context, name, deadline }: Ending,
  partitions: readonly Partition[],
  decision?: DecisionRecord,
): Procedure<boolean> {
  const writes = new Map(decision?.writes.map((some) => [some.partition, some]));
  const isCommitted = decision !== undefined;
  let steps = partitions.map((partition) => ({
    partition,
    name,
    isCommitted,
    writes: writes.get(partition),
  }));
  for (let pauses = 0; steps.length > 0; pauses += 1) {
    const results = yield resultsOf({ kind: 'finish', steps });
    steps = steps.filter((_, place) => !isOutcome(results[place], 'ok'));
    if (steps.length === 0) break;
    if (results.every(isLost) || isPastDeadline(context, deadline)) return false;
    yield { kind: 'pause', ms: doublingPauseMs(PAUSE, pauses) };
  }
  return true;
}

/** Sends each step only once, since the owner repeats its report. */
export function* recover(context: Context, { name, host, locked }: Orphan): Procedure<void> {
  const ending = { context, name, deadline: context.now };
  const closed = yield* close(ending, host);
  if (closed === undefined) return;
  const decision = closed.kind === 'decided' ? closed.decision : undefined;
  if (!(yield* finish(ending, decision?.others ?? locked, decision))) return;
  if (locked.length > 0) context.counts.recovered += 1;
  else if (decision !== undefined)
    yield resultsOf({ kind: 'forget', isHeard: false, steps: [{ partition: host, name }] });
}
