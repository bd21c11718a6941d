/**
 * A lane is the gateway's queue of commands for one partition. It keeps them in order through refusals, broken links
 * and changes of owner.
 *
 *              command: straight to the link, in flight
 *        ┌──────────────────────────────────────────────────────┐
 *        │  OPEN   ── refusal · link closed · owner changed ──► BLOCKED
 *        │   ▲                                                     │  commands in flight: answered, or `returned`
 *        │   └── RESUME, returned, waiting ◄── a reason to try ◄───┘  new commands: `waiting`
 *
 * A blocked lane has two queues: `returned` holds commands that were sent and must be resent, and `waiting` holds
 * commands that were never sent. The lane reopens after a retry pause, or when it has a new owner or link.
 *
 * When a slave has refused a command for a partition, it refuses that partition's later commands on the same link until
 * it reads `PIAZZA RESUME partition`. So all commands in flight behind a refused one are refused too, in order, and
 * none can overtake it. RESUME is sent each time a lane opens, and only when the lane has no commands in flight.
 *
 * A slave has a second link for large commands, so that small ones need not wait for them. A lane uses one of the two
 * at a time. If its next command belongs on the other link, the lane is blocked until nothing is in flight.
 *
 * When a link breaks, the outcome of the commands in flight is unknown. They are resent: reads are harmless, and writes
 * have sequence numbers, by which the partition detects duplicates (E1). A read that its client sent *before* a write
 * is not resent, since it could now see that write; so such writes wait before they come here (E12, Y14). Nor is a
 * command that was in flight when two different slaves failed: it may be what crashes them (B4).
 *
 * Sequence numbers are implicit. Both ends derive a write's number from its position on the link, and from the number
 * in RESUME. Only a resent write states its number, in a preceding command `PIAZZA AGAIN number`.
 *
 * Replies and other effects are collected in `state.effects`.
 */
import { doublingPauseMs } from '../common/util/doubling-pause.ts';
import { extended } from '../common/busy.ts';
import type { Deque } from '../common/util/deque.ts';
import { EMPTY } from '../common/util/empty.ts';
import { lostPartitionCause, type UncertainCause, uncertainCauses } from '../common/fault.ts';
import type { Partition } from '../common/ids.ts';
import { invariant } from '../common/invariant.ts';
import { after, type Instant, later } from '../common/time.ts';
import { ownerOf } from '../common/view.ts';
import { encodeCommand } from '../redis/resp/writer.ts';
import { heardUpTo, noteHeard, takeUntold, tellAgain } from './reply-acks.ts';
import { mergePart } from './scatter-gather/merge.ts';
import {
  causeIn,
  CROSS_SLOT,
  failure,
  isError,
  isOpenQuestion,
  isSpanning,
  isUncertain,
  refusalForClient,
  refusalOf,
  SPANNING,
  unknown,
} from './refusal.ts';
import { textsFor } from './sent-scripts.ts';
import {
  earlier,
  type Forward,
  type Lane,
  largeLinkOf,
  type Link,
  newForward,
  NO_SCRIPTS,
  NOT_NUMBERED,
  PAUSE,
  queuedOf,
  slaveOf,
  type State,
} from './state.ts';

/** The fields of a command that the gateway sends itself, on behalf of no client. */
const OWN = { request: -1, client: -1, write: false };

/** Whether an earlier attempt of the command may have taken effect, with an unknown result. */
const isDoubtful = ({ refusal }: Forward): boolean => refusal !== undefined && isUncertain(refusal);

/** Answers a command. If it is the last pending part of a split command, the whole command is answered, too. */
export function answer(state: State, forward: Forward, raw: Buffer): void {
  invariant(!forward.answered, 'a command is answered once');
  forward.answered = true;
  forward.bytes = EMPTY;
  forward.scripts = NO_SCRIPTS;
  state.live -= 1;
  if (forward.isTransaction && state.waits.get(forward.client) === forward)
    state.waits.delete(forward.client);
  if (forward.reader !== undefined) forward.reader.atOwner -= 1;
  invariant(state.live >= 0, 'no more commands are answered than came');
  const { merge } = forward;
  if (merge === undefined) {
    forward.raw = raw;
    state.effects.push(forward);
    return;
  }
  mergePart(merge, forward, raw);
  if (merge.pending === 0) state.effects.push(merge.whole);
}

/** Fails a command that will not be sent or retried any more. */
export function giveUp(state: State, forward: Forward): void {
  const { lane, refusal } = forward;
  if (refusal !== undefined && isDoubtful(forward)) answer(state, forward, refusal);
  else if (lane?.lost === true) answer(state, forward, lostPartition(lane.partition));
  else answer(state, forward, refusalForClient(refusal ?? failure('CLUSTERDOWN', unservedText(lane))));
}

export const lostPartition = (partition: number): Buffer =>
  failure('CLUSTERDOWN', lostPartitionCause(partition));

const unservedText = (lane: Lane | undefined): string | undefined =>
  lane === undefined ? undefined : `no slave can answer for partition ${lane.partition} right now`;

/** Passes a new command, or a part of one, to its lane. */
export function enter(state: State, lane: Lane, forward: Forward, now: Instant): void {
  state.live += 1;
  if (isDiverted(state, forward)) answer(state, forward, SPANNING);
  else sendOrQueue(state, lane, forward, now);
}

/** When a command times out, including the extra time for overloaded hosts and busy slaves (B2). */
export function overdueAt({ slackMs, busyAt, config }: State, { deadline, lane }: Forward): Instant {
  const workedAt = later(busyAt, lane?.drainingAt ?? busyAt);
  return extended(after(deadline, slackMs), after(workedAt, config.requestTimeoutMs));
}

export const isOver = (state: State, forward: Forward, now: Instant): boolean =>
  now >= overdueAt(state, forward);

/**
 * Like `enter`, for a command that is already counted in `state.live`. The command keeps its deadline, so it may be
 * older than other commands in the lane.
 */
export function reenter(state: State, lane: Lane, forward: Forward, now: Instant): void {
  if (isOver(state, forward, now)) giveUp(state, forward);
  else sendOrQueue(state, lane, forward, now);
}

function sendOrQueue(state: State, lane: Lane, forward: Forward, now: Instant): void {
  if (lane.open && lane.isLarge !== isLarge(state, forward)) block(state, lane);
  if (lane.open && lane.link !== undefined) {
    send(state, lane.link, forward);
    return;
  }
  if (lane.lost) {
    giveUp(state, forward);
    return;
  }
  queue(state, lane.waiting, forward);
  tryOpen(state, lane, now);
  if (lane.open) return;
  state.troubled.add(lane);
  // The lane may have been idle, and so have no timer for the end of its retry pause.
  if (lane.retryAt !== undefined) state.retryAt = earlier(state.retryAt, lane.retryAt);
}

/**
 * Whether a command belongs on the link for large commands. Transactions never do, since a slave ties watched keys to
 * the link on which they were watched.
 */
const isLarge = ({ config }: State, { bytes, scripts, isTransaction }: Forward): boolean =>
  scripts.reduce((sum, { text }) => sum + text.length, bytes.length) > config.largeBytes && !isTransaction;

/** Queues a command in arrival order, which is also deadline order. So timeouts only need to check the queue's head. */
function queue(state: State, waiting: Deque<Forward>, forward: Forward): void {
  waiting.insert(forward, ({ deadline }) => deadline > forward.deadline);
  // A queued command expires at its own deadline. While it was in flight, only the later timeout for a silent slave
  // applied.
  state.deadlineAt = earlier(state.deadlineAt, forward.deadline);
}

/** Hands a command to a link. From now on it is in flight. */
export function send(state: State, link: Link, forward: Forward): void {
  const { lane, number, scripts, deadline } = forward;
  for (const bytes of textsFor(link, scripts, state.config.largeBytes))
    put(state, link, ownForward(deadline, bytes));
  if (lane !== undefined && number === 0) {
    forward.number = link.places + lane.offset;
    lane.nextNumber = forward.number + 1;
  } else if (number > 0) put(state, link, ownCommand(deadline, 'AGAIN', number));
  put(state, link, forward);
}

function put(state: State, link: Link, forward: Forward): void {
  invariant(link.open, 'nothing is sent on a closed link');
  link.places += 1;
  if (link.outgoingCommands === 0) state.touched.push(link);
  link.outgoing.push(forward.bytes);
  link.outgoingCommands += 1;
  link.inflight.push(forward);
  if (forward.lane !== undefined) forward.lane.sent += 1;
}

export const ownerLink = (state: State, lane: Lane): Link | undefined => {
  const owner = state.view === undefined ? undefined : ownerOf(state.view, lane.partition);
  if (owner === undefined) return undefined;
  return state.links.get(lane.isLarge ? largeLinkOf(owner.slave) : owner.slave);
};

/** Opens a blocked lane if nothing prevents it, and sends its queued commands in order. */
export function tryOpen(state: State, lane: Lane, now: Instant): void {
  if (lane.open || lane.lost || lane.sent > 0 || queuedOf(lane) === 0) return;
  if (lane.retryAt !== undefined && now < lane.retryAt) return;
  lane.retryAt = undefined;
  const front = lane.returned.at(0) ?? lane.waiting.at(0);
  lane.isLarge = front !== undefined && isLarge(state, front);
  const link = ownerLink(state, lane);
  // Trying is useless without a link. The lane is tried again when the link opens or a new view arrives.
  if (link?.open !== true) return;

  lane.open = true;
  lane.refused = false;
  lane.link = link;
  lane.epoch = epochOf(state, lane);
  state.troubled.delete(lane);
  lane.offset = lane.nextNumber - link.places;
  const deadline = after(now, state.config.requestTimeoutMs);
  put(state, link, ownCommand(deadline, 'RESUME', lane.partition, lane.nextNumber));
  sendQueued(state, lane, link);
}

/**
 * Sends queued commands until one needs the slave's other link; the rest then wait until nothing is in flight. The
 * `returned` commands all came from one link, so they are sent together, before more can return.
 */
function sendQueued(state: State, lane: Lane, link: Link): void {
  for (const queue of [lane.returned, lane.waiting]) {
    for (let next = queue.at(0); next !== undefined; next = queue.at(0)) {
      if (isLarge(state, next) !== lane.isLarge) return block(state, lane);
      queue.shift();
      send(state, link, next);
    }
  }
}

const ownCommand = (deadline: Instant, arg: string, ...numbers: readonly number[]): Forward =>
  ownForward(deadline, encodeCommand(['PIAZZA', arg, ...numbers.map(String)]));

/** Creates a command that the gateway sends for itself. It starts out marked as answered, so its reply is ignored. */
function ownForward(deadline: Instant, bytes: Buffer): Forward {
  const forward = newForward({ deadline, bytes, ...OWN }, undefined, undefined);
  forward.answered = true;
  return forward;
}

/**
 * Tells owners which replies have arrived (`PIAZZA HEARD`), so that they can drop those replies from their
 * deduplication caches. This is postponed for partitions whose owner is unreachable.
 */
export function tellHeard(state: State, now: Instant): void {
  for (const lane of takeUntold(state, now)) {
    const link = ownerLink(state, lane);
    if (link?.open === true) {
      lane.told = heardUpTo(lane);
      const deadline = after(now, state.config.requestTimeoutMs);
      put(state, link, ownCommand(deadline, 'HEARD', lane.partition, lane.told));
    }
    if (link?.open !== true || lane.told < lane.kept) tellAgain(state, lane, now);
  }
}

/** Sends one of the gateway's own commands on the owner's small-command link. Does nothing if that link is closed. */
export function tellOwner(state: State, partition: Partition, bytes: Buffer, now: Instant): void {
  const owner = state.view && ownerOf(state.view, partition);
  const link = owner && state.links.get(owner.slave);
  if (link?.open !== true) return;
  const deadline = after(now, state.config.requestTimeoutMs);
  // A link that does not answer this command is closed like any other silent link.
  state.deadlineAt ??= deadline;
  put(state, link, ownForward(deadline, bytes));
}

export const epochOf = (state: State, lane: Lane): number =>
  state.view?.configurations[lane.partition]?.epoch ?? 0;

/** Stops sending. Commands in flight stay there until they are answered or the link closes. */
export function block(state: State, lane: Lane): void {
  lane.open = false;
  if (lane.sent > 0 || queuedOf(lane) > 0) state.troubled.add(lane);
}

/** Handles the reply to a link's oldest command. */
export function onReply(state: State, forward: Forward, reply: Buffer, now: Instant): void {
  const { lane } = forward;
  if (lane === undefined) {
    if (!forward.answered) answer(state, forward, reply);
    return;
  }
  lane.sent -= 1;
  invariant(lane.sent >= 0, 'no more replies are settled than commands were sent');
  const raw = isBehindReturnedRead(lane, forward, reply) ? failure('TRYAGAIN') : reply;
  const isReread = isReadAgain(forward, raw);
  if (isReread) (lane.rereading ??= new Set()).add(forward.client);
  const comesAgain = isReread || refusalOf(raw, forward.write) !== undefined || isOpenFor(forward, raw);
  if (!comesAgain) {
    lane.pauses = 0;
    if (!forward.answered) answer(state, forward, raw);
    noteHeard(state, forward, raw, now);
  } else {
    lane.refused = true;
    block(state, lane);
    onRefusal(state, forward, raw, now);
  }
  noteShortage(lane, forward, raw, now);
  if (!lane.open && lane.sent === 0) onDrained(state, lane, now);
}

function onRefusal(state: State, forward: Forward, raw: Buffer, now: Instant): void {
  const { lane } = forward;
  if (!isDoubtful(forward)) forward.refusal = raw;
  if (forward.answered || lane === undefined) return;
  // A command that needs other partitions leaves its lane only when no earlier one has to be sent again (Y1).
  const hasStrayed = isSpanning(raw) && lane.returned.length === 0;
  if (!hasStrayed) comeBack(state, lane, forward, now);
  else if (isDoubtful(forward)) giveUp(state, forward);
  else if (forward.inWave === 'kept') divert(state, lane, forward);
  else answer(state, forward, CROSS_SLOT);
}

const isDiverted = ({ diverted }: State, { client, inWave }: Forward): boolean =>
  diverted.size > 0 && inWave === 'kept' && diverted.has(client);

/** Gives back a command that has strayed, and all later ones of its client. The lane goes on without a pause. */
function divert(state: State, lane: Lane, strayed: Forward): void {
  state.diverted.add(strayed.client);
  answer(state, strayed, SPANNING);
  lane.hasDiverted = true;
  const waiting = [...lane.waiting];
  lane.waiting.clear();
  for (const forward of waiting)
    if (isDiverted(state, forward)) answer(state, forward, SPANNING);
    else lane.waiting.push(forward);
}

function noteShortage(lane: Lane, { number }: Forward, raw: Buffer, now: Instant): void {
  if (number <= 0) return;
  if (!isError(raw)) lane.shortage = undefined;
  else if (refusalOf(raw, true) === 'NOREPLICAS' && lane.shortage?.epoch !== lane.epoch)
    lane.shortage = { since: now, epoch: lane.epoch };
}

/** Whether the reply says that a write's outcome is still unknown, so that resending the write may reveal it. */
const isOpenFor = ({ number }: Forward, raw: Buffer): boolean => number > 0 && isOpenQuestion(raw);

/**
 * Whether a read that a later write has overtaken at the slave can be retried (E8). It can unless the same client has
 * a later write in flight, which the retry would see.
 */
const isReadAgain = ({ lane, client, write }: Forward, raw: Buffer): boolean =>
  !write &&
  isError(raw) &&
  causeIn(raw) === 'overtaken' &&
  ![...(lane?.link?.inflight ?? [])].some(
    (behind) => behind.lane === lane && behind.client === client && behind.write,
  );

/** Whether a read has succeeded behind one of its client that is sent again. Its reply would be the older of the two. */
const isBehindReturnedRead = ({ rereading }: Lane, { client, write }: Forward, raw: Buffer): boolean =>
  rereading?.has(client) === true && !write && refusalOf(raw, false) === undefined;

function comeBack(state: State, lane: Lane, forward: Forward, now: Instant): void {
  if (lane.lost || forward.isAbandoned || isOver(state, forward, now)) {
    giveUp(state, forward);
    return;
  }
  if (isDiverted(state, forward))
    return isDoubtful(forward) ? giveUp(state, forward) : answer(state, forward, SPANNING);
  queue(state, lane.returned, forward);
  state.troubled.add(lane);
}

/** Called when a blocked lane has nothing in flight any more. Retries at once if the owner or the link has changed. */
export function onDrained(state: State, lane: Lane, now: Instant): void {
  const sameAsRefused =
    lane.refused &&
    !lane.hasDiverted &&
    lane.epoch === epochOf(state, lane) &&
    lane.link === ownerLink(state, lane);
  lane.refused = lane.hasDiverted = false;
  lane.rereading = undefined;
  if (sameAsRefused && !failWrites(state, lane, now)) {
    lane.retryAt = after(now, doublingPauseMs(PAUSE, lane.pauses));
    lane.pauses += 1;
    state.retryAt = earlier(state.retryAt, lane.retryAt);
  }
  if (queuedOf(lane) === 0) state.troubled.delete(lane);
  else tryOpen(state, lane, now);
}

/**
 * Fails the queued writes once NOREPLICAS has lasted longer than the request timeout, so that reads do not wait behind
 * them. Returns whether it did.
 */
function failWrites(state: State, lane: Lane, now: Instant): boolean {
  const { shortage, returned, waiting, epoch } = lane;
  const refusal = returned.at(0)?.refusal;
  if (shortage?.epoch !== epoch || now < after(shortage.since, state.config.requestTimeoutMs)) return false;
  if (refusal === undefined || refusalOf(refusal, true) !== 'NOREPLICAS') return false;
  for (const queued of [returned, waiting]) {
    const all = [...queued];
    queued.clear();
    for (const forward of all)
      if (forward.number === NOT_NUMBERED || isDoubtful(forward)) queued.push(forward);
      else answer(state, forward, refusal);
  }
  return true;
}

/** A link has closed. The last `unsent` of its commands were never sent; the fate of the others is unknown. */
export function breakLink(state: State, link: Link, unsent: number, now: Instant): void {
  const broken = [...link.inflight];
  link.inflight.clear();
  link.open = false;
  const stranded = new Set(state.lanes.filter((lane) => lane.link === link));
  for (const lane of stranded) {
    block(state, lane);
    // A refusal on a closed link says nothing about the next link.
    lane.refused = false;
    lane.retryAt = undefined;
    tellAgain(state, lane, now);
  }
  const left = Math.max(0, broken.length - unsent);
  const unrepeatable = unrepeatableOf(broken, left, link);
  for (const [place, forward] of broken.entries()) {
    const { lane } = forward;
    if (lane !== undefined) lane.sent -= 1;
    if (forward.answered) continue;
    if (forward.number > 0 && place < left && !isDoubtful(forward))
      forward.refusal = unknown('connection-lost');
    if (unrepeatable.has(forward)) answer(state, forward, unanswered(forward, 'connection-lost'));
    else if (lane === undefined)
      answer(state, forward, failure('CLUSTERDOWN', uncertainCauses['connection-lost']));
    else comeBack(state, lane, forward, now);
  }
  for (const lane of stranded) if (lane.sent === 0) onDrained(state, lane, now);
}

/**
 * Records that a link broke with this command in flight. Returns whether that has happened before, at another slave.
 */
function noteLoss(forward: Forward, link: Link): boolean {
  const slave = slaveOf(link.slave);
  forward.lostAt ??= slave;
  return forward.lostAt !== slave;
}

/**
 * The commands that must not be resent: WATCHes that were sent, reads that the same client followed with a write to the
 * same partition, and commands that were in flight when two different slaves failed.
 */
function unrepeatableOf(broken: readonly Forward[], left: number, link: Link): ReadonlySet<Forward> {
  const found = new Set<Forward>();
  const writers = new Map<Lane | undefined, Set<number>>();
  for (const [place, forward] of [...broken.entries()].reverse()) {
    if (place >= left) continue;
    if (noteLoss(forward, link)) found.add(forward);
    const clients = writers.get(forward.lane) ?? new Set();
    if (forward.write) writers.set(forward.lane, clients.add(forward.client));
    if (forward.number === NOT_NUMBERED && (forward.write || clients.has(forward.client))) found.add(forward);
  }
  return found;
}

/**
 * Fails a command that has been in flight too long. It stays in the link's queue, so that later replies still match.
 */
export const expire = (state: State, forward: Forward): void => {
  answer(state, forward, unanswered(forward, state.isStopping ? 'gateway-stopped' : 'slave-silent'));
};

/** The error for a command that was sent: a read did nothing, a write may have taken effect. */
const unanswered = ({ write }: Forward, cause: UncertainCause): Buffer =>
  write ? unknown(cause) : failure('CLUSTERDOWN', uncertainCauses[cause]);
