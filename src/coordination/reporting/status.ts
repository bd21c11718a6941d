/**
 * The status of the cluster, as computed from the coordination server's state.
 *
 * Everything here is computed on request, and nothing is kept. `healthy` is strict: every partition is served by its
 * owner, and held by exactly the slaves that the target placement names, and the votes of the metadata log are spread.
 */
import { copyCountOf } from '../../common/failure-domains.ts';
import type { Partition, SlaveId } from '../../common/ids.ts';
import type {
  ClusterState,
  Healing,
  RingPicture,
  SlaveStatus,
  Status,
  Where,
} from '../../common/message/admin.ts';
import { holdsOf } from '../reconfiguration/fence-holds.ts';
import type { SlaveReport } from '../../common/message/control.ts';
import { key, partition as partitionAt } from '../../common/ids.ts';
import { partitionOf, slotOfKey } from '../../common/slot.ts';
import {
  type Configuration,
  replicasMinOf,
  type Member,
  type SlaveRecord,
  type View,
} from '../../common/view.ts';
import type { Waiting } from '../../common/text/waiting-text.ts';
import type { DumpLoad } from '../../common/dump-load.ts';
import { isUnderWay } from '../../common/move.ts';
import { signsOf } from '../health/signs.ts';
import { compareNames } from './machines.ts';
import { isRead } from './outages.ts';
import { perSecond } from './reported-sum.ts';
import { isAwaited } from '../reconfiguration/fencing.ts';
import { ringOf } from '../placement/ring.ts';
import { settingsOf, type State, traitsOf } from '../state.ts';
import { rejoinLeftMs } from '../membership/grace.ts';
import { usersStatusOf } from '../settings/declared-users.ts';
import { FORMAT_STATUS } from '../metadata-log-migration.ts';

const MEANING: Readonly<Record<ClusterState, string>> = {
  healthy: 'every partition has all its replicas',
  healing: 'all data is available; replicas are missing, or are being moved',
  degraded: 'all data is available, but there are too few slaves for all replicas',
  unavailable: 'some partitions have no live, complete replica',
};

/** The event text for a change of the cluster's health. It describes the situation at the time of the change. */
export function newsOf(state: State, health: ClusterState): string {
  const { closed, view } = state;
  if (health === 'healing' && state.areVotesMoving && healingPartitions(state) === 0)
    return 'all data is available; the votes of the metadata log are being spread';
  if (health !== 'healing' || closed.size === 0) return MEANING[health];
  const why = areAllPlanned(state)
    ? 'a planned move hands them to other slaves'
    : 'their replicas regroup, since a slave has failed or started';
  return `${closed.size} of ${view.settings.partitions} partitions take no writes for now: ${why}`;
}

const areAllPlanned = ({ closed }: State): boolean =>
  closed.size > 0 && [...closed.values()].every(({ isPlanned }) => isPlanned);

export function healthOf(state: State): ClusterState {
  const { view, target, lost } = state;
  if (
    lost.size > 0 ||
    view.configurations.some(({ epoch }) => epoch === 0) ||
    target.every((slaves) => slaves.length === 0)
  )
    return 'unavailable';
  if (healingPartitions(state) > 0) return 'healing';
  const wanted = wantedReplicas(state);
  if (view.configurations.some((configuration) => present(state, configuration).length < wanted))
    return 'degraded';
  return state.areVotesMoving ? 'healing' : 'healthy';
}

/**
 * The members that count as replicas. With quorum replication this omits dead members, which stay listed until they are
 * replaced.
 */
export function present(state: State, { members }: Configuration): readonly Member[] {
  if (!traitsOf(state).isMajorityEnough) return members;
  return members.filter((member) => isAwaited(state, member));
}

/** How many members a partition should have. With `all`, that is the number of slaves. */
export function wantedReplicas(state: State): number {
  const { replicas } = settingsOf(state);
  const { size } = state.view.slaves;
  return Math.max(replicas === 0 ? size : replicas, replicasMinOf(settingsOf(state)));
}

/** The number of partitions that are changing owner, waiting for a replica, or not being served yet. */
function healingPartitions(state: State): number {
  const { view, target, intentions, serving, closed, unfit } = state;
  let count = 0;
  view.configurations.forEach((configuration, index) => {
    const partition = index as Partition; // `configurations` is indexed by partition.
    const isSettled =
      isAsWanted(present(state, configuration), target[index] ?? []) && !intentions.has(partition);
    const isBehind = traitsOf(state).isMajorityEnough && unfit.has(partition);
    if (!isSettled || isBehind || !serving.has(partition) || closed.has(partition)) count += 1;
  });
  return count;
}

function isAsWanted(members: readonly Member[], wanted: readonly string[]): boolean {
  return (
    members.length === wanted.length &&
    members[0]?.slave === wanted[0] &&
    wanted.every((slave) => members.some((member) => member.slave === slave))
  );
}

const inOrder = ({ slaves }: View): readonly SlaveRecord[] =>
  [...slaves.values()].sort((a, b) => compareNames(a.id, b.id));

function dumpStatusOf(load: DumpLoad | undefined): Pick<Status, 'dump'> {
  if (load === undefined || load.stage === 'over') return {};
  return { dump: load.stage === 'claimed' ? 'choosing' : 'loading' };
}

/** The status without the parts about processes and links, which the observer adds. */
export type CoordinatorStatus = Omit<Status, 'coordination' | 'journal' | 'machines' | 'safety'>;

export function statusOf(state: State): CoordinatorStatus {
  const { view, lost } = state;
  const { replication, replicas, partitions } = settingsOf(state);
  const held = heldOf(view);
  const { dump, move, maxmemory } = state.users.durable;
  const users = usersStatusOf(state.users);
  return {
    epoch: view.epoch,
    replication,
    replicas: replicas === 0 ? 'all' : replicas,
    partitions,
    ...slotRulesOf(view),
    state: healthOf(state),
    slaves: inOrder(view).map((record) => slaveStatus(state, record, held.get(record.id))),
    healing: healingOf(state),
    waiting: waitingOf(state),
    ...holdsStatusOf(state),
    ...withoutWritesOf(state),
    ...lossyLinksOf(state),
    ...FORMAT_STATUS,
    keys: keysOf(state, held),
    lastBackupAt: state.lastBackupAt,
    ...(state.archive && { archive: state.archive }),
    ...(maxmemory !== undefined && maxmemory.bytes > 0 && { maxmemory }),
    ...dumpStatusOf(dump),
    ...(isUnderWay(move) && { move }),
    ...(users && { users }),
    ...(state.diverged.size > 0 && {
      diverged: [...state.diverged].map(([partition, slaves]) => ({ partition, slaves })),
    }),
    ...(lost.size === 0 ? {} : { lost: [...lost].map(([partition, slaves]) => ({ partition, slaves })) }),
  };
}

/** How many partitions are unavailable or read-only, and the duration of the longest such outage. */
export function waitingOf(state: State): Waiting {
  let readOnly = 0;
  let longestMs = 0;
  for (const [partition, closing] of state.closed) {
    if (isRead(state, partition, closing)) readOnly += 1;
    longestMs = Math.max(longestMs, state.now - closing.since);
  }
  return {
    partitions: state.closed.size - readOnly,
    readOnly,
    sinceMs: Math.round(longestMs),
    ...(areAllPlanned(state) && { isPlanned: true }),
  };
}

function holdsStatusOf(state: State): Pick<Status, 'holds'> {
  const holds = holdsOf(state);
  return holds.length === 0 ? {} : { holds };
}

function lossyLinksOf({ sicknesses, view }: State): Pick<Status, 'lossyLinks'> {
  const isUnexplained = (id: SlaveId): boolean => {
    const record = view.slaves.get(id);
    return record !== undefined && record.stage !== 'dead' && record.sick !== 'network';
  };
  const lossyLinks = sicknesses.lossyLinks.named.filter((ends) => ends.every(isUnexplained));
  return lossyLinks.length === 0 ? {} : { lossyLinks };
}

function withoutWritesOf({ view, closed, replicasToWrite }: State): Pick<Status, 'withoutWrites'> {
  const needed = replicasMinOf(view.settings, replicasToWrite);
  const { length } = view.configurations.filter(
    ({ members }, index) =>
      members.length > 0 &&
      copyCountOf(
        view,
        members.map(({ slave }) => slave),
      ) < needed &&
      !closed.has(partitionAt(index)),
  );
  return length === 0 ? {} : { withoutWrites: length };
}

function healingOf(state: State): Healing {
  const partitions = healingPartitions(state);
  if (partitions === 0) return { partitions, copiedBytes: 0, bytesPerSecond: 0 };
  const { copied, now } = state;
  return { partitions, copiedBytes: copied.total, bytesPerSecond: perSecond(copied, now) };
}

/** How many partitions a slave holds as their owner, and how many as a replica. */
interface Held {
  own: number;
  previous: number;
}

/** Counts the partitions of all slaves in one pass. What a slave held with an earlier store does not count. */
function heldOf({ slaves, configurations }: View): ReadonlyMap<SlaveId, Held> {
  const held = new Map<SlaveId, Held>([...slaves.keys()].map((id) => [id, { own: 0, previous: 0 }]));
  for (const { members } of configurations) {
    members.forEach(({ slave, store }, place) => {
      const counts = held.get(slave);
      if (counts === undefined || slaves.get(slave)?.store !== store) return;
      if (place === 0) counts.own += 1;
      else counts.previous += 1;
    });
  }
  return held;
}

/**
 * The total number of keys. Undefined if the slaves' reports do not match the current ownership, since a partition
 * could then be missed or counted twice.
 */
function keysOf({ view, sessions }: State, held: ReadonlyMap<SlaveId, Held>): number | undefined {
  let keys = 0;
  let partitions = 0;
  for (const [id, { own }] of held) {
    const report = sessions.get(id)?.report;
    if (report?.ownPartitions !== own) continue;
    keys += report.ownKeys;
    partitions += own;
  }
  return partitions === view.settings.partitions ? keys : undefined;
}

function slaveStatus(state: State, record: SlaveRecord, held: Held = { own: 0, previous: 0 }): SlaveStatus {
  const { id, pid, host, port, peerPort, stage, zone, sick } = record;
  const { report, version, damaged } = state.sessions.get(id) ?? {};
  return {
    id,
    pid,
    address: `${host}:${port}`,
    peerAddress: `${host}:${peerPort}`,
    state: stage,
    ...(stage === 'dead' && graceStatusOf(state, id)),
    ...(sick && { sick }),
    ...(record.hasOtherHistory === true && { hasOtherHistory: true }),
    ...(stage !== 'dead' && signsOf(state.sicknesses, record).isHung && { isHung: true }),
    ...(zone === undefined ? {} : { zone }),
    ...(version !== undefined && { version }),
    ...tablesOf(held, report),
    ...(report === undefined ? {} : reported(report)),
    ...(damaged && { damage: { why: damaged.why, partitions: [...damaged.partitions] } }),
  };
}

/**
 * How much longer the cluster waits for a dead slave before it rebuilds that slave's replicas elsewhere. Shown only if
 * the target placement still assigns replicas to the slave.
 */
function graceStatusOf({ grace, target, now }: State, id: SlaveId): Pick<SlaveStatus, 'graceLeftMs'> {
  const graceLeftMs = Math.ceil(rejoinLeftMs(grace, id, now));
  return graceLeftMs > 0 && target.some((slaves) => slaves.includes(id)) ? { graceLeftMs } : {};
}

const tablesOf = (held: Held, report?: SlaveReport): Pick<SlaveStatus, 'own' | 'previous'> => ({
  own: { partitions: held.own, keys: report?.ownKeys ?? 0 },
  previous: { partitions: held.previous, keys: report?.previousKeys ?? 0 },
});

const reported = (report: SlaveReport): Partial<SlaveStatus> => {
  const { commands, isLowOnSpace, writeTimes, uncertain, ownElsewhere, scrubbedAt, indexes } = report;
  return {
    commands,
    space: isLowOnSpace ? 'low' : 'ok',
    writeTimes,
    ...(uncertain && { uncertain }),
    ...(ownElsewhere && { ownElsewhere }),
    ...(scrubbedAt !== undefined && { scrubbedAt }),
    ...(indexes && { indexes }),
  };
};

const slotRulesOf = ({ settings: { together } }: View): Pick<Status, 'together'> =>
  together === undefined ? {} : { together };

export function whereOf({ settings, configurations }: View, name: Buffer): Where {
  const slot = slotOfKey(key(name), settings);
  const partition = partitionOf(slot, settings.partitions);
  const configuration = configurations[partition];
  const [owner, ...replicas] = configuration?.members ?? [];
  return {
    key: name.toString(),
    slot,
    partition,
    epoch: configuration?.epoch ?? 0,
    ...(owner === undefined ? {} : { owner: owner.slave }),
    copies: replicas.map(({ slave }) => slave),
  };
}

export function ringPictureOf(view: View): RingPicture {
  const { partitions, replicas, tokens } = view.settings;
  const slaves = inOrder(view);
  const alive = slaves.filter(({ stage }) => stage !== 'dead').map(({ id }) => id);
  const places = new Map(slaves.map(({ id }, place) => [id, place]));
  const vnodes = ringOf(alive, tokens).vnodes.keys.map(({ token, slave }) => ({ token, slave }));
  return {
    epoch: view.epoch,
    partitions,
    replicas: replicas === 0 ? 'all' : replicas,
    slaves: slaves.map(({ id, host, port, stage }) => ({ id, address: `${host}:${port}`, state: stage })),
    tokens: vnodes,
    owners: view.configurations.map(({ members }) =>
      members[0] === undefined ? -1 : (places.get(members[0].slave) ?? -1),
    ),
  };
}
