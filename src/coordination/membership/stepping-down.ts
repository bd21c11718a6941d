/**
 * Stepping down: a slave hands over its partitions to stop for a while, but keeps its data and stays listed (F8).
 *
 *     request ─► left out of the placement ─► leadership transfers ─► durably recorded as dead ─► the slave exits
 *
 * No replacement replica is built. The leading coordination server may be stopping together with the slave, on the same
 * host. So the slave is recorded as dead in the metadata log, and the next leader neither waits for it nor reports a
 * failure. No other state here survives a change of leader, so the slave repeats its request whenever it registers.
 *
 * Invariant: stepping down never leaves a partition with less than half its target number of members. So if every
 * machine has a replica, any majority of the machines includes a member, even if all are told to stop at once.
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import { copyCountOf } from '../../common/failure-domains.ts';
import { type Configuration, membersMinOf, type SlaveRecord } from '../../common/view.ts';
import { slaveChange } from '../metadata-log.ts';
import type { Placement } from '../placement/placement.ts';
import { dropGrow } from '../reconfiguration/director.ts';
import { isAwaited } from '../reconfiguration/fencing.ts';
import { namedIn } from '../reconfiguration/holders.ts';
import { configurationAt, isAlive, note, sendTo, settingsOf, type State, traitsOf } from '../state.ts';
import { unableToLearn } from '../reconfiguration/learners.ts';
import { named, phrase } from '../../common/text/phrase.ts';

export function onStepDown(state: State, slave: SlaveId): void {
  state.stopping.set(slave, 'asked');
  // Force the target placement to be recomputed.
  state.graceEnd = state.now;
}

/** Whether the slave is stepping down, or has done so and is not back. */
export const isStopped = (state: State, slave: SlaveId): boolean =>
  state.stopping.has(slave) || (!isAlive(state, slave) && state.grace.deaths.get(slave)?.count === 0);

/** The target placement, without the slaves that are stepping down. */
export function withoutStopping(state: State, target: Placement): Placement {
  if (state.stopping.size === 0) return target;
  return state.view.configurations.map((configuration, index) =>
    wantedMeanwhile(state, configuration, target[index] ?? []),
  );
}

/**
 * A partition's target while slaves are stopping. An affected partition keeps its other members, and is rebalanced
 * later.
 */
function wantedMeanwhile(
  state: State,
  configuration: Configuration,
  wanted: readonly SlaveId[],
): readonly SlaveId[] {
  const isStopping = (slave: SlaveId): boolean => state.stopping.has(slave);
  const members = configuration.members.filter((one) => isAwaited(state, one)).map(({ slave }) => slave);
  if (![...members, ...wanted].some(isStopping)) return wanted;
  const others = [...new Set([...wanted, ...members])].filter(
    (one) => !isStopping(one) && isAlive(state, one),
  );
  const staying = others.filter((slave) => members.includes(slave));
  const stopping = members.filter(isStopping);
  // With quorum replication, a stopped member does not block writes, so it stays a member (R16).
  if (traitsOf(state).isMajorityEnough) return [...staying, ...stopping];
  const spares = sparesFor(state, staying, others);
  if (spares.length > 0) return [...staying, ...spares];
  const lacking = membersMin(state) - staying.length;
  if (lacking <= 0) return staying;
  return [...new Set([...staying, ...stopping.slice(-lacking), ...others])];
}

/** The spare slaves that must get a replica before a member stops, so that enough members remain for writes (F9). */
function sparesFor(
  state: State,
  staying: readonly SlaveId[],
  preferred: readonly SlaveId[],
): readonly SlaveId[] {
  const { view } = state;
  const needed = membersMinOf(view.settings);
  const copies = copyCountOf(view, staying);
  if (needed === 1 || copies >= needed) return [];
  const unable = unableToLearn(state);
  return [...new Set([...preferred, ...state.sessions.keys()])]
    .filter((slave) => !staying.includes(slave) && !state.stopping.has(slave) && !unable.has(slave))
    .filter((slave) => copyCountOf(view, [...staying, slave]) > copies)
    .slice(0, needed - copies);
}

function membersMin(state: State): number {
  const { replicas } = settingsOf(state);
  return Math.ceil((replicas === 0 ? state.view.slaves.size : replicas) / 2);
}

/** Lets each stopping slave exit once no partition depends on it. Call this after each plan. */
export function tendStopping(state: State): void {
  if (state.stopping.size === 0) return;
  dropNeedlessGrows(state);
  // Wait until all partitions serve again: a new owner may not know its role yet, and this server may stop with the
  // slave.
  if ([...state.closed.keys()].some((partition) => !state.lost.has(partition))) return;
  for (const [slave, stage] of state.stopping) {
    const record = state.view.slaves.get(slave);
    if (record === undefined || stage !== 'asked' || state.parting.has(slave)) continue;
    // `configurations` is indexed by partition.
    if (!state.view.configurations.some((_, index) => isNeeded(state, slave, index as Partition)))
      release(state, record);
  }
}

/**
 * Cancels the building of replicas ("grows") that are no longer wanted in the partitions of stopping slaves. A full
 * sync may take minutes, and blocks the leadership transfer.
 */
function dropNeedlessGrows(state: State): void {
  for (const [partition, intention] of state.intentions) {
    if (intention.kind !== 'grow' || state.target[partition]?.includes(intention.learner.slave)) continue;
    if (intention.members.some(({ slave }) => state.stopping.has(slave)))
      dropGrow(state, partition, intention.epoch);
  }
}

function isNeeded(state: State, slave: SlaveId, partition: Partition): boolean {
  const { members } = state.concluding.get(partition) ?? configurationAt(state, partition);
  const intention = state.intentions.get(partition);
  if (intention !== undefined && namedIn(intention).some((one) => one.slave === slave)) return true;
  // There is nobody to hand over to.
  if (state.target[partition]?.every((one) => one === slave)) return false;
  const awaited = traitsOf(state).isMajorityEnough ? members.slice(0, 1) : members;
  return awaited.some((one) => one.slave === slave);
}

function release(state: State, record: SlaveRecord): void {
  const { id: slave } = record;
  state.stopping.set(slave, 'released');
  state.changes.push(slaveChange({ ...record, stage: 'dead' }));
  note(state, 'stepped-down', phrase`${named(slave)} has stepped down to stop; it keeps its data`, { slave });
  state.continuations.push(() => {
    if (state.stopping.get(slave) === 'released') sendTo(state, slave, { kind: 'stepped-down' });
  });
}
