/**
 * Serves blocked clients ("waiters") at the partition's owner, directly after the write that wakes them (protocol, W9
 * and W13 to W15). The write and the waiter's command share one entry of the replication log.
 *
 *     RPUSH k x ─► k is ready ─► its first waiter's command runs again ─► one entry of the log has both ─► committed ─► replies
 *
 * The reply to a gateway's blocked client is called a *delivery*. It goes into the replicated reply cache, so that it
 * survives a failover.
 *
 * Invariant: a write that wakes a waiter is evaluated only if every gateway with waiters has recently sent something.
 * Otherwise the clients of a gateway that died silently would keep consuming elements.
 */
import { refusalToKeep, memoryOfArguments } from '../../../common/memory/drawing.ts';
import { refusalIn } from '../../../common/fault.ts';
import type { Key } from '../../../common/ids.ts';
import { Failure, isNil, NO_LIST, OK, type Reply } from '../../../common/reply.ts';
import { after, type Instant } from '../../../common/time.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { encodeReply, weightOf } from '../../../redis/resp/writer.ts';
import { typeOf } from '../../../redis/datatypes/collection.ts';
import { countLookups, lookupsFor } from '../reads/owners-uses.ts';
import { deliveriesOf } from '../../log/dedup-table.ts';
import { TRYAGAIN } from '../../replication/history.ts';
import type { Replica, Waiting } from '../../replication/replica.ts';
import { waitersOf } from '../../replication/role.ts';
import { noteBroken } from '../../replication/table-damage.ts';
import type { State } from '../../state.ts';
import { answerWhenCommitted } from '../requests/committed-replies.ts';
import { duringMove, evaluate } from '../guards/evaluation.ts';
import { dedupTableOf, noteReady, type PendingEntry, type WriteBatch } from '../writes/write-batch.ts';
import { isLocked, Waking } from './waking.ts';
import {
  type BlockedCommand,
  type GatewayLink,
  type WaiterQueue,
  type Waiter,
  Waiters,
} from '../../owner-state/waiters.ts';

/** A gateway that sent a command within this time before a write counts as alive, so busy gateways delay no writes. */
const HEARD_MS_MAX = 10;

/**
 * The maximum reply bytes per batch for gateways' blocked readers. One XADD can wake thousands, and nothing else bounds
 * their replies. Readers beyond the limit are dropped, and their gateways resend the commands.
 */
const READ_BYTES_MAX = 64 << 20;

/**
 * Whether a client that had already blocked has stopped waiting while its command was being resent. False for a command
 * that has never blocked, which still runs once.
 */
export const hasLeft = (waiter: Waiter | undefined): boolean =>
  waiter?.isWithdrawn === true && waiter.since > 0 && !waiter.isPart;

/** Blocks a command that found nothing. Returns the time at which it first blocked, nil if it may not block, or an error. */
export function block(
  { replica: { role }, readView }: PendingEntry,
  waiter: Waiter,
  command: BlockedCommand,
): Reply {
  if (waiter.isWithdrawn || role.kind !== 'owner') return NO_LIST;
  const shortage = refusalToKeep(memoryOfArguments(command.args).bytes);
  if (shortage !== undefined) return shortage;
  waiter.since ||= Math.floor(readView.now);
  (role.waiters ??= new Waiters()).add(waiter, command);
  return waiter.since;
}

const isHeard = ({ heardAt }: GatewayLink, at: Instant): boolean => heardAt >= after(at, -HEARD_MS_MAX);

/** Whether all gateways with waiters were alive at about time `at`. Probes any that have been silent. */
export function areGatewaysHeard(state: State, replica: Replica, at: Instant): boolean {
  const { now, out } = state.host;
  let areHeard = true;
  for (const gateway of waitersOf(replica)?.gateways ?? []) {
    areHeard &&= isHeard(gateway, at);
    // Probe at half the limit, so that a steady stream of writes need not wait for probes.
    if (gateway.isProbed || gateway.heardAt >= after(now, -HEARD_MS_MAX / 2)) continue;
    gateway.isProbed = true;
    out.answer(gateway.ticket, replica.partition);
  }
  if (!areHeard) state.probing.set(replica, at);
  return areHeard;
}

/**
 * Resumes the requests that were waiting for gateways to answer a liveness probe, in partitions where no such probe is
 * outstanding.
 */
export function endProbing({ probing, host }: State): void {
  for (const [replica, at] of probing) {
    const gateways = [...(waitersOf(replica)?.gateways ?? [])];
    if (gateways.some((gateway) => gateway.isProbed && !isHeard(gateway, at))) continue;
    probing.delete(replica);
    host.released.add(replica);
  }
}

/** Serves the waiters at all keys that are ready. If the batch gets full, the rest stay ready. */
export function serveReady(state: State, batch: WriteBatch, replica: Replica): void {
  const waiters = waitersOf(replica);
  for (const key of waiters?.ready.keys() ?? []) {
    waiters?.ready.delete(key);
    reviewClaim(replica, key);
    for (const queue of waiters?.queuesAt(key) ?? []) {
      if (serveQueue({ state, batch, pendingEntry: batch.pendingEntry(replica) }, key, queue)) continue;
      return waiters?.ready.set(key, true);
    }
  }
  state.ready.delete(replica);
}

/** Ends a claim whose clients have left. If their round still has the key, the next waiter keeps its turn meanwhile. */
function reviewClaim(replica: Replica, key: Key): void {
  const waiters = waitersOf(replica);
  if (waiters === undefined || waiters.claimOn(key)?.woken.size !== 0) return;
  if (isLocked(replica, key)) waiters.postpone(key);
  else waiters.endClaim(key);
}

/** Makes the keys ready again whose waiters have met a lock. Call it when a lock may have ended. */
export function wakePostponed(state: State, replica: Replica): void {
  const waiters = waitersOf(replica);
  if (waiters?.postponed === undefined) return;
  noteReady(state, replica, waiters.postponed.list());
  waiters.postponed = undefined;
}

interface Serving {
  readonly state: State;
  readonly batch: WriteBatch;
  readonly pendingEntry: PendingEntry;
}

/** Serves a queue's waiters in order. Returns false if the batch filled up first. */
function serveQueue(serving: Serving, key: Key, queue: WaiterQueue): boolean {
  const { state, batch, pendingEntry } = serving;
  const waking = new Waking(state, pendingEntry, key);
  for (const waiter of queue.inOrder()) {
    if (batch.isFull) return false;
    try {
      if (!mayHaveSomething(pendingEntry, key, queue)) break;
      const isDone = waiter.isPart ? waking.wake(waiter) : serve(serving, waiter, key);
      if (!isDone && queue.rule.wakes === 'first') break;
    } catch (error) {
      noteBroken(state.host, pendingEntry.replica.table, error);
      drop(state, waiter);
    }
  }
  return true;
}

/** As in Redis, a key of another type wakes nobody. */
function mayHaveSomething({ readView }: PendingEntry, key: Key, { rule }: WaiterQueue): boolean {
  if (rule.endsWithKey === true) return true;
  const entry = new WriteSet(readView).entry(key);
  return entry !== undefined && typeOf(entry) === rule.type;
}

/** Reruns the waiter's command. Returns false if the command still finds nothing. */
function serve(serving: Serving, waiter: Waiter, ready: Key): boolean {
  const { state, batch, pendingEntry } = serving;
  const { blocked } = waiter;
  if (blocked === undefined) return true;
  const { among, command } = blocked;
  if (among.wokenBefore(waiter, ready).size > 0) return false;
  const writeSet = batch.writeSetFor(pendingEntry, command.context);
  writeSet.lookups = lookupsFor(state, pendingEntry.replica, state.host.now, command.context);
  pendingEntry.readView.begin(false);
  const reply = duringMove(state, writeSet, evaluate(state, writeSet, command.run, command));
  if (pendingEntry.readView.lockMetBy(writeSet, command.run) !== undefined) return among.postpone(ready);
  if (isNil(reply)) {
    writeSet.lookups.isBlocked = true;
    batch.add(pendingEntry, writeSet, command.args);
    return false;
  }
  countLookups(state, writeSet.lookups);
  const fits = waiter.gateway === undefined || fitsRead(batch, writeSet, reply);
  const outcome = fits ? deliver(serving, waiter, { command, writeSet, reply }) : undefined;
  if (outcome === undefined) return drop(state, waiter);
  among.remove(waiter);
  waiter.isServed = true;
  const seq = batch.seqOf(pendingEntry);
  const waiting = {
    ticket: waiter.ticket,
    from: waiter,
    at: state.host.now,
    seq,
    read: undefined,
    ...outcome,
  };
  answerWhenCommitted(state, pendingEntry.replica, waiting);
  batch.endIfLarge(pendingEntry);
  return true;
}

interface Found {
  readonly command: BlockedCommand;
  readonly writeSet: WriteSet;
  readonly reply: Reply;
}

/**
 * Adds the effects of the waiter's command to the pending log entry. For a gateway the reply is OK, and the client's
 * reply is in `waiter.delivery`. Returns undefined, and does nothing, if the reply cannot be cached now.
 */
function deliver(
  { batch, pendingEntry }: Serving,
  waiter: Waiter,
  { command: { run, args }, writeSet, reply }: Found,
): Pick<Waiting, 'reply' | 'isLogged'> | undefined {
  const { gateway, id, protocol } = waiter;
  const dedupTable = dedupTableOf(pendingEntry.replica);
  const sender = gateway && deliveriesOf(gateway.sender);
  const done = sender === undefined ? 0 : dedupTable.doneBy(sender);
  if (done === undefined) return undefined;
  const once = sender && { number: done + 1, after: done, ...sender };
  const isKept = batch.kept.admit(dedupTable, { run, once }, reply, writeSet.effects);
  const isRefused = isKept instanceof Failure;
  if (isRefused && refusalIn(isKept.text) !== undefined) return undefined;
  const isLogged = !isRefused && batch.add(pendingEntry, writeSet, args);
  const told = isRefused ? isKept : reply;
  if (once === undefined) return { reply: told, isLogged };
  const bytes = encodeReply([id, told], protocol);
  waiter.delivery = { number: isKept === true ? once.number : 0, bytes };
  if (isKept === true) {
    dedupTable.noteDelivery(once, bytes, pendingEntry.readView.now);
    batch.count(pendingEntry, bytes.length);
  }
  return { reply: OK, isLogged };
}

/** Charges a read-only command's reply to `READ_BYTES_MAX`. Returns false if that budget is already used up. */
function fitsRead(batch: WriteBatch, { effects }: WriteSet, reply: Reply): boolean {
  if (effects.length > 0) return true;
  if (batch.deliveredReadBytes >= READ_BYTES_MAX) return false;
  batch.deliveredReadBytes += weightOf(reply);
  return true;
}

/** Removes a waiter without serving it. The client's server then resends the command. */
function drop({ host }: State, waiter: Waiter): true {
  waiter.blocked?.among.remove(waiter);
  host.out.answer(waiter.ticket, TRYAGAIN);
  return true;
}

/** The waiter of a command that has found nothing, and whose client is therefore reported as blocked. */
export function blockedBy(
  found: Reply,
  waiter: Waiter | undefined,
  { lookups }: WriteSet,
): Waiter | undefined {
  if (waiter === undefined || !isNil(found)) return undefined;
  if (lookups !== undefined) lookups.isBlocked = true;
  return waiter;
}
