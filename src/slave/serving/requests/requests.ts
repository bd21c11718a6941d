/**
 * Handles clients' requests in the state machine: checks that this slave may serve them, and evaluates them.
 *
 *     write ─► owner? ─► evaluated on uncommitted writes ─► one entry per partition and turn ─► committed ─► reply
 *     read  ─► owner? ─► committed data ─► still owner? ─► answer      (does not go through the state machine)
 *
 * The writes of one batch to one partition become one log entry. Even a command that changes nothing is answered only
 * once all writes that it saw are committed, since its reply reveals them (W1). A read that finds an expired key
 * removes the key first, so that it can never reappear (W4).
 */
import type { Message } from '../../../common/pubsub.ts';
import { spansPartitions } from '../../../redis/rounds/batches.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { Interruption, unlessInterrupted } from '../../../redis/frontend/scripting/long-scripts.ts';
import { refusalIn } from '../../../common/fault.ts';
import { invariant } from '../../../common/invariant.ts';
import { Failure, NO_LIST, OK, type Reply } from '../../../common/reply.ts';
import type { Instant } from '../../../common/time.ts';
import { evictionFor } from '../writes/eviction.ts';
import { countLookups, lookupsFor } from '../reads/owners-uses.ts';
import { weightOf } from '../../../redis/resp/writer.ts';
import { isHeldBack, isOnlyThrottled } from '../../migration/sender.ts';
import { isFull, TRYAGAIN } from '../../replication/history.ts';
import { lockAmong, loggedLockOf } from '../../replication/locks.ts';
import type { PendingRead } from '../../replication/protocol.ts';
import { type Host, isAuthority, type Replica, timeNow, type Waiting } from '../../replication/replica.ts';
import { waitersOf } from '../../replication/role.ts';
import { follow } from '../../replication/tracing.ts';
import type { State } from '../../state.ts';
import {
  isOwnerNow,
  isConfirmedOwner,
  isWorthAsking,
  lacksMembers,
  mayReadHere,
  redirect,
  refusalOf,
} from '../guards/authority.ts';
import { readCommitted, readHere, readingOf } from '../reads/committed-reads.ts';
import { noteBroken } from '../../replication/table-damage.ts';
import { refusalForDamage, unlessDamaged } from '../guards/damage-replies.ts';
import { answerWhenCommitted } from './committed-replies.ts';
import {
  areGatewaysHeard,
  block,
  blockedBy,
  endProbing,
  hasLeft,
  serveReady,
  wakePostponed,
} from './serving-waiters.ts';
import { claimMetBy, onArrival } from './waking.ts';
import { duringMove, evaluate } from '../guards/evaluation.ts';
import { judge } from '../writes/known-writes.ts';
import { isLong, announceParts, runInPart } from '../reads/long-replies.ts';
import { awaitLock, queuesBehindLock, refuseBehind, resumeUnlocked, takeUnclaimed } from './lock-waits.ts';
import { park, parkForCooldown, parksForCooldown, takeReleased } from './parked.ts';
import { type HoldingStep, isOfRound, isSettling, type Look, maySpan, type Request } from '../../request.ts';
import type { Lock } from '../../log/seal.ts';
import { dedupTableOf, type PendingEntry, wokenBy, WriteBatch } from '../writes/write-batch.ts';
import { admit, NOREPLICAS, permissionFor, refusalOfEffects } from './write-admission.ts';

export function onRequests(state: State, requests: readonly Request[]): void {
  const batch = new WriteBatch(state);
  batch.eviction = evictionFor(state, batch);
  for (const request of requests) onRequest(state, batch, request);
  batch.propose();
}

/** Retries the parked (postponed) requests of the partitions that may now be able to serve them. */
export function resumeParked(state: State): void {
  const requests = takeReleased(state);
  if (requests.length > 0) onRequests(state, requests);
}

/** Retries the writes whose keys are no longer claimed by woken clients. */
export function resumeUnclaimed(state: State): void {
  const requests = takeUnclaimed(state);
  if (requests.length > 0) onRequests(state, requests);
}

/** Serves blocked clients outside of a request: after keys have expired, time has passed, or a batch was full. */
export function resumeBlocked(state: State): void {
  if (state.probing.size > 0) endProbing(state);
  if (state.ready.size === 0) return;
  const { host } = state;
  const batch = new WriteBatch(state);
  // Count this as activity, so that leases are renewed: serving a blocked client is a write, and needs them.
  state.usedAt = host.now;
  for (const [replica, at] of state.ready) {
    if (waitersOf(replica) === undefined) state.ready.delete(replica);
    else if (mayServe(state, replica, at)) serveIfHeard(state, batch, replica, at);
  }
  batch.propose();
}

/** Whether a write that came at this time would be evaluated now. */
function mayServe(state: State, replica: Replica, at: Instant): boolean {
  const { host } = state;
  if (host.damage !== undefined || !isAuthority(replica, host.now)) return false;
  if (isHeldBack(replica) || isFull(replica, host)) return false;
  return permissionFor(replica, { at, grows: false }, host) === 'granted';
}

function serveIfHeard(state: State, batch: WriteBatch, replica: Replica, at: Instant): void {
  if (state.ready.has(replica) && areGatewaysHeard(state, replica, at)) serveReady(state, batch, replica);
}

function onRequest(state: State, batch: WriteBatch, request: Request): void {
  const { host } = state;
  const { partition } = request;
  const replica = state.replicas[partition];
  if (replica === undefined) return host.out.answer(request.ticket, redirect(state, request));
  if (state.lockQueues.size > 0 && queuesBehindLock(state, replica, request)) return;
  if (parksForCooldown(state, replica, request)) return;
  try {
    take(state, batch, replica, request);
  } catch (error) {
    if (!(error instanceof Interruption)) throw error;
    // A long script was rolled back so that it can be killed, and has logged nothing. It will run again in its original
    // order, since all later requests are parked behind it (L11).
    parkForCooldown(state, replica, request);
  }
}

function take(state: State, batch: WriteBatch, replica: Replica, request: Request): void {
  const { host } = state;
  const { at } = request;
  if (!isOwnerNow(replica, host.now, at)) return takeUnsure(state, replica, request);
  if (mustWait(state, replica, request) && !mayOvertake(replica, request)) park(state, replica, request);
  else if (batch.isFull) {
    park(state, replica, request);
    host.out.afterDurable((later) => later.released.add(replica));
  } else {
    takeAsOwner(state, batch, replica, request);
    if (isOfRound(request)) resumeAfterLock(state, batch, replica, at);
    else if (state.ready.size > 0) serveIfHeard(state, batch, replica, at);
  }
}

/** Commands that have waited for a lock run before the next round can take it (Y5). */
function resumeAfterLock(state: State, batch: WriteBatch, replica: Replica, at: Instant): void {
  wakePostponed(state, replica);
  serveIfHeard(state, batch, replica, at);
  resumeUnlocked(state, replica, (waiting) => onRequest(state, batch, waiting));
}

/** Handles a request when this slave is not the owner, or is unsure whether it still is. */
function takeUnsure(state: State, replica: Replica, request: Request): void {
  const { host } = state;
  const { partition, at, run, isAtFollower: isReadOnly } = request;
  const isRead = (run.kind === 'read' || run.kind === 'look') && !isBehindWaiting(replica, request);
  const access = { isRead, isReadOnly };
  if (isReadOnly && mayReadHere(state, partition, host.now, at)) {
    answerAtFollower(state, replica, request);
  } else if (access.isRead && isConfirmedOwner(replica, at)) {
    if (isBehindParked(state, replica, request)) park(state, replica, request, true);
    else answerAsConfirmed(state, replica, request);
  } else if (isWorthAsking(state, partition, access, host.now)) {
    park(state, replica, request, true);
  } else if (run.kind === 'write' && lacksMembers(state, replica)) {
    host.out.answer(request.ticket, NOREPLICAS);
  } else host.out.answer(request.ticket, refusalOf(state, request, host.now) ?? TRYAGAIN);
}

/** Whether an earlier command of the request's connection is uncommitted. A read must see that command's effects. */
const isBehindWaiting = ({ waiting }: Replica, { isBehind, from }: Request): boolean =>
  isBehind && [...waiting].some((before) => before.from === from);

const isBehindParked = ({ parked }: State, replica: Replica, { isBehind, from }: Request): boolean =>
  isBehind && parked.get(replica)?.some(({ request }) => request.from === from) === true;

/**
 * Whether requests must be parked: while a new replica catches up, a leadership transfer begins, or too much of
 * the log is unacknowledged.
 */
function mustWait(state: State, replica: Replica, request: Request): boolean {
  const { parked, host } = state;
  if (isHeldBack(replica) || (parked.has(replica) && !passesParked(state, replica, request))) return true;
  const isCongested = isFull(replica, host);
  if (replica.role.kind === 'owner') replica.role.isCongested = isCongested;
  return isCongested;
}

/** A step passes the writes that wait for room, since its round may hold all keys that could be evicted (Y3). */
const passesParked = ({ parked, evicting }: State, replica: Replica, request: Request): boolean =>
  isSettling(request) ||
  (isOfRound(request) &&
    evicting.has(replica) &&
    parked.get(replica)?.some((one) => isOfRound(one.request)) !== true);

/** Whether a read may pass other connections' writes, which are throttled so that a new replica can catch up (G8). */
const mayOvertake = (replica: Replica, { run, isBehind }: Request): boolean =>
  run.kind === 'read' && !isBehind && isOnlyThrottled(replica);

function takeAsOwner(state: State, batch: WriteBatch, replica: Replica, request: Request): void {
  const { run } = request;
  if (run.kind === 'read') return takeRead(state, batch, replica, request);
  if (run.kind === 'write') return evaluateWrite(state, batch, replica, request);
  const lock = run.kind === 'look' ? loggedLockOf(replica) : undefined;
  const refusal =
    run.kind === 'step'
      ? unlessDamaged(state, replica, () => evaluateStep(batch, replica, run))
      : lock && awaitLock(state, replica, request, lock);
  if (refusal !== undefined) return state.host.out.answer(request.ticket, refusal);
  if (lock !== undefined) return;
  const look: Look = (time) => unlessDamaged(state, replica, () => run.look(time));
  answerWhenCommitted(state, replica, evaluateLook(batch, replica, request, look));
}

function evaluateStep(batch: WriteBatch, replica: Replica, step: HoldingStep): undefined {
  // The round's seal cannot wait for room once keys are held.
  if (replica.prepared.hold === undefined) batch.eviction?.makeRoom(replica);
  const pendingEntry = batch.pendingEntry(replica);
  const writeSet = new WriteSet(pendingEntry.readView);
  pendingEntry.readView.begin(false, false);
  step.read(writeSet);
  batch.add(pendingEntry, writeSet, []);
  step.hold();
}

function takeRead(state: State, batch: WriteBatch, replica: Replica, request: Request): void {
  const reply = request.isBehind ? 'later' : readCommitted(state, readingOf(request), state.host);
  const evaluated =
    reply === 'later'
      ? unlessDamaged(state, replica, () => evaluateRead(state, batch, replica, request))
      : undefined;
  if (reply === spansPartitions || evaluated === spansPartitions) refuseBehind(state, replica, request);
  if (reply !== 'later') state.host.out.answer(request.ticket, reply);
  else if (evaluated instanceof Failure) state.host.out.answer(request.ticket, evaluated);
  else if (evaluated !== undefined) waitOrAsk(state, replica, request, evaluated);
}

function evaluateWrite(state: State, batch: WriteBatch, replica: Replica, request: Request): void {
  const { ticket, heard } = request;
  const { out } = state.host;
  const dedupTable = dedupTableOf(replica);
  const pendingEntry = batch.pendingEntry(replica);
  const { now } = pendingEntry.readView;
  if (heard !== undefined) {
    // The gateway confirms that it has received the replies up to `upTo`. Log that, so that the followers also drop the
    // copies that they cache for retries.
    if (dedupTable.hear(heard.by, heard.upTo, now)) pendingEntry.isNeeded = true;
    return out.answer(ticket, OK);
  }
  const verdict = judge(dedupTable, request, now);
  if (verdict.kind === 'refused') return out.answer(ticket, TRYAGAIN);
  // A repeated write's effects may be in an uncommitted entry, so its reply also waits for the commit (W1, E2).
  if (verdict.kind === 'done')
    return answerWhenCommitted(state, replica, {
      replicasToWrite: state.host.replicasToWrite,
      ...waitingOf(request, batch.seqOf(pendingEntry), verdict.reply, true),
    });
  const refusal = attempt(state, batch, replica, request);
  if (refusal === 'later') return park(state, replica, request);
  if (refusal === undefined) return;
  // If the gateway will not retry this error, mark the write as done, so that later writes may proceed.
  if (request.once !== undefined && refusalIn(refusal.text) === undefined)
    dedupTable.note(request.once, refusal, now);
  out.answer(ticket, refusal);
}

/**
 * Runs a new write if it is admitted. A slave with a damaged store refuses all writes, since it could never store them
 * (K3). A write that runs into damage has had no effect, and is refused too.
 */
function attempt(
  state: State,
  batch: WriteBatch,
  replica: Replica,
  request: Request,
): Failure | 'later' | undefined {
  const { host } = state;
  if (host.damage !== undefined) return refusalForDamage(state, replica);
  try {
    const permission = admit(state, batch, replica, request);
    return permission === 'granted' ? evaluateNew(state, batch, replica, request) : permission;
  } catch (error) {
    // Eviction also reads other partitions' tables, so it is then unknown which table is damaged.
    noteBroken(host, batch.eviction === undefined ? replica.table : undefined, error);
    return refusalForDamage(state, replica);
  } finally {
    batch.endWrite();
  }
}

/** The commands of a round have lookups of their own. */
const lookupsOfWrite = (state: State, replica: Replica, request: Request): WriteSet['lookups'] =>
  request.run.kind === 'write' && request.run.step !== undefined
    ? undefined
    : lookupsFor(state, replica, state.host.now, request.context);

function countLookupsOf(state: State, { lookups }: WriteSet): void {
  if (lookups !== undefined) countLookups(state, lookups);
}

/** Runs a new write. Returns an error if it is refused, or `later` if it must wait; in both cases it has no effect. */
function evaluateNew(
  state: State,
  batch: WriteBatch,
  replica: Replica,
  request: Request,
): Failure | 'later' | undefined {
  const { own, run, waiter } = request;
  invariant(run.kind === 'write', 'reads are evaluated elsewhere');
  const dedupTable = dedupTableOf(replica);
  const pendingEntry = batch.pendingEntry(replica);
  const writeSet = batch.writeSetFor(pendingEntry, request.context);
  writeSet.lookups = lookupsOfWrite(state, replica, request);
  pendingEntry.readView.begin(maySpan(request, run), run.step === undefined);
  const found = replyOf(state, replica, writeSet, request);
  if (pendingEntry.readView.hasSpanned) return spansPartitions;
  const lock = lockMetBy(state, pendingEntry, request, writeSet);
  if (lock !== undefined) return awaitLock(state, replica, request, lock);
  if (awaitsProbe(state, replica, request, writeSet)) return 'later';
  countLookupsOf(state, writeSet);
  const isKept =
    refusalOfEffects(state, request, writeSet) ??
    batch.kept.admit(dedupTable, request, found, writeSet.effects);
  if (typeof isKept !== 'boolean') return isKept;
  const blocked = blockedBy(found, waiter, writeSet);
  // A write with a client's sequence number (`PIAZZA ONCE`) is logged even if it changed nothing. Otherwise a delayed
  // duplicate could reach the next owner through another gateway, and be executed there (O1).
  const isLogged = batch.add(pendingEntry, writeSet, request.args) || own !== undefined;
  pendingEntry.isNeeded ||= isLogged;
  const reply = blocked === undefined ? found : block(pendingEntry, blocked, { ...request, run });
  noteDone(pendingEntry, request, reply, isKept);
  const waiting = waitingOf(request, batch.seqOf(pendingEntry), reply, isLogged);
  follow(replica.traced, request, waiting, state.host);
  answerWithMessages(state, replica, waiting, writeSet.messages);
  if (isKept) batch.count(pendingEntry, weightOf(reply));
  batch.endIfLarge(pendingEntry);
  return undefined;
}

/** If both gateway and client have numbered the write, a long reply is kept only in the client's dedup entry. */
function noteDone(entry: PendingEntry, { once, own }: Request, reply: Reply, isKept: boolean): void {
  const dedupTable = dedupTableOf(entry.replica);
  const { now } = entry.readView;
  if (once !== undefined) dedupTable.note(once, reply, now, isKept && own === undefined);
  if (own !== undefined) dedupTable.note(own.once, reply, now, isKept);
}

/** Whether the write would serve a waiter while a gateway may be dead (W15). */
const awaitsProbe = (state: State, replica: Replica, request: Request, writeSet: WriteSet): boolean =>
  wokenBy(replica, writeSet, request.args).length > 0 && !areGatewaysHeard(state, replica, request.at);

/** A part only looks at its keys. If a round has them, its finish makes them ready (Y10). */
function lockMetBy(
  state: State,
  { replica, readView }: PendingEntry,
  request: Request,
  writeSet: WriteSet,
): Lock | undefined {
  const { run, waiter } = request;
  if (run.kind !== 'write' || run.step !== undefined) return undefined;
  if (waiter?.isPart === true && writeSet.effects.length === 0) return undefined;
  return readView.lockMetBy(writeSet, run) ?? claimMetBy(state, replica, request, writeSet);
}

function replyOf(state: State, replica: Replica, writeSet: WriteSet, request: Request): Reply {
  const { run, waiter } = request;
  invariant(run.kind === 'write', 'reads are evaluated elsewhere');
  if (hasLeft(waiter)) return NO_LIST;
  const found = evaluate(state, writeSet, run, request);
  const reply = waiter?.isPart === true ? onArrival(state, replica, { waiter, writeSet, found }) : found;
  return run.step === undefined ? duringMove(state, writeSet, reply) : reply;
}

function answerWithMessages(
  state: State,
  replica: Replica,
  waiting: Waiting,
  messages: readonly Message[],
): void {
  if (messages.length > 0 && waiting.seq > replica.committed)
    state.host.out.published.push({ ticket: waiting.ticket, messages, isCommitted: false });
  answerWhenCommitted(state, replica, messages.length === 0 ? waiting : publishing(waiting, messages));
}

const waitingOf = ({ ticket, from, at }: Request, seq: number, reply: Reply, isLogged: boolean): Waiting => ({
  ticket,
  from,
  at,
  seq,
  reply,
  read: undefined,
  isLogged,
});

/** Publishes a script's messages once its effects are committed. The script's reply waits for their delivery. */
const publishing = (waiting: Waiting, messages: readonly Message[]): Waiting => ({
  ...waiting,
  read({ out }) {
    out.published.push({ ticket: waiting.ticket, messages, isCommitted: true });
    return waiting.reply;
  },
});

/**
 * Evaluates a read that follows a write of its own connection, or that found an expired key. The read sees all earlier
 * uncommitted writes, and is answered when they are committed. Returns undefined if it waits for a lock.
 */
function evaluateRead(
  state: State,
  batch: WriteBatch,
  replica: Replica,
  request: Request,
): Waiting | Failure | undefined {
  const pendingEntry = batch.pendingEntry(replica);
  const { readView } = pendingEntry;
  const writeSet = new WriteSet(readView, request.context.database, request.context.user);
  const reading = readingOf(request);
  writeSet.lookups = lookupsFor(state, replica, state.host.now, request.context);
  // A WATCH must not begin before the lock's end, which would count as a write.
  const watched = reading.run.kind === 'read' && reading.run.isWatch === true ? request.keys : [];
  const named = lockAmong(
    replica,
    watched.map((key) => writeSet.databaseMap.storedKey(key)),
  );
  if (named !== undefined) return awaitLock(state, replica, request, named);
  readView.begin(maySpan(request, reading.run));
  const found = runInPart(state, writeSet, reading);
  const lock = readView.hasSpanned ? undefined : readView.lockMetBy(writeSet, reading.run);
  if (readView.hasSpanned || lock !== undefined) writeSet.undoVariables();
  if (readView.hasSpanned) return spansPartitions;
  if (lock !== undefined) return awaitLock(state, replica, request, lock);
  countLookups(state, writeSet.lookups);
  batch.add(pendingEntry, writeSet, request.args);
  const reply = isLong(writeSet) ? announceParts(state, reading, readView, state.host.now) : found;
  return waitingOf(request, batch.seqOf(pendingEntry), reply, false);
}

/** Schedules a read of the whole partition for when all earlier writes are committed. */
function evaluateLook(
  batch: WriteBatch,
  replica: Replica,
  { ticket, from, at }: Request,
  look: Look,
): Waiting {
  const read = (host: Host): Reply => look(timeNow(replica, host));
  const seq = batch.seqOf(batch.pendingEntry(replica));
  return { ticket, from, at, seq, reply: undefined, read, isLogged: false };
}

/**
 * Answers a read when everything that it depends on is committed. If the protocol allows, queries another member for
 * the commit position, which is faster than waiting.
 */
function waitOrAsk(state: State, replica: Replica, request: Request, evaluated: Waiting): void {
  const { strongReads } = state.host.protocol;
  const { seq, reply } = evaluated;
  // A WATCH takes effect after the uncommitted writes, so its client must not go on to read older values (W12).
  const isPlaced = request.isBehind || (request.run.kind === 'read' && request.run.awaitsWrites === true);
  if (strongReads === undefined || isPlaced || seq <= replica.committed)
    return answerWhenCommitted(state, replica, evaluated);
  const read = (host: Host): Reply | 'later' =>
    replica.committed >= seq
      ? reply
      : unlessInterrupted(() => readHere(state, replica, readingOf(request), host));
  strongReads.ask(replica, askedOf(request, { seq, read }, state.host), state.host);
}

/** Answers a read at a follower. With strong follower reads, asks other members about locally uncommitted entries. */
function answerAtFollower(state: State, replica: Replica, request: Request): void {
  const { host } = state;
  const reading = readingOf(request);
  const reply = readCommitted(state, reading, host);
  if (reply !== 'later') return host.out.answer(request.ticket, reply);
  const read = (later: Host): Reply | 'later' =>
    unlessInterrupted(() => readHere(state, replica, reading, later));
  const { seq } = replica.log.end;
  host.protocol.strongReads?.ask(replica, askedOf(request, { seq, read }, host), host);
}

/**
 * Answers a read at an owner that is fenced or syncing its members, once the coordination server has confirmed that
 * there is no other owner. Every acknowledged write is then committed here (P7).
 */
function answerAsConfirmed(state: State, replica: Replica, request: Request): void {
  const reply = readCommitted(state, readingOf(request), state.host);
  // The read depends on an uncommitted write or an expired key, so it waits until the partition reopens.
  if (reply === 'later') park(state, replica, request);
  else state.host.out.answer(request.ticket, reply);
}

const askedOf = (
  { ticket }: Request,
  { seq, read }: Pick<PendingRead<Host>, 'seq' | 'read'>,
  { now }: Host,
): PendingRead<Host> => ({ ticket, seq, read, at: now });
