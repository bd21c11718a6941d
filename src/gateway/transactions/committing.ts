/**
 * Runs a transaction by two-phase commit (protocol, Y1 to Y6, and Y16).
 *
 *     turn ─► LOCK ─► DECIDE ─┬─► decided ─► FINISH ─► the reply
 *               ▲       │     └─► unknown ─► CLOSE ─► decided, or not
 *               └─ release ◄── a step has failed
 *
 * Invariant: locks are released or inherited, and another attempt begins, only when the attempt can no longer
 * be decided.
 */
import { fault, uncertain } from '../../common/fault.ts';
import type { Partition } from '../../common/ids.ts';
import { Failure, NO_LIST } from '../../common/reply.ts';
import { sooner } from '../../common/time.ts';
import { flat } from '../../common/util/add-to.ts';
import type { DecisionRecord } from '../../redis/keyspace/locks/records.ts';
import type { Attempt } from '../../redis/keyspace/locks/steps.ts';
import { encodeReply } from '../../redis/resp/writer.ts';
import { noteReplies, type Plan, planOf, shareOf } from './plan.ts';
import {
  deadlineFrom,
  isOutcome,
  isUnknown,
  type Procedure,
  resultsOf,
  type StepResult,
} from './procedure.ts';
import { afterSetback, unanswered } from './setbacks.ts';
import { finish, close } from './settling.ts';
import { decisionBytesMaxOf, turnOf, widensTurn } from './turns.ts';
import {
  besideReplies,
  copiesFor,
  nextAttemptOf,
  noteCopied,
  refusalOfReplies,
  replyOfTxn,
  trace,
  type Txn,
} from './txn.ts';

/** The partitions that may have a lock of an attempt. */
interface Locks {
  readonly name: string;
  readonly partitions: readonly Partition[];
}

/** An attempt ends with the client's reply, or with the results of the steps that failed. The next one inherits `kept`. */
type AttemptEnd =
  | { readonly reply: Buffer | Failure }
  | { readonly setbacks: readonly StepResult[]; readonly kept?: Locks };

/** A refusal, so that the client's later commands are dropped, too (E13). */
export const hasLeft = fault('TRYAGAIN', 'the client has left');
const undecided = uncertain(
  'slave-silent',
  'the partition that decides the transaction did not answer in time',
);
const unfinished = uncertain(
  'slave-silent',
  'the transaction is decided, but one of its partitions did not answer in time',
);

export function* commit(txn: Txn): Procedure<Buffer | Failure> {
  yield turnOf(txn);
  trace(txn, 'had its turn');
  let inherited: Locks | undefined;
  let reply: Buffer | Failure | undefined;
  // A client that has left may have connected anew, and written these keys since.
  while (reply === undefined && !txn.isAbandoned) {
    const plan = planOf(txn);
    const end = yield* attemptAt(txn, plan, inherited);
    if ('reply' in end) return end.reply;
    inherited = end.kept;
    if (end.setbacks.some((result) => isOutcome(result, 'changed')))
      reply = encodeReply(NO_LIST, txn.job.protocol);
    else if (widensTurn(txn, end.setbacks)) yield turnOf(txn);
    else reply = yield* afterSetback(txn, plan, end.setbacks);
  }
  yield* release(txn, inherited);
  return reply ?? hasLeft;
}

function* attemptAt(txn: Txn, plan: Plan, inherited: Locks | undefined): Procedure<AttemptEnd> {
  const { context } = txn;
  const beganAt = context.now;
  const attempt = nextAttemptOf(txn, inherited?.name);
  const { name, host, locksHost } = attempt;
  context.running.add(name);
  const results = yield resultsOf({
    kind: 'lock',
    attempt,
    steps: plan.others.map((other) => shareOf(other)),
  });
  const refused = results.filter((result) => !isOutcome(result, 'ran'));
  const isLocked = refused.length === 0;
  const end = isLocked ? yield* decide(txn, plan, attempt, results) : { setbacks: refused };
  // Few of the inherited locks are left, and their owners report them if this one try fails (Y7).
  yield* release(txn, inherited, context.now);
  if ('reply' in end) {
    context.running.delete(name);
    return end;
  }
  if (isOutcome(end.setbacks[0], 'barred')) allowMoreTime(txn, context.now - beganAt);
  const partitions = plan.others
    .filter((_, place) => mayHaveLocked(results[place]))
    .map(({ partition }) => partition);
  if (isLocked && locksHost) partitions.push(host);
  if (isLocked && isOutcome(end.setbacks[0], 'needs')) return { ...end, kept: { name, partitions } };
  yield* release(txn, { name, partitions });
  return end;
}

function* release(
  { context, deadline, lastTryAt }: Txn,
  locks: Locks | undefined,
  until = sooner(deadline, lastTryAt),
): Procedure<void> {
  if (locks === undefined) return;
  yield* finish({ context, name: locks.name, deadline: until }, locks.partitions);
  context.running.delete(locks.name);
}

/** LIMIT may stand for an outcome that this gateway had no memory for. */
const mayHaveLocked = (result: StepResult | undefined): boolean =>
  isOutcome(result, 'ran') ||
  isUnknown(result) ||
  (result instanceof Failure && result.text.startsWith('LIMIT'));

/** The time of a lock stops growing at this many request timeouts. */
const TTL_TIMEOUTS_MAX = 8;

/** An attempt is barred if its locks outlive their time, as on overloaded servers. So the next one gets more. */
function allowMoreTime(txn: Txn, tookMs: number): void {
  const ttlMsMax = TTL_TIMEOUTS_MAX * txn.context.requestTimeoutMs;
  if (txn.ttlMs >= ttlMsMax) return;
  txn.ttlMs = Math.min(ttlMsMax, 2 * Math.max(txn.ttlMs, tookMs));
  txn.deadline = deadlineFrom(txn.context);
}

function* decide(
  txn: Txn,
  { host, others }: Plan,
  attempt: Attempt,
  results: readonly StepResult[],
): Procedure<AttemptEnd> {
  const { context } = txn;
  const { name } = attempt;
  const locks = results.filter((result) => isOutcome(result, 'ran'));
  others.forEach((other, place) => noteReplies(other, locks[place]?.replies ?? []));
  trace(txn, 'locked');
  const refusal = txn.isAbandoned ? hasLeft : refusalOfReplies(txn);
  if (refusal !== undefined) return { setbacks: [refusal] };
  const [first = undecided] = yield resultsOf({
    kind: 'decide',
    attempt: besideReplies(attempt, locks, decisionBytesMaxOf(txn)),
    others: others.map(({ partition }) => partition),
    refusalToGrow: locks.find((lock) => lock.refusalToGrow !== undefined)?.refusalToGrow,
    steps: [
      shareOf(
        host,
        copiesFor(
          txn,
          locks.map(({ copies }) => copies),
        ),
      ),
    ],
  });
  const result = isUnknown(first)
    ? yield* close({ context, name, deadline: deadlineFrom(context) }, host.partition)
    : first;
  if (result === undefined || isOutcome(result, 'forgotten'))
    return { reply: txn.isRead ? unanswered : undecided };
  if (!isOutcome(result, 'decided')) return { setbacks: [first] };
  noteReplies(host, result.decision.replies);
  return { reply: yield* complete(txn, attempt, result.decision) };
}

function* complete(txn: Txn, { name, host }: Attempt, decision: DecisionRecord): Procedure<Buffer | Failure> {
  const { context } = txn;
  trace(txn, 'decided');
  context.counts.committed += 1;
  noteCopied(txn, flat(decision.writes.map(({ effects }) => effects)));
  if (!(yield* finish({ context, name, deadline: deadlineFrom(context) }, decision.others, decision)))
    return txn.isRead ? replyOfTxn(txn) : unfinished;
  context.finished.push({ partition: host, name });
  trace(txn, 'finished');
  return replyOfTxn(txn);
}
