/**
 * Parked requests wait, in order per partition, before they are evaluated. The reasons are:
 *
 *     held back      while a learner catches up, a leadership transfer begins, or too much is on its way to the followers
 *     cooldown       after a slice of slow commands (`scripting/cooldown.ts`), and in the pauses of a long script
 *     no room        until more is evicted (`serving/writes/eviction.ts`)
 *     not yet sure   until other servers confirm that this slave may still answer requests (`authority.ts`)
 *
 * A parked request has had no effect, so on timeout it gets a definite error (W2).
 */
import { addTo } from '../../../common/util/add-to.ts';
import { after, type Instant } from '../../../common/time.ts';
import { takeInTurn } from '../../../redis/frontend/scripting/cooldown.ts';
import { CLUSTERDOWN, TRYAGAIN } from '../../replication/history.ts';
import { ping } from '../../replication/leases.ts';
import type { Replica } from '../../replication/replica.ts';
import type { Request } from '../../request.ts';
import type { State } from '../../state.ts';

/**
 * The fraction of the request timeout that may be spent waiting for confirmation of ownership. It is below 1, so that
 * the refusal reaches the sender before the sender's own timeout (P6).
 */
const ASKING_SHARE = 0.5;

/** The minimum interval between confirmation requests, so that they are batched. */
const ASK_EVERY_MS = 20;
const ASK_AGAIN_MS = 50;

export function park(state: State, replica: Replica, request: Request, isUnsure = false): void {
  const { host, parked } = state;
  const waiting = parked.get(replica);
  if ((waiting?.length ?? 0) >= host.limits.parkedRequests) return host.out.answer(request.ticket, TRYAGAIN);
  addTo(parked, replica, { request, isUnsure });
  if (isUnsure) state.unsure.add(replica);
}

/** Refuses the parked requests that have timed out, so that no request waits forever (W2). */
export function giveUpParked(state: State): void {
  const { host, parked } = state;
  for (const [replica, waiting] of parked) {
    const left = waiting.filter(({ request, isUnsure }) => {
      const timeoutMs = host.requestTimeoutMs * (isUnsure ? ASKING_SHARE : 1);
      if (host.now < host.busy.deadlineOf(request.at, timeoutMs)) return true;
      host.out.answer(request.ticket, CLUSTERDOWN);
      return false;
    });
    if (left.length > 0) parked.set(replica, left);
    else parked.delete(replica);
  }
}

/**
 * Parks a request if the slave is in a cooldown (pausing evaluation to handle I/O after slow commands), or if earlier
 * requests of the partition are still parked for that reason. Returns whether it parked the request.
 */
export function parksForCooldown(state: State, replica: Replica, request: Request): boolean {
  if (!state.coolingDown.has(replica) && state.config.scripts.cooldownMs === 0) return false;
  parkForCooldown(state, replica, request);
  return true;
}

export function parkForCooldown(state: State, replica: Replica, request: Request): void {
  state.coolingDown.add(replica);
  state.host.busy.noteBacklog(state.host.now);
  park(state, replica, request);
}

/** Removes and returns the parked requests that may be retried. */
export function takeReleased({ host, parked, coolingDown, config }: State): readonly Request[] {
  if (coolingDown.size > 0 && config.scripts.cooldownMs === 0)
    for (const replica of takeInTurn(coolingDown)) host.released.add(replica);
  if (host.released.size === 0) return [];
  const requests: Request[] = [];
  for (const replica of host.released) {
    for (const { request } of parked.get(replica) ?? []) requests.push(request);
    parked.delete(replica);
  }
  host.released = new Set();
  return requests;
}

/** Asks the other members to confirm that this slave may answer, or the coordination server if they cannot. */
export function askOthers(state: State): void {
  const { host, unsure } = state;
  if (unsure.size === 0 || host.now < askDueAt(state)) return;
  state.askedAt = host.now;
  const replicas = [...unsure].filter((replica) => state.parked.has(replica));
  unsure.clear();
  ping(replicas, host);
  const partitions = replicas
    .filter((replica) => isForCoordination(state, replica))
    .map(({ partition }) => partition);
  if (partitions.length > 0 && state.isRegistered)
    host.out.tell({ kind: 'confirm', askedAt: host.now, partitions });
}

const askDueAt = ({ askedAt }: State): Instant => after(askedAt, ASK_EVERY_MS);

/** Whether to ask the coordination server to confirm the owner, because the members cannot, or are slow to answer. */
const isForCoordination = ({ host, parked }: State, replica: Replica): boolean => {
  const [first] = parked.get(replica) ?? [];
  const isWaitingLong = first !== undefined && host.now - first.request.at >= ASK_EVERY_MS;
  const { role } = replica;
  return role.kind === 'owner' && role.isEstablished && (role.phase !== 'open' || isWaitingLong);
};

/** Repeats confirmation requests, since replies are lost when a link breaks or a member dies. */
export function remindOthers(state: State): void {
  if (state.parked.size === 0 || state.host.now < after(state.askedAt, ASK_AGAIN_MS)) return;
  for (const [replica, waiting] of state.parked)
    if (waiting.some(({ isUnsure }) => isUnsure)) state.unsure.add(replica);
}
