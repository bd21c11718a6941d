/**
 * The redundancy that follows the number of machines (protocol F9, F12).
 *
 *     fewer machines ── slaves of three machines are registered ──► three replicas, and writes need two machines
 *                    ◄─ a drain or an operator's `forget` leaves fewer ──
 *
 * Deaths change nothing. The replicas follow only in a cluster that was created without `--replicas`. Writes need two
 * machines only from the moment at which every partition has them, so that the rule itself stops no write.
 */
import { MACHINES_SAFE, replicasFor } from '../../common/config/redundancy-settings.ts';
import { machineCountOf } from '../../common/failure-domains.ts';
import type { SlaveId } from '../../common/ids.ts';
import { isFounded, type Redundancy } from '../../common/view.ts';
import { headChangeOf } from '../reconfiguration/results.ts';
import { settingsOf, type State } from '../state.ts';
import { isAnyShort, isRegistered } from './members-minimum.ts';
import { isOnTrial } from './newcomers.ts';

/** The machines on which a write must be, so that it survives the loss of any one. */
const MACHINES_MIN = 2;

export function raiseRedundancy(state: State): void {
  const { view, sessions, newcomers } = state;
  const joined = [...sessions.keys()].filter(
    (slave) => !isOnTrial(newcomers, slave) && view.slaves.get(slave)?.stage !== 'draining',
  );
  const machines = machineCountOf(view, joined);
  if (machines < MACHINES_SAFE) return;
  const machinesMin = view.settings.machinesMin ?? (isMachinesMinDue(state) ? MACHINES_MIN : undefined);
  setRedundancy(state, { replicas: replicasOn(state, machines), machinesMin });
}

function isMachinesMinDue(state: State): boolean {
  const { view, grace } = state;
  if (grace.policy.wantsTwoMachines !== true || view.settings.replicas === 1) return false;
  const enforced = { ...view, settings: { ...view.settings, machinesMin: MACHINES_MIN } };
  return !isFounded(view) || !isAnyShort(enforced, MACHINES_MIN, (member) => isRegistered(state, member));
}

/** Call this when an operator removes a slave. Other dead slaves still count, since they may return. */
export function lowerRedundancy(state: State, removed: SlaveId): void {
  const { view, parting } = state;
  const others = [...view.slaves.keys()].filter((slave) => slave !== removed && !parting.has(slave));
  const machines = machineCountOf(view, others);
  if (machines < MACHINES_SAFE && machines < machineCountOf(view, [...others, removed]))
    setRedundancy(state, { replicas: replicasOn(state, machines), machinesMin: undefined });
}

function replicasOn(state: State, machines: number): number {
  const settings = settingsOf(state);
  return settings.followsMachines === true ? replicasFor(settings, machines) : settings.replicas;
}

function setRedundancy(state: State, { replicas, machinesMin }: Redundancy): void {
  const settings = settingsOf(state);
  if (replicas === settings.replicas && machinesMin === settings.machinesMin) return;
  state.view = { ...state.view, settings: { ...settings, replicas, machinesMin } };
  state.changes.push(headChangeOf(state));
  // The placement depends on the number of replicas, so it and the target must be computed again.
  state.placement = [];
  state.graceEnd = state.now;
}
