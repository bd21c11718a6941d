/**
 * `SENTINEL FAILOVER` in a single-partition cluster: promotes a follower to owner, and keeps the same members.
 *
 *     command ─► the placement puts a follower first ─► leadership transfer ─► the follower stays the owner
 *
 * The request is kept only in memory. If the leading coordination server changes before the transfer, the old owner
 * stays, as when Redis Sentinel aborts a failover.
 */
import { partition, type SlaveId } from '../../common/ids.ts';
import { after, FOREVER, type Instant } from '../../common/time.ts';
import type { Placement } from '../placement/placement.ts';
import { configurationAt, isAlive, settingsOf, type State } from '../state.ts';
import type { AdminRefusal } from './order.ts';
import { inOrderOfSuccession, lacksIndexesOf } from './succession.ts';

/** Errors that start with Redis Sentinel's error codes. */
export const IN_PROGRESS = 'INPROG Failover already in progress';
export const NO_FOLLOWER = 'NOGOODSLAVE No suitable replica to promote';

/** The minimum time between two transfers, since each stalls writes for a moment. */
const GAP_MS = 1_000;

/** A transfer is abandoned if it has not begun within this time. */
const BEGIN_TIMEOUT_MS = 10_000;

const ONLY = partition(0);

export function orderTransfer(state: State): AdminRefusal {
  if (settingsOf(state).partitions > 1)
    return 'a cluster with several partitions has no single master to move';
  const { transfer, now } = state;
  if (successorOf(state) !== undefined || (transfer !== undefined && now < after(transfer.at, GAP_MS)))
    return IN_PROGRESS;
  const [from, ...followers] = inOrderOfSuccession(state, membersOf(state));
  const to = from && followers.find((slave) => isFit(state, slave) && !lacksIndexesOf(state, slave, from));
  if (from === undefined || to === undefined) return NO_FOLLOWER;
  state.transfer = { from, to, at: now, isOver: false };
  // Force the target placement to be recomputed.
  state.graceEnd = now;
  return undefined;
}

/**
 * The target placement, with the requested new owner first. The planner waits for every wanted slave that is missing. So
 * the transfer wants just the live members, unless that would cancel a copy.
 */
export function withTransfer(state: State, target: Placement): Placement {
  const to = successorOf(state);
  const wanted = target[ONLY] ?? [];
  if (to !== undefined && wanted.includes(to)) {
    const slaves = isCopying(state) ? wanted : membersOf(state).filter((slave) => isAlive(state, slave));
    return [[to, ...slaves.filter((slave) => slave !== to)]];
  }
  if (state.transfer !== undefined) state.transfer.isOver = true;
  return target;
}

/** When the target must be computed again, to abandon a transfer that has not begun. */
export const transferDeadlineOf = ({ transfer }: State): Instant =>
  transfer === undefined || transfer.isOver ? FOREVER : after(transfer.at, BEGIN_TIMEOUT_MS);

const isCopying = ({ intentions, membersRequests }: State): boolean =>
  intentions.get(ONLY)?.kind === 'grow' || membersRequests.get(ONLY)?.membersRequest.comes !== undefined;

/** The owner-to-be; undefined if no transfer is under way. */
function successorOf(state: State): SlaveId | undefined {
  const { transfer, now } = state;
  if (transfer === undefined || transfer.isOver || now >= after(transfer.at, BEGIN_TIMEOUT_MS))
    return undefined;
  const [owner, ...followers] = membersOf(state);
  const { from, to } = transfer;
  return owner === from && followers.includes(to) && isFit(state, to) ? to : undefined;
}

const membersOf = (state: State): readonly SlaveId[] =>
  configurationAt(state, ONLY).members.map(({ slave }) => slave);

function isFit(state: State, slave: SlaveId): boolean {
  const record = state.view.slaves.get(slave);
  return record?.stage === 'alive' && record.sick === undefined && !state.stopping.has(slave);
}
