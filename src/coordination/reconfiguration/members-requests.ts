/**
 * With `--replication raft`: asks owners to change their partitions' members, and records the results.
 *
 *     request ─► the owner ─► its members agree ─► elected ─► committed ─► announced
 *
 * The members decide, and the owner reports the outcome in an `elected` message. The metadata log records only that
 * outcome, not the request. A request may get lost, so it is repeated until the partition's configuration shows the
 * result.
 */
import { addTo } from '../../common/util/add-to.ts';
import { epoch, type Partition, type SlaveId } from '../../common/ids.ts';
import type { HeldPartition, MembersRequest } from '../../common/message/control.ts';
import type { Configuration } from '../../common/view.ts';
import { sumCopying } from '../reporting/summary.ts';
import { configurationAt, isAlive, sendTo, type State } from '../state.ts';
import { mostReplicas, reserve, urgentFirst } from './copying-limits.ts';
import { batchSizeOf, isAnyLeaving, ONE_IN } from './leadership-transfers.ts';
import type { Step } from './situation.ts';
import { withOpening } from './past-openings.ts';
import { expelOtherHistories, startsOf } from '../membership/other-history.ts';
import { conclude } from './results.ts';
import { severityIn } from '../health/severity.ts';

const REPEAT_MS = 1_000;

type MembersRequestStep = Step & { readonly kind: 'wish' };

/**
 * Sends the requests that are due, a limited number at a time, and cancels the copying of replicas that are no longer
 * wanted.
 */
export function sendMembersRequests(state: State, steps: readonly MembersRequestStep[]): void {
  const { membersRequests, now } = state;
  const letters = new Map<SlaveId, MembersRequest[]>();
  for (const { owner, membersRequest } of takeBack(state, steps)) addTo(letters, owner, membersRequest);
  const mayBegin = limitsOf(state);
  for (const step of urgentFirst(steps)) {
    const { partition, owner, membersRequest } = step;
    const sent = membersRequests.get(partition);
    if (sent === undefined ? !mayBegin(step) : now - sent.at < REPEAT_MS) continue;
    if (sent === undefined && membersRequest.comes !== undefined) sumCopying(state, [membersRequest.comes]);
    membersRequests.set(partition, { membersRequest, owner, since: sent?.since ?? now, at: now });
    addTo(letters, owner, membersRequest);
  }
  for (const [owner, partitions] of letters) sendTo(state, owner, { kind: 'wish', partitions });
}

/**
 * Forgets the requests that are fulfilled or have changed, and returns the requests that tell owners to stop copying.
 */
function takeBack(
  state: State,
  steps: readonly MembersRequestStep[],
): readonly Pick<MembersRequestStep, 'owner' | 'membersRequest'>[] {
  const wanted = new Map(steps.map(({ partition, membersRequest }) => [partition, membersRequest]));
  const ends: Pick<MembersRequestStep, 'owner' | 'membersRequest'>[] = [];
  for (const [partition, { membersRequest, owner }] of state.membersRequests) {
    const next = wanted.get(partition);
    if (next !== undefined && isSame(next, membersRequest)) continue;
    state.membersRequests.delete(partition);
    const { epoch: planned, comes } = membersRequest;
    if (next === undefined && comes !== undefined)
      ends.push({ owner, membersRequest: { partition, epoch: planned } });
  }
  return ends;
}

const isSame = (a: MembersRequest, b: MembersRequest): boolean =>
  a.epoch === b.epoch &&
  a.leads === b.leads &&
  a.comes?.store === b.comes?.store &&
  a.comes?.start === b.comes?.start &&
  a.goes?.store === b.goes?.store;

/**
 * Returns a function that decides whether another request may start. Replica copies are limited per slave. Other
 * changes make a partition briefly unavailable, so they are limited across the cluster.
 */
function limitsOf(state: State): (step: MembersRequestStep) => boolean {
  const busy = new Map<SlaveId, number>();
  let closing = 0;
  for (const { membersRequest, owner, since } of state.membersRequests.values()) {
    if (membersRequest.comes !== undefined) reserve(busy, [owner, membersRequest.comes.slave], Infinity);
    else if (state.now - since < REPEAT_MS) closing += 1;
  }
  return ({ partition, membersRequest, owner, urgency }) => {
    const isLeaving = isAnyLeaving(state, configurationAt(state, partition).members);
    if (membersRequest.comes !== undefined) {
      return reserve(
        busy,
        [owner, membersRequest.comes.slave],
        mostReplicas(urgency, isLeaving, state.sessions.get(owner)?.report),
      );
    }
    closing += 1;
    const usual = isLeaving ? ONE_IN.leaving : ONE_IN.balance;
    const isForSick = [owner, membersRequest.goes?.slave ?? owner].some(
      (slave) => severityIn(state.view, slave) > 0,
    );
    const oneIn = isForSick ? ONE_IN.stopping : usual;
    return closing <= batchSizeOf(state, oneIn);
  };
}

/** Handles a report that these partitions have elected an owner, which is now serving them. */
export function onElected(state: State, items: readonly HeldPartition[]): void {
  const results = new Map<Partition, Configuration>();
  const later: HeldPartition[] = [];
  const starts = startsOf(state);
  for (const item of items) {
    const { partition, configuration } = item;
    const known = configurationAt(state, partition);
    // An earlier owner's message may arrive after that of a later one.
    if (configuration.epoch < Math.max(known.epoch, state.serving.get(partition) ?? 0)) continue;
    // A result is on its way to the metadata log, so a newer one must wait until that is durable.
    if (state.concluding.has(partition)) later.push(item);
    else if (configuration.epoch > known.epoch) {
      results.set(partition, configuration);
      const past = withOpening(state.removals.get(partition) ?? {}, item, (store) => starts.get(store));
      state.removals.set(partition, { since: configuration.epoch, list: [], ...past });
    }
    state.lastNumber = epoch(Math.max(state.lastNumber, configuration.epoch));
    state.serving.set(partition, configuration.epoch);
    state.closed.delete(partition);
    state.mustPlan = true;
  }
  conclude(state, results);
  if (results.size > 0) expelOtherHistories(state, new Set(results.keys()));
  if (later.length > 0)
    state.continuations.push(() => {
      onElected(state, later);
    });
}

/**
 * Marks partitions as available again after their owner, or too many of their members, were wrongly declared dead. An
 * owner that was never replaced does not report again that it is serving.
 */
export function reopen(state: State): void {
  for (const partition of state.closed.keys()) {
    const { members, epoch: number } = configurationAt(state, partition);
    const isOpen = state.serving.get(partition) === number && !state.lost.has(partition);
    if (isOpen && members[0] !== undefined && isAlive(state, members[0].slave))
      state.closed.delete(partition);
  }
}
