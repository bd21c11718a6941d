/**
 * How placement treats a sick slave: one that runs, but has a bad disk, network or clock (protocol U4).
 *
 *     any sickness               it owns nothing that a member in better health can own
 *     it slows down the others   it is avoided: off the ring, and removed from its partitions, as long as enough slaves remain
 *
 * With quorum replication (`raft`), a slow follower does not delay writes, so it is not removed.
 */
import { copyCountOf } from '../../common/failure-domains.ts';
import type { SlaveId } from '../../common/ids.ts';
import { isSlowing } from '../../common/message/health.ts';
import { traits } from '../../common/replication.ts';
import { replicasMinOf, type View } from '../../common/view.ts';
import type { Placement } from '../placement/placement.ts';
import type { State } from '../state.ts';
import { severityIn } from './severity.ts';

/**
 * How many healthy slaves must remain before slow slaves are excluded. A slow member is better than too few members.
 */
export const soundMinOf = ({ settings }: View, replicasToWrite?: number): number =>
  Math.max(replicasMinOf(settings, replicasToWrite), settings.replicas === 1 ? 1 : 2);

export function avoidedIn({
  view,
  stopping,
  replicasToWrite,
}: Pick<State, 'view' | 'stopping' | 'replicasToWrite'>): ReadonlySet<SlaveId> {
  if (traits[view.settings.replication].isMajorityEnough) return new Set();
  const slaves = [...view.slaves.values()];
  const sound = slaves.filter(
    ({ id, stage, sick }) =>
      stage !== 'dead' && stage !== 'draining' && !stopping.has(id) && !isSlowing(sick),
  );
  return new Set(
    copyCountOf(
      view,
      sound.map(({ id }) => id),
    ) < soundMinOf(view, replicasToWrite)
      ? []
      : slaves.flatMap(({ id, sick }) => (isSlowing(sick) ? id : [])),
  );
}

/** Sorts each partition's slaves so that the healthier ones come first. */
export function soundFirst(view: View, target: Placement): Placement {
  if ([...view.slaves.values()].every(({ sick }) => sick === undefined)) return target;
  return target.map((wanted) => wanted.toSorted((a, b) => severityIn(view, a) - severityIn(view, b)));
}
