/**
 * The coordinator of a gateway's cross-partition transactions (protocol, Y1 to Y16). It runs each transaction, and each
 * recovery of another gateway's, as a *task* that follows a procedure (`procedure.ts`). It does not know which slave
 * owns a partition.
 *
 *     job ─► task ─► send ─► results ─► … ─► answer
 *
 * Invariants
 *   1. Every task waits for exactly one thing: results, which always come, the end of a pause, or its turn.
 *   2. Every job gets exactly one answer.
 */
import { invariant, unreachable } from '../../common/invariant.ts';
import { Failure } from '../../common/reply.ts';
import { after, type Instant, later, LONG_AGO } from '../../common/time.ts';
import { addTo } from '../../common/util/add-to.ts';
import { Deque } from '../../common/util/deque.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { attemptName } from '../../redis/keyspace/locks/records.ts';
import type { Orphan, StepsMessage } from '../../redis/keyspace/locks/steps.ts';
import type { GatewayName } from '../greeting.ts';
import { earlier } from '../state.ts';
import { commit, hasLeft } from './committing.ts';
import { isMget, type Job, type JobRequest } from './job.ts';
import { KeyQueues, type Turn } from './key-queues.ts';
import { mergeableAmong, plainMgets } from './plain-mget.ts';
import { planOf } from './plan.ts';
import {
  type Awaited,
  type Context,
  deadlineFrom,
  isPastDeadline,
  type Procedure,
  type StepResult,
} from './procedure.ts';
import { readWithoutLocks } from './reading.ts';
import { recover } from './settling.ts';
import { mayBlock, type CopiesSize, NO_COPIES, type Txn, txnOf } from './txn.ts';

export interface Config {
  readonly gateway: GatewayName;
  readonly requestTimeoutMs: number;
  readonly random: () => number;
}

export type Input = { readonly now: Instant } & (
  | ({ readonly kind: 'job' } & JobRequest)
  | { readonly kind: 'results'; readonly task: number; readonly results: readonly StepResult[] }
  | { readonly kind: 'orphans'; readonly orphans: readonly Orphan[] }
  | { readonly kind: 'client-closed'; readonly client: number; readonly isStillReading: boolean }
  | { readonly kind: 'tick' }
  /** The gateway is closing, so nothing is tried again. */
  | { readonly kind: 'stop' }
);

export type Effect =
  /** Send the steps to their owners. With a task, feed the results back. */
  | {
      readonly kind: 'send';
      readonly message: StepsMessage;
      readonly task?: number;
      readonly job?: Job | undefined;
    }
  /** A buffer is the encoded reply of the commands, and a failure is Piazza's own. */
  | {
      readonly kind: 'answer';
      readonly request: number;
      readonly job: Job;
      readonly reply: Buffer | Failure;
      readonly copies: CopiesSize;
      /** Whether a command has used undeclared keys of another partition. */
      readonly hasStrayed: boolean;
    };

interface Task {
  readonly id: number;
  readonly procedure: Procedure<void>;
  readonly txn: Txn | undefined;
  turn: Turn<Task> | undefined;
}

export interface State extends Context {
  now: Instant;
  isStopping: boolean;
  readonly queues: KeyQueues<Task>;
  readonly tasks: Map<number, Task>;
  lastTask: number;
  /** The clients with an MGET under way, and their MGETs that have no transaction and no answer yet. */
  readonly mgets: Map<number, JobRequest[]>;
  /** The tasks that can go on in this step. */
  readonly ready: Deque<Task>;
  readonly paused: Map<Task, Instant>;
  /** No pause ends before this time. */
  pausedUntil: Instant | undefined;
  forgetAt: Instant | undefined;
  /** The names of the attempts that are being recovered. */
  readonly recovering: Set<string>;
  effects: Effect[];
}

/** Decisions are forgotten together after this time, so that they share messages and commits. */
const FORGET_AFTER_MS = 100;

/** Further orphans wait for their owner's next report. */
const RECOVERIES_MAX = 2_048;

export function init({ gateway, requestTimeoutMs, random }: Config): State {
  let names = 0;
  return {
    now: LONG_AGO,
    isStopping: false,
    requestTimeoutMs,
    random,
    counts: { committed: 0, read: 0, conflicts: 0, recovered: 0, copiedBytes: 0 },
    queues: new KeyQueues(),
    finished: [],
    running: new Set(),
    newName: () => attemptName(gateway.id, gateway.start, (names += 1)),
    tasks: new Map(),
    lastTask: 0,
    mgets: new Map(),
    ready: new Deque(),
    paused: new Map(),
    pausedUntil: undefined,
    forgetAt: undefined,
    recovering: new Set(),
    effects: [],
  };
}

export function step(state: State, input: Input): readonly Effect[] {
  state.now = input.now;
  state.effects = [];
  dispatch(state, input);
  for (let task = state.ready.shift(); task !== undefined; task = state.ready.shift())
    resume(state, task, []);
  forgetFinished(state);
  return state.effects;
}

export const wakeAt = ({ pausedUntil, forgetAt }: State): Instant | undefined =>
  forgetAt === undefined ? pausedUntil : earlier(pausedUntil, forgetAt);

function dispatch(state: State, input: Input): void {
  switch (input.kind) {
    case 'job':
      return isMget(input.job) ? onMget(state, input) : beginTxn(state, input);
    case 'results':
      return resume(state, state.tasks.get(input.task), input.results);
    case 'orphans':
      return onOrphans(state, input.orphans);
    case 'client-closed':
      return onClientClosed(state, input.client, input.isStillReading);
    case 'stop':
      state.isStopping = true;
      return endPauses(state);
    case 'tick':
      return endPauses(state);
    default:
      return unreachable(input);
  }
}

function onOrphans(state: State, orphans: readonly Orphan[]): void {
  const { recovering } = state;
  for (const orphan of orphans.filter(({ name }) => !state.running.has(name))) {
    // Each slave reports only its own locks of an attempt.
    const report = `${orphan.name} ${orphan.locked[0]}`;
    if (state.isStopping || recovering.has(report) || recovering.size >= RECOVERIES_MAX) continue;
    recovering.add(report);
    begin(state, recoverOnce(state, orphan, report), undefined);
  }
}

function* recoverOnce(state: State, orphan: Orphan, report: string): Procedure<void> {
  yield* recover(state, orphan);
  state.recovering.delete(report);
}

function onClientClosed({ tasks, mgets, effects }: State, client: number, isStillReading: boolean): void {
  const unwanted = isStillReading ? undefined : mgets.get(client)?.splice(0);
  for (const { request, job } of unwanted ?? [])
    effects.push({ kind: 'answer', request, job, reply: hasLeft, copies: NO_COPIES, hasStrayed: false });
  for (const { txn } of tasks.values())
    if (txn?.job.client === client && (!isStillReading || (mayBlock(txn) && !txn.isRead)))
      txn.isAbandoned = true;
}

function beginTxn(state: State, asked: JobRequest): void {
  const txn = txnOf(state, asked);
  begin(state, transact(state, txn, asked.request), txn);
}

function onMget(state: State, asked: JobRequest): void {
  const { client } = asked.job;
  const isIdle = !state.mgets.has(client);
  addTo(state.mgets, client, asked);
  if (isIdle) nextMgets(state, client);
}

/** Begins a client's waiting MGETs together, or only the first if the fast path has just failed for it. */
function nextMgets(state: State, client: number, isPlain = true): void {
  const waiting = state.mgets.get(client) ?? [];
  const merged = isPlain ? mergeableAmong(waiting) : [];
  if (merged.length > 0) return begin(state, getPlainly(state, client, merged), undefined);
  const first = waiting.shift();
  if (first === undefined) state.mgets.delete(client);
  else beginTxn(state, first);
}

function* getPlainly(state: State, client: number, merged: readonly JobRequest[]): Procedure<void> {
  const replies = yield* plainMgets(merged);
  // The MGETs of a client that has left meanwhile have their answers already.
  if (state.mgets.get(client)?.[0] !== merged[0]) return nextMgets(state, client);
  state.counts.read += replies.length;
  for (const [place, { request, job }] of state.mgets.get(client)?.splice(0, replies.length).entries() ?? [])
    state.effects.push({
      kind: 'answer',
      request,
      job,
      reply: replies[place] ?? EMPTY,
      copies: NO_COPIES,
      hasStrayed: false,
    });
  nextMgets(state, client, replies.length === merged.length);
}

function* transact(state: State, txn: Txn, request: number): Procedure<void> {
  const reply = (txn.isRead ? yield* readWithoutLocks(txn) : undefined) ?? (yield* commit(txn));
  unclaim(state, txn);
  // The transactions that wait for their turn inherit the deadline, so only a queue that makes no progress times out.
  if (!(reply instanceof Failure)) txn.deadline = deadlineFrom(state);
  state.effects.push({
    kind: 'answer',
    request,
    job: txn.job,
    reply,
    copies: txn.copies,
    hasStrayed: txn.found.size > 0,
  });
  if (isMget(txn.job)) nextMgets(state, txn.job.client);
}

function unclaim({ effects }: State, txn: Txn | undefined): void {
  if (txn?.priority === undefined) return;
  const { host, others } = planOf(txn);
  effects.push({
    kind: 'send',
    message: { kind: 'unclaim', transaction: txn.name, steps: [host, ...others] },
  });
}

function begin(state: State, procedure: Procedure<void>, txn: Txn | undefined): void {
  const task = { id: (state.lastTask += 1), procedure, txn, turn: undefined };
  state.tasks.set(task.id, task);
  state.ready.push(task);
}

function resume(state: State, task: Task | undefined, results: readonly StepResult[]): void {
  invariant(task !== undefined, 'results are for a task that waits for them');
  const next = task.procedure.next(results);
  if (next.done === true) end(state, task);
  else if (!waits(state, task, next.value)) state.ready.push(task);
}

/** Begins a wait, or returns false if there is nothing to wait for. */
function waits(state: State, task: Task, awaited: Awaited): boolean {
  if (awaited.kind === 'turn') {
    leaveTurn(state, task);
    task.turn = state.queues.enter(task, awaited.keys);
    // A transaction that queues again drops its claims, which would hold up the transactions ahead of it.
    if (task.turn.missing > 0) unclaim(state, task.txn);
    return task.turn.missing > 0;
  }
  if (awaited.kind === 'pause') {
    const until = after(state.now, awaited.ms);
    state.paused.set(task, until);
    state.pausedUntil = earlier(state.pausedUntil, until);
    return true;
  }
  const { message } = awaited;
  if (message.steps.length > 0)
    state.effects.push({ kind: 'send', message, task: task.id, job: task.txn?.job });
  return message.steps.length > 0;
}

function end(state: State, task: Task): void {
  state.tasks.delete(task.id);
  leaveTurn(state, task);
}

function leaveTurn(state: State, { turn, txn }: Task): void {
  if (turn === undefined || txn === undefined) return;
  for (const next of state.queues.leave(turn)) {
    if (next.txn !== undefined) next.txn.deadline = later(next.txn.deadline, txn.deadline);
    state.ready.push(next);
  }
}

function endPauses(state: State): void {
  state.pausedUntil = undefined;
  for (const [task, until] of state.paused) {
    if (isPastDeadline(state, until)) {
      state.paused.delete(task);
      state.ready.push(task);
    } else state.pausedUntil = earlier(state.pausedUntil, until);
  }
}

/** Sends each FORGET only once, since the host reports a decision that stays (Y7). */
function forgetFinished(state: State): void {
  if (state.finished.length === 0) return;
  state.forgetAt ??= after(state.now, FORGET_AFTER_MS);
  if (!isPastDeadline(state, state.forgetAt)) return;
  state.forgetAt = undefined;
  state.effects.push({
    kind: 'send',
    message: { kind: 'forget', isHeard: true, steps: state.finished.splice(0) },
  });
}
