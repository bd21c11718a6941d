/**
 * The requests that wait for a round's hold or seal or for a claim (protocol, Y3, Y5 and Y10). Each connection has
 * one queue for a partition, so its commands keep their order while other connections go on.
 *
 * A gateway's link answers in order, so its requests wait only briefly, and are then refused and sent again. A lock
 * that outlasts two request timeouts makes its keys fail at once, so that the partition's other keys stay available.
 */
import { fault, shortage } from '../../../common/fault.ts';
import type { Failure } from '../../../common/reply.ts';
import { after, sooner } from '../../../common/time.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { TRYAGAIN } from '../../replication/history.ts';
import { isHeld } from '../../replication/locks.ts';
import { isOpen, type Replica } from '../../replication/replica.ts';
import { waitersOf } from '../../replication/role.ts';
import { Claim } from '../../owner-state/claim.ts';
import { mark } from '../../replication/tracing.ts';
import type { LockQueue, State } from '../../state.ts';
import type { Request } from '../../request.ts';
import type { Lock } from '../../log/seal.ts';

/** Both times are in request timeouts. */
const GATEWAY_WAIT = 1 / 6;
const STUCK_AFTER = 2;

const locked = fault('TRYAGAIN', 'a key is held by a round of commands over several partitions');
const stuck = shortage('a key is sealed by a round that cannot end until partition 0 is available');

/** Queues a request that has met a lock, or returns its error. */
export function awaitLock(state: State, replica: Replica, request: Request, lock: Lock): Failure | undefined {
  const { now, busy, requestTimeoutMs } = state.host;
  const metAt = (lock.metAt ??= now);
  if (now >= busy.deadlineOf(metAt, STUCK_AFTER * requestTimeoutMs)) return stuck;
  const until =
    request.isFromGateway === true
      ? after(sooner(metAt, request.at), GATEWAY_WAIT * requestTimeoutMs)
      : after(request.at, requestTimeoutMs);
  addQueue(state, replica, request, { lock, until, requests: [request] });
  return undefined;
}

function addQueue({ lockQueues }: State, replica: Replica, { from }: Request, queue: LockQueue): void {
  lockQueues.set(replica, (lockQueues.get(replica) ?? new Map<object, LockQueue>()).set(from, queue));
}

/** Refuses what follows this read on its link in this step. A write would overtake the read, which has no number (E8). */
export function refuseBehind(state: State, replica: Replica, read: Request): void {
  addQueue(state, replica, read, { lock: undefined, until: state.host.now, requests: [] });
}

/** Queues the request, and returns true, if an earlier request of its connection waits for a lock. */
export function queuesBehindLock({ lockQueues }: State, replica: Replica, request: Request): boolean {
  const queue = lockQueues.get(replica)?.get(request.from);
  queue?.requests.push(request);
  return queue !== undefined;
}

const lasts = (replica: Replica, lock: Lock): boolean =>
  lock instanceof Claim ? waitersOf(replica)?.claimOn(lock.key) === lock : isHeld(replica, lock);

/** Passes the requests whose lock has ended to `retry`, in order. */
export function resumeUnlocked(
  { lockQueues, host }: State,
  replica: Replica,
  retry: (request: Request) => void,
): void {
  const queues = lockQueues.get(replica);
  if (queues === undefined) return;
  for (const [from, { lock, requests }] of [...queues]) {
    if (lock === undefined || lasts(replica, lock)) continue;
    queues.delete(from);
    for (const { trace } of requests) if (trace !== undefined) mark(trace, 'waited for a round', host.now);
    for (const request of requests) retry(request);
  }
}

/** Removes and returns the requests whose claim has ended. */
export function takeUnclaimed({ lockQueues }: State): readonly Request[] {
  const taken: Request[] = [];
  for (const [replica, queues] of lockQueues)
    for (const [from, { lock, requests }] of queues) {
      if (!(lock instanceof Claim) || lasts(replica, lock)) continue;
      queues.delete(from);
      addAll(taken, requests);
    }
  return taken;
}

/** Refuses the queues whose time is over, and those of partitions that this slave no longer serves. */
export function giveUpLockQueues({ lockQueues, host }: State): void {
  for (const [replica, queues] of lockQueues) {
    for (const [from, { until, requests }] of queues) {
      if (host.now < until && isOpen(replica)) continue;
      queues.delete(from);
      for (const { ticket } of requests) host.out.answer(ticket, isOpen(replica) ? locked : TRYAGAIN);
    }
    if (queues.size === 0) lockQueues.delete(replica);
  }
}
