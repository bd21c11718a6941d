/**
 * Reads several partitions at one instant, without locks (protocol, Y8).
 *
 *     read all ─► [the host runs on their copies] ─► check ─┬─► nothing has changed: the reply
 *                                                           └─► read what has changed ─► check …
 *
 * A partition that passes a check was unchanged and unlocked from its read on. So all are of the instant at which the
 * last of them was read.
 */
import type { Failure } from '../../common/reply.ts';
import { flat } from '../../common/util/add-to.ts';
import type { Copy, Outcome } from '../../redis/keyspace/locks/steps.ts';
import { mayStray } from './job.ts';
import { type Assignment, noteReplies, type Plan, planOf, shareOf } from './plan.ts';
import { isBeyondShare, isOutcome, type Procedure, resultsOf, type StepResult } from './procedure.ts';
import { afterSetback } from './setbacks.ts';
import {
  besideReplies,
  copiesFor,
  nextAttemptOf,
  refusalOfReplies,
  replyOfTxn,
  trace,
  type Txn,
} from './txn.ts';

/** After this many rounds that met a write or a lock, the transaction takes locks. */
const CONFLICTS_MAX = 4;

/** A script that keeps finding keys may name them after the time or a busy counter, which locks hold still (Y16). */
const DISCOVERIES_WITHOUT_LOCKS = 64;

type Ran = Extract<Outcome, { readonly kind: 'ran' }>;

/** The partitions whose last read may still hold. */
type Reads = Map<Assignment, Ran>;

/** Returns undefined if the keys change too often. */
export function* readWithoutLocks(txn: Txn): Procedure<Buffer | Failure | undefined> {
  let plan = planOf(txn);
  let reads: Reads = new Map();
  for (let conflicts = 0; conflicts < CONFLICTS_MAX && txn.discoveries < DISCOVERIES_WITHOUT_LOCKS;) {
    const setbacks = yield* readAndCheck(txn, plan, reads);
    if (setbacks.length === 0) {
      txn.context.counts.read += 1;
      return refusalOfReplies(txn) ?? replyOfTxn(txn);
    }
    const error = yield* afterSetback(txn, plan, setbacks);
    if (error !== undefined) return error;
    if (setbacks.every((result) => isOutcome(result, 'changed'))) conflicts += 1;
    if (setbacks.some((result) => isOutcome(result, 'needs')))
      [plan, reads] = [planOf(txn), new Map<Assignment, Ran>()];
  }
  return undefined;
}

/** Returns the results of the steps that failed. */
function* readAndCheck(
  txn: Txn,
  { host, others, copied }: Plan,
  reads: Reads,
): Procedure<readonly StepResult[]> {
  const isHostLast = copied.size > 0 || host.pieces.some(({ command }) => mayStray(command.spec));
  if (isHostLast) reads.delete(host);
  const all = isHostLast ? others : [host, ...others];
  const due = all.filter((one) => !reads.has(one));
  const failed = yield* read(txn, due, reads);
  if (failed.length > 0) return failed;
  if (!isHostLast)
    return yield* check(txn, due.length === 1 ? all.filter((one) => one !== due[0]) : all, reads);
  const copies = copiesFor(
    txn,
    others.map((other) => reads.get(other)?.copies ?? []),
  );
  const failedAtHost = yield* read(txn, [host], reads, copies);
  return failedAtHost.length > 0 ? failedAtHost : yield* check(txn, others, reads);
}

function* read(
  txn: Txn,
  due: readonly Assignment[],
  reads: Reads,
  copies?: readonly Copy[],
): Procedure<readonly StepResult[]> {
  const steps = due.map((one) => shareOf(one, copies));
  const attempt = besideReplies(nextAttemptOf(txn), reads.values());
  const results = yield resultsOf({ kind: 'read', attempt, steps });
  due.forEach((one, place) => {
    const result = results[place];
    if (!isOutcome(result, 'ran')) return;
    reads.set(one, result);
    noteReplies(one, result.replies);
  });
  trace(txn, 'read');
  const failed = results.filter((result) => !isOutcome(result, 'ran'));
  if (failed.length === 0 || failed.length === due.length || !failed.every(isBeyondShare)) return failed;
  // The owners that have answered may have left most of their shares of the memory.
  return yield* read(
    txn,
    due.filter((_, place) => !isOutcome(results[place], 'ran')),
    reads,
    copies,
  );
}

function* check(txn: Txn, due: readonly Assignment[], reads: Reads): Procedure<readonly StepResult[]> {
  const steps = due.map((one) => ({
    partition: one.partition,
    seq: reads.get(one)?.seq ?? -1,
    keys: flat([one.wanted, ...one.pieces.map(({ keys }) => keys)]),
  }));
  const results = yield resultsOf({ kind: 'check', steps });
  due.forEach((one, place) => isOutcome(results[place], 'ok') || reads.delete(one));
  trace(txn, 'checked');
  return results.filter((result) => !isOutcome(result, 'ok'));
}
