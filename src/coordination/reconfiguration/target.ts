/**
 * The target: which slaves should hold each partition now. It is the ring's placement, with temporary adjustments.
 *
 *     slaves on the ring ─► placement ─┬─► returned slaves own later ──┬─► without slaves that step down ─► target
 *                                      └─► one partition: keep members ┘
 *
 * With several partitions, a slave that returns after a failure is only a follower until a grace period ends. With a
 * single partition, the current members are preferred to the ring's choice. Slaves that are shutting down ("stepping
 * down") are left out.
 *
 * Most cluster changes do not affect the ring, so the ring and the placement are cached. A join or departure updates
 * the ring incrementally, and a slave that only becomes suspect causes no new placement.
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import { locationsIn } from '../../common/failure-domains.ts';
import { isFounded, membersMinOf } from '../../common/view.ts';
import { bent, endGraces, isAwaitedBack, nextEnd } from '../membership/grace.ts';
import { isOnTrial } from '../membership/newcomers.ts';
import { withoutStopping } from '../membership/stepping-down.ts';
import { transferDeadlineOf, withTransfer } from '../membership/transfer.ts';
import { type Placement, placementOf } from '../placement/placement.ts';
import { updatedRing } from '../placement/ring.ts';
import { singlePlacementOf } from '../placement/single-partition.ts';
import { configurationAt, isAlive, type RingLayout, settingsOf, type State } from '../state.ts';
import { avoidedIn, soundFirst } from '../health/avoidance.ts';
import { isAnyShort } from '../membership/members-minimum.ts';
import { isAwaited } from './fencing.ts';
import { isQuorumAtRisk, withSpreadQuorums } from './quorum-spread.ts';
import { sooner } from '../../common/time.ts';
import { inOrderOfSuccession } from '../membership/succession.ts';

/** Computes the target again when something that it depends on has changed. */
export function retarget(state: State): void {
  const { grace, now, view } = state;
  const isGraceOver = now >= state.graceEnd;
  const isSingle = settingsOf(state).partitions === 1 && isFounded(view);
  const followsMembers = isSingle || state.stopping.size > 0 || isQuorumAtRisk(state);
  const isChanged = state.changedSlaves.size > 0 || (followsMembers && state.changedPartitions.size > 0);
  if (!isChanged && !isGraceOver && state.target.length > 0) return;
  giveUpDead(state);
  const slaves = vnodeSlaves(state);
  aimAt(state, slaves);
  const placed = isSingle
    ? withTransfer(state, placeSingle(state, slaves))
    : bent(grace, state.placement, view.configurations, now);
  const wanted = withSpreadQuorums(state, placed);
  state.target = withoutStopping(state, soundFirst(view, wanted));
  state.graceEnd = sooner(nextEnd(grace, now), transferDeadlineOf(state));
  if (isGraceOver) state.mustPlan = true;
}

/**
 * Ends the grace periods in which dead slaves may rejoin, if a partition has too few live members for writes. The dead
 * slaves are then replaced at once (F9).
 */
function giveUpDead(state: State): void {
  const membersMin = membersMinOf(settingsOf(state));
  if (
    membersMin > 1 &&
    state.now >= state.planFrom &&
    isAnyShort(state.view, membersMin, (member) => isAwaited(state, member))
  )
    endGraces(state.grace);
}

function vnodeSlaves(state: State): readonly SlaveId[] {
  const { view, newcomers, grace, now } = state;
  const avoided = avoidedIn(state);
  const alive = [...view.slaves.values()].filter(
    ({ id, stage }) => (stage !== 'dead' && !isOnTrial(newcomers, id)) || isAwaitedBack(grace, id, now),
  );
  const staying = alive.filter(({ id, stage }) => stage !== 'draining' && !avoided.has(id));
  // If all slaves are leaving, they keep their data: nobody else can take it.
  return (staying.length > 0 ? staying : alive).map(({ id }) => id);
}

function aimAt(state: State, slaves: readonly SlaveId[]): void {
  const settings = settingsOf(state);
  const { layout } = state;
  const ring = updatedRing(layout.ring, new Set(slaves), settings.tokens);
  const locations = locationsIn(state.view);
  const isSame = ring === layout.ring && areSame(locations, layout.locations);
  if (isSame && state.placement.length > 0) return;
  state.layout = { ring, locations };
  state.placement = placementOf(ring, settings, locations);
}

const areSame = (a: RingLayout['locations'], b: RingLayout['locations']): boolean =>
  a.size === b.size &&
  [...a].every(
    ([slave, { machine, zone }]) => b.get(slave)?.machine === machine && b.get(slave)?.zone === zone,
  );

const ONLY = 0 as Partition; // Every cluster has partition 0.

function placeSingle(state: State, slaves: readonly SlaveId[]): Placement {
  const { view, layout, placed, placement } = state;
  const members = configurationAt(state, ONLY)
    .members.filter(({ slave, store }) => view.slaves.get(slave)?.store === store)
    .map(({ slave }) => slave);
  const dead = new Set(slaves.filter((slave) => !isAlive(state, slave)));
  const ring = placement[ONLY] ?? [];
  const wanted = singlePlacementOf({
    slaves,
    dead,
    members: inOrderOfSuccession(state, members),
    placed,
    ring,
    locations: layout.locations,
  });
  state.placed = [...new Set([...wanted, ...placed.filter((slave) => dead.has(slave))])];
  return [wanted];
}
