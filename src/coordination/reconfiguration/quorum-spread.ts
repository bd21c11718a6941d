/**
 * Keeps a quorum of a partition's members off a single machine, where it could acknowledge a write alone (protocol F9).
 * While a machine is dead and the others would hold such a quorum, its replicas are not rebuilt.
 */
import { machineOf } from '../../common/failure-domains.ts';
import type { SlaveId } from '../../common/ids.ts';
import type { View } from '../../common/view.ts';
import type { Placement } from '../placement/placement.ts';
import { settingsOf, type State, traitsOf } from '../state.ts';
import { isAwaited } from './fencing.ts';

export const isQuorumAtRisk = (state: State): boolean =>
  traitsOf(state).isMajorityEnough &&
  settingsOf(state).machinesMin !== undefined &&
  [...state.view.slaves.values()].some(({ stage }) => stage === 'dead');

/** The target, in which partitions that would get a quorum on one machine keep their live members instead. */
export function withSpreadQuorums(state: State, target: Placement): Placement {
  if (!isQuorumAtRisk(state)) return target;
  return state.view.configurations.map(({ members }, index) => {
    const wanted = target[index] ?? [];
    const live = members.filter((member) => isAwaited(state, member)).map(({ slave }) => slave);
    const isKept = live.length < members.length && 2 * live.length > members.length;
    return isKept && hasQuorumOnOneMachine(state.view, wanted) ? live : wanted;
  });
}

function hasQuorumOnOneMachine({ slaves, settings }: View, wanted: readonly SlaveId[]): boolean {
  const machines = wanted.flatMap((slave) => slaves.get(slave) ?? []).map(machineOf);
  return machines.some((one) => 2 * machines.filter((other) => other === one).length > settings.replicas);
}
