/**
 * Carries out the planner's steps. A *fence* starts a partition's new epoch, for a failover or a change of members. A
 * *grow* adds a replica, and *found* assigns a partition's first members. Each step is written to the metadata log with
 * its epoch, as an *intention* or a result, before any slave is told.
 *
 *     fence    intention ─► durable ─► … (`fencing.ts`) ─► result ─► durable ─► announced
 *     grow     intention ─► durable ─► order to the owner ─► it has adopted ─► result ─► durable ─► announced
 *     found    result ─► durable ─► announced
 *
 * In a grow, the owner copies the data to the new replica (the learner), and then *adopts* the configuration that
 * includes it.
 *
 * All partitions of a step share one commit of the metadata log and one frame for each slave. Nothing here must survive
 * a crash: intentions are in the metadata log, and the slaves know what has been done.
 */
import type { Epoch, Partition, SlaveId } from '../../common/ids.ts';
import { after } from '../../common/time.ts';
import { type Configuration, historyOf, type Member } from '../../common/view.ts';
import { close } from '../reporting/outages.ts';
import { isAwaited, startFences } from './fencing.ts';
import { isAnyLeaving, nextBatch } from './leadership-transfers.ts';
import { complaints } from '../health/heartbeat-tally.ts';
import { replicate } from './replicate.ts';
import type { Situation, Step } from './situation.ts';
import { dropClaim } from '../membership/other-history.ts';
import { conclude, commitPartitions } from './results.ts';
import {
  configurationAt,
  isAvailable,
  nextLife,
  nextNumber,
  note,
  sendTo,
  settingsOf,
  type State,
  traitsOf,
} from '../state.ts';
import { sumCopying, sumNotCopied } from '../reporting/summary.ts';
import { mostReplicas, reserve, urgentFirst } from './copying-limits.ts';
import { reopen, sendMembersRequests } from './members-requests.ts';
import { avoidedIn } from '../health/avoidance.ts';
import { suspicionOf } from '../health/suspicion.ts';
import { severityIn } from '../health/severity.ts';
import { unableToLearn } from './learners.ts';
import { joined, named, partitionsPhrase, phrase, variants } from '../../common/text/phrase.ts';

/**
 * Planning visits every partition. With up to this many partitions, it may run after every input to the coordinator.
 * With more, it pauses between runs.
 */
const PLANNED_EACH_STEP_MAX = 1_024;
const PLANNED_PER_MS = 256;

const restMsOf = (partitions: number): number =>
  partitions <= PLANNED_EACH_STEP_MAX ? 0 : partitions / PLANNED_PER_MS;

export function plan(state: State): void {
  if (!state.mustPlan || state.now < state.planFrom || state.now < state.planAgainFrom) return;
  state.mustPlan = false;
  state.planAgainFrom = after(state.now, restMsOf(settingsOf(state).partitions));
  // Skip partitions whose new configuration is still being committed. A record written now would contain the old
  // configuration, and overwrite the new one.
  const steps = replicate(situationOf(state)).filter(({ partition }) => !state.concluding.has(partition));
  noteLost(state, steps);
  if (traitsOf(state).isSelfGoverned) reopen(state);
  found(
    state,
    steps.filter((step) => step.kind === 'found'),
  );
  const fences = steps.filter((step) => step.kind === 'fence');
  const balancing = nextBatch(
    state,
    fences.filter(({ urgency }) => urgency === 'balance'),
  );
  startFences(state, [...fences.filter(({ urgency }) => urgency === 'heal'), ...balancing]);
  startGrows(
    state,
    steps.filter((step) => step.kind === 'grow'),
  );
  sendMembersRequests(
    state,
    steps.filter((step) => step.kind === 'wish'),
  );
  for (const step of steps) if (step.kind === 'drop-grow') dropGrow(state, step.partition, step.epoch);
}

function situationOf(state: State): Situation {
  const { view, target, intentions, unfit } = state;
  const alive = new Set([...view.slaves.keys()].filter((slave) => isAvailable(state, slave)));
  const underWay = new Set([...state.fences.keys(), ...state.grows.keys(), ...state.concluding.keys()]);
  return {
    view,
    alive,
    target,
    intentions,
    underWay,
    cut: yielding(state),
    unfit,
    resting: restingOf(state),
    serving: new Set(state.serving.keys()),
    full: unableToLearn(state),
    avoided: avoidedIn(state),
    replicasToWrite: state.replicasToWrite,
  };
}

/**
 * The partitions whose failed fence is not retried yet. A retry is useless until some time has passed, and a member
 * that the metadata log names can answer.
 */
function restingOf(state: State): ReadonlySet<Partition> {
  const resting = new Set<Partition>();
  for (const [partition, until] of state.resting) {
    const canAnswer = configurationAt(state, partition).members.some((member) => isAwaited(state, member));
    if (until > state.now || !canAnswer) resting.add(partition);
  }
  return resting;
}

/**
 * Decides which slave is removed when two slaves cannot reach each other. The criteria, in order: worse health, cut off
 * from more slaves, higher `suspicionOf`, reported unreachable by more slaves, the name that sorts last.
 */
function yielding(state: State): ReadonlyMap<SlaveId, ReadonlySet<SlaveId>> {
  const heard = complaints(state.tally, state.now);
  const pairs = [...heard].flatMap(([by, peers]) => [...peers].map((peer) => [by, peer] as const));
  const cutFrom = new Map<SlaveId, Set<SlaveId>>();
  const accused = new Map<SlaveId, number>();
  for (const [by, peer] of pairs) {
    cutFrom.set(by, (cutFrom.get(by) ?? new Set()).add(peer));
    cutFrom.set(peer, (cutFrom.get(peer) ?? new Set()).add(by));
    accused.set(peer, (accused.get(peer) ?? 0) + 1);
  }
  const sizeOf = (slave: SlaveId): number => cutFrom.get(slave)?.size ?? 0;
  const isWorse = (a: SlaveId, b: SlaveId): boolean =>
    (severityIn(state.view, a) - severityIn(state.view, b) ||
      sizeOf(a) - sizeOf(b) ||
      suspicionOf(state, a, b) - suspicionOf(state, b, a) ||
      (accused.get(a) ?? 0) - (accused.get(b) ?? 0) ||
      Number(a > b)) > 0;
  const yields = new Map<SlaveId, Set<SlaveId>>();
  for (const [by, peer] of pairs) {
    const [most, least] = isWorse(by, peer) ? [by, peer] : [peer, by];
    yields.set(most, (yields.get(most) ?? new Set()).add(least));
  }
  return yields;
}

function noteLost(state: State, steps: readonly Step[]): void {
  const lost = new Map(
    steps.flatMap((step) => (step.kind === 'lost' ? [[step.partition, step.slaves] as const] : [])),
  );
  const isSame =
    lost.size === state.lost.size && [...lost.keys()].every((partition) => state.lost.has(partition));
  if (isSame) return;
  state.lost.clear();
  for (const [partition, slaves] of lost) {
    state.lost.set(partition, slaves);
    close(state, partition);
  }
  const slaves = [...new Set([...lost.values()].flat())].sort();
  const data =
    lost.size === 1 ? variants('data of 1 partition', 'the data') : `data of ${lost.size} partitions`;
  if (lost.size > 0)
    note(
      state,
      'lost',
      phrase`no live slave has all ${data}; these could bring it back: ${joined(slaves.map(named))}`,
      { level: 'warn' },
    );
  else note(state, 'found-again', 'every partition has a live, complete replica again');
  // The gateway refuses commands for lost partitions at once instead of letting them wait.
  state.effects.push({ kind: 'view-changed', view: state.view, unavailable: new Set(lost.keys()) });
}

/** Restarts lost partitions on live slaves, under a new epoch (N5). Data that those slaves lack is lost for good. */
export function forfeit(state: State, partitions: readonly Partition[]): void {
  const number = nextLife(state);
  const results = new Map(partitions.map((partition) => [partition, startAgain(state, partition, number)]));
  conclude(state, results);
  const isEmpty = [...results.values()].every(({ since }) => since === number);
  const what = isEmpty
    ? 'their old data is given up, and they start again empty'
    : 'writes that only dead slaves held are lost';
  note(state, 'forfeited', phrase`${partitionsPhrase(partitions.length)} forfeited: ${what}`, {
    level: 'warn',
  });
}

/**
 * The new configuration of a forfeited partition. The partition restarts empty, except if it only lacked a quorum: then
 * the live members keep their data, and elect the member with the newest log.
 */
function startAgain(state: State, partition: Partition, number: Epoch): Configuration {
  const before = configurationAt(state, partition);
  const left = before.members.filter((member) => isAwaited(state, member));
  if (left.length > 0 && traitsOf(state).isKeptWhenForfeited)
    return { ...historyOf(before), epoch: number, members: left, ownerNonce: '' };
  const wanted = (state.target[partition] ?? []).flatMap((slave) => liveMember(state, slave) ?? []);
  const anyone = [...state.view.slaves.keys()].flatMap((slave) => liveMember(state, slave) ?? []).slice(0, 1);
  return { ...configurationOf(state, number, wanted.length > 0 ? wanted : anyone), since: number };
}

const liveMember = (state: State, slave: SlaveId): Member | undefined => {
  const record = state.view.slaves.get(slave);
  return record !== undefined && isAvailable(state, slave) ? { slave, store: record.store } : undefined;
};

function found(state: State, steps: readonly (Step & { kind: 'found' })[]): void {
  if (steps.length === 0 || state.sessions.size === 0) return;
  const number = nextNumber(state);
  conclude(
    state,
    new Map(steps.map(({ partition, members }) => [partition, configurationOf(state, number, members)])),
  );
  note(state, 'founded', phrase`first owners chosen for ${partitionsPhrase(steps.length)}`);
}

const configurationOf = (state: State, number: Epoch, members: readonly Member[]): Configuration => ({
  epoch: number,
  members,
  ownerNonce: (members[0] && state.view.slaves.get(members[0].slave)?.boot.nonce) ?? '',
});

function startGrows(state: State, steps: readonly (Step & { kind: 'grow' })[]): void {
  const busy = busySlaves(state);
  const started: (Step & { kind: 'grow' })[] = [];
  for (const step of urgentFirst(steps)) {
    const owner = step.members[0];
    if (owner === undefined) continue;
    const most = mostReplicas(
      step.urgency,
      isAnyLeaving(state, step.members),
      state.sessions.get(owner.slave)?.report,
    );
    if (!reserve(busy, [owner.slave, step.learner.slave], most)) continue;
    started.push(step);
  }
  if (started.length === 0) return;
  const number = nextNumber(state);
  for (const { partition, members, learner } of started) {
    const learnerNonce = state.view.slaves.get(learner.slave)?.boot.nonce ?? '';
    state.intentions.set(partition, { kind: 'grow', epoch: number, members, learner, learnerNonce });
    state.grows.set(partition, { epoch: number, isDropping: false });
    dropClaim(state, learner.slave, partition);
  }
  sumCopying(
    state,
    started.map(({ learner }) => learner),
  );
  commitPartitions(
    state,
    started.map(({ partition }) => partition),
    () => {
      for (const { partition } of started) orderGrow(state, partition);
    },
  );
}

function busySlaves(state: State): Map<SlaveId, number> {
  const busy = new Map<SlaveId, number>();
  for (const intention of state.intentions.values()) {
    if (intention.kind !== 'grow') continue;
    for (const member of [intention.members[0], intention.learner]) {
      if (member !== undefined) busy.set(member.slave, (busy.get(member.slave) ?? 0) + 1);
    }
  }
  return busy;
}

/** Tells the owner to start or cancel a grow. Resending is safe: the owner recognizes the grow by its epoch. */
export function orderGrow(state: State, partition: Partition): void {
  const intention = state.intentions.get(partition);
  const grow = state.grows.get(partition);
  if (intention?.kind !== 'grow' || grow?.epoch !== intention.epoch) return;
  // Send nothing before the epoch is durable. Otherwise the same epoch could be reused after a crash (N1).
  if (intention.epoch > state.durableNumber) return;
  const { epoch: base, members, ownerNonce } = configurationAt(state, partition);
  const owner = members[0];
  if (owner === undefined) return;
  if (grow.isDropping) sendTo(state, owner.slave, { kind: 'drop-grow', partition, epoch: intention.epoch });
  else
    sendTo(state, owner.slave, {
      kind: 'grow',
      epoch: intention.epoch,
      partition,
      base,
      members: intention.members,
      ownerNonce,
    });
}

export function dropGrow(state: State, partition: Partition, epoch: Epoch): void {
  const grow = state.grows.get(partition);
  if (grow?.isDropping === true) return;
  // `grow` is undefined if the grow was started before this server became the leader.
  state.grows.set(partition, { epoch, isDropping: true });
  orderGrow(state, partition);
}

/** Handles the owner's report that the learner has become a member. The result is committed, then announced (G3). */
export function onGrown(
  state: State,
  slave: SlaveId,
  partition: Partition,
  configuration: Configuration,
): void {
  const intention = state.intentions.get(partition);
  const isOurs = intention?.kind === 'grow' && intention.epoch === configuration.epoch;
  const isByOwner = configurationAt(state, partition).members[0]?.slave === slave;
  if (!isOurs || !isByOwner || state.concluding.has(partition)) return;
  const history = historyOf(configurationAt(state, partition));
  conclude(state, new Map([[partition, { ...configuration, ...history, members: intention.members }]]));
}

export function onGrowDropped(state: State, partition: Partition, epoch: Epoch, why: string): void {
  const requested = state.membersRequests.get(partition)?.membersRequest.comes;
  if (requested !== undefined) {
    sumNotCopied(state, requested.slave, why);
    state.membersRequests.delete(partition);
  }
  const intention = state.intentions.get(partition);
  if (intention?.kind !== 'grow' || intention.epoch !== epoch || state.concluding.has(partition)) return;
  const isTakenBack = state.grows.get(partition)?.isDropping === true;
  if (!isTakenBack) sumNotCopied(state, intention.learner.slave, why);
  state.intentions.delete(partition);
  state.grows.delete(partition);
  commitPartitions(state, [partition], () => {
    state.mustPlan = true;
  });
}

export function onUnfit(state: State, partition: Partition, epoch: Epoch, slave: SlaveId): void {
  const configuration = configurationAt(state, partition);
  if (configuration.epoch !== epoch || !configuration.members.some((member) => member.slave === slave))
    return;
  state.unfit.set(partition, (state.unfit.get(partition) ?? new Set()).add(slave));
  state.mustPlan = true;
}
