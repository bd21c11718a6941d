/**
 * The requests that wait for a lock of a cross-partition transaction (protocol, Y2 and Y14). Each connection has one
 * queue for a partition, so its commands keep their order while other connections go on.
 *
 * A gateway's link answers in order, so its requests wait only briefly, and are then refused and sent again. A lock
 * that outlasts two request timeouts makes its keys fail at once, so that the partition's other keys stay available.
 */
import { fault, shortage } from '../../../common/fault.ts';
import type { Failure } from '../../../common/reply.ts';
import { after, sooner } from '../../../common/time.ts';
import { TRYAGAIN } from '../../replication/history.ts';
import { isHeld } from '../../replication/locks.ts';
import { isOpen, type Replica } from '../../replication/replica.ts';
import { mark } from '../../replication/tracing.ts';
import type { LockQueue, State } from '../../state.ts';
import type { Request } from '../../request.ts';
import type { Lock } from '../../log/lock-table.ts';

/** Both times are in request timeouts. */
const GATEWAY_WAIT = 1 / 6;
const STUCK_AFTER = 2;

const locked = fault('TRYAGAIN', 'a key is locked by a transaction over several partitions');

const stuck = ({ host }: Lock): Failure =>
  shortage(
    `a key is locked by a transaction that cannot end until partition ${host} and a gateway are available`,
  );

/** Queues a request that has met a lock, or returns its error. */
export function awaitLock(state: State, replica: Replica, request: Request, lock: Lock): Failure | undefined {
  const { now, busy, requestTimeoutMs } = state.host;
  const metAt = (lock.metAt ??= now);
  if (now >= busy.deadlineOf(metAt, STUCK_AFTER * requestTimeoutMs)) return stuck(lock);
  const until =
    request.isFromGateway === true
      ? after(sooner(metAt, request.at), GATEWAY_WAIT * requestTimeoutMs)
      : after(request.at, requestTimeoutMs);
  addQueue(state, replica, request, { lock, until, requests: [request], isRepeated: false });
  return undefined;
}

function addQueue({ lockQueues }: State, replica: Replica, { from }: Request, queue: LockQueue): void {
  lockQueues.set(replica, (lockQueues.get(replica) ?? new Map<object, LockQueue>()).set(from, queue));
}

/** Refuses what follows this read on its link in this step. A write would overtake the read, which has no number (E8). */
export function refuseBehind(state: State, replica: Replica, read: Request): void {
  addQueue(state, replica, read, { lock: undefined, until: state.host.now, requests: [], isRepeated: false });
}

/** Queues the request, and returns true, if an earlier request of its connection waits for a lock. */
export function queuesBehindLock({ lockQueues }: State, replica: Replica, request: Request): boolean {
  const queue = lockQueues.get(replica)?.get(request.from);
  queue?.requests.push(request);
  return queue !== undefined;
}

/** Whether a connection has had to wait for one lock after another, so that no new lock may be granted. */
export const isStarving = ({ lockQueues }: State, replica: Replica): boolean =>
  [...(lockQueues.get(replica)?.values() ?? [])].some(({ isRepeated }) => isRepeated);

/** Passes the requests whose lock has ended to `retry`, in order. */
export function resumeUnlocked(
  { lockQueues, host }: State,
  replica: Replica,
  retry: (request: Request) => void,
): void {
  const queues = lockQueues.get(replica);
  if (queues === undefined) return;
  for (const [from, { lock, requests, isRepeated }] of [...queues]) {
    if (lock === undefined || isHeld(replica, lock)) continue;
    queues.delete(from);
    for (const { trace } of requests) if (trace !== undefined) mark(trace, 'waited for a lock', host.now);
    for (const request of requests) retry(request);
    const next = queues.get(from);
    // A lock that has replaced an inherited one keeps its time, and is no second lock (Y16).
    if (next !== undefined) next.isRepeated = isRepeated || next.lock?.at !== lock.at;
  }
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
