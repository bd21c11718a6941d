/**
 * The coordinator: the machine of the coordination server.
 *
 *     registrations, reports, answers ─┐            ┌─► journal, one commit per step
 *     heartbeats ──► tally ────────────┼─► step ────┼─► messages to slaves
 *     the clock ───────────────────────┘     │      └─► the view, for everyone who keeps a copy
 *                                     plan ──┘
 *
 * A slave that dies, returns, joins or is cut off only changes the input of `replicate()`, which runs at the end of
 * every step. Nothing is announced before it is durable.
 *
 * Invariants
 *   1. The view holds only what the journal holds. The stages of slaves are the exception: nothing relies on them.
 *   2. Every number is used once, and is in the journal before anybody hears of it.
 */
import { addAll } from '../common/util/add-to.ts';
import type { Partition, SlaveId } from '../common/ids.ts';
import { invariant, unreachable } from '../common/invariant.ts';
import type { FromSlave, ToSlave } from '../common/message/control.ts';
import { levelOf } from '../common/level.ts';
import { ANSWERED_ONE_IN } from '../common/wire/datagram.ts';
import { after, type Instant, sooner } from '../common/time.ts';
import type { SlaveRecord, ViewChange } from '../common/view.ts';
import { changesOf, checkInvariants as checkChronicle, isBehind } from './reporting/event-log.ts';
import { noteCrossSlot } from './reporting/cross-slots.ts';
import { closeAllOf } from './reporting/outages.ts';
import { addReport, restart } from './reporting/reported-sum.ts';
import { onGrowDropped, onGrown, onUnfit, plan } from './reconfiguration/director.ts';
import { concludeFences, onFenced } from './reconfiguration/fencing.ts';
import { onElected } from './reconfiguration/wishes.ts';
import { letDepartedGo } from './membership/departed.ts';
import {
  type Effect as TallyEffect,
  complaints,
  hasComplaints,
  isNewest,
  quietMsOf,
  step as stepTally,
  wakeAt as tallyWakeAt,
} from './liveness/heartbeat-tally.ts';
import { onAbsentServers } from './liveness/absent-servers.ts';
import { hearBusy, quarantineSuspect } from './liveness/busy-slaves.ts';
import { noteLate, OURSELVES } from './liveness/lateness.ts';
import { noteDeath, noteStop } from './membership/grace.ts';
import { isPossible, mayHold } from './membership/credible.ts';
import { areAllAccountedFor } from './membership/missing.ts';
import { hearBeat, isOnTrial } from './membership/newcomers.ts';
import { handOver, onGateway, partIfEmpty } from './membership/operator.ts';
import { expectHeartbeats, onDialled, onFailed, onRegister } from './membership/registration.ts';
import { onStepDown, tendStopping } from './membership/stepping-down.ts';
import { healthOf, newsOf } from './reporting/status.ts';
import {
  configurationAt,
  type Effect,
  type Input,
  isAlive,
  type LinkId,
  note,
  noteSeldom,
  sendTo,
  settingsOf,
  type State,
  changeStage,
} from './state.ts';
import { tellSums } from './reporting/summary.ts';
import { OTHER_COPIES } from './journal.ts';
import { retarget } from './reconfiguration/target.ts';
import { lookForLaggards } from './membership/upgrade.ts';
import { answerThose, noteRefusedLogin, onUsersHeard } from './membership/users.ts';
import { giveUpVetoes, onVetoing } from './membership/veto.ts';

export { init } from './first-state.ts';
export type { Effect, Input, State } from './state.ts';

/** How often to look at leases that run out and at partitions that wait. */
const TICK_MS = 20;

export function step(state: State, input: Input): readonly Effect[] {
  state.now = input.now;
  state.wall = input.wall;
  dispatch(state, input);
  retarget(state);
  settleStages(state);
  lookForLaggards(state);
  plan(state);
  tendStopping(state);
  announce(state);
  if (input.kind === 'tick' || state.changes.length > 0) journalEvents(state);
  if (input.kind === 'tick' || isWaiting(state)) state.nextTick = nextTickOf(state, input.kind === 'tick');
  return effectsOf(state);
}

export const wakeAt = (state: State): Instant => state.nextTick;

/** Whether anything can change merely because time passes. */
const isWaiting = ({ mustPlan, vetoes, users, fences, intentions, lost, health }: State): boolean =>
  mustPlan ||
  vetoes.size > 0 ||
  users.orders.size > 0 ||
  fences.size > 0 ||
  intentions.size > 0 ||
  lost.size > 0 ||
  health !== 'healthy';

/**
 * Only the tick itself may postpone the next tick. Otherwise a steady stream of other inputs could put it off for ever.
 */
function nextTickOf(state: State, isTick: boolean): Instant {
  const next = sooner(isTick ? tallyWakeAt(state.tally) : state.nextTick, state.graceEnd);
  return isWaiting(state) ? sooner(next, after(state.now, TICK_MS)) : next;
}

const isOfGateway = (
  input: Input,
): input is Extract<Input, { kind: 'order' | 'login-refused' | 'cross-slot' }> =>
  input.kind === 'order' || input.kind === 'login-refused' || input.kind === 'cross-slot';

function dispatch(state: State, input: Input): void {
  if (isOfGateway(input)) return onGateway(state, input);
  switch (input.kind) {
    case 'message':
      return onMessage(state, input.link, input.message);
    case 'link-closed':
      return onLinkClosed(state, input.link);
    case 'heartbeat':
      return onHeartbeat(state, input);
    case 'heartbeats-read':
      return heed(state, stepTally(state.tally, { kind: 'socket-read', now: input.now }));
    case 'probe-refused':
      return onProbeRefused(state, input);
    case 'dialled':
      return onDialled(state, input);
    case 'durable':
      return onDurable(state);
    case 'earlier-servers':
      state.upgrade.servers = input.names;
      return;
    case 'absent-servers':
      return onAbsentServers(state, input);
    case 'tick':
      return onTick(state);
    default:
      return unreachable(input);
  }
}

/** The oldest commit of the journal is done. */
function onDurable(state: State): void {
  for (const then of state.underWay.shift() ?? []) then(state);
}

function onMessage(state: State, link: LinkId, message: FromSlave): void {
  if (!isPossible(state, link, message)) return;
  if (message.kind === 'register') return onRegister(state, link, message);
  const slave = state.links.get(link);
  // The link never registered, or its slave was declared dead.
  if (slave === undefined) return;
  // The kind of the message has chosen the function.
  const hear = hearing[message.kind] as (state: State, slave: SlaveId, message: FromSlave) => void;
  hear(state, slave, message);
}

type Of<K extends FromSlave['kind']> = Extract<FromSlave, { readonly kind: K }>;

/** What only a slave that has registered may say. */
type Hearing = {
  readonly [K in Exclude<FromSlave['kind'], 'register'>]: (
    state: State,
    slave: SlaveId,
    message: Of<K>,
  ) => void;
};

const hearing: Hearing = {
  fenced: (state, slave, { epoch, answers }) => onFenced(state, slave, epoch, answers),
  outdated: onOutdated,
  serving: (state, _slave, { items }) => onServing(state, items),
  elected: (state, _slave, { items }) => onElected(state, items),
  confirm: onConfirm,
  grown: (state, slave, { partition, configuration }) => onGrown(state, slave, partition, configuration),
  'grow-dropped': (state, _slave, { partition, epoch, why }) => onGrowDropped(state, partition, epoch, why),
  unfit: (state, _slave, { partition, epoch, slave }) => onUnfit(state, partition, epoch, slave),
  report: onReport,
  // Nothing is decided by it (`io/roster.ts`).
  usage: () => undefined,
  vetoing: (state, slave, { isOn }) => onVetoing(state, slave, isOn),
  'users-heard': (state, slave, { version }) => onUsersHeard(state, slave, version),
  'login-refused': (state, slave, { who }) => noteRefusedLogin(state, slave, who),
  // It comes back as an order (`io/front.ts`).
  functions: () => undefined,
  'cross-slot': (state, _slave, news) => noteCrossSlot(state, news),
  'hand-over': handOver,
  'step-down': onStepDown,
  leaving: (state, slave) => bury(state, slave, 'it was stopped'),
  failed(state, slave, message) {
    onFailed(state, slave, message);
    bury(state, slave, 'its disk failed');
  },
};

function onOutdated(state: State, slave: SlaveId, { partition, epoch }: Of<'outdated'>): void {
  if (epoch <= state.lastNumber || !mayHold(state, slave, partition)) return;
  const why = `${slave} knows epoch ${epoch}, but this metadata log ends at ${state.lastNumber}: it is stale. ${OTHER_COPIES}`;
  state.effects.push({ kind: 'stop', why });
}

function onServing(state: State, items: Of<'serving'>['items']): void {
  for (const { partition, epoch } of items) {
    const fence = state.fences.get(partition);
    // The owner sent this before it was fenced. The partition is closed by now.
    if (fence !== undefined && fence.epoch > epoch) continue;
    // Only open partitions are copied or handed over, so any such plan was waiting for this.
    if (!state.serving.has(partition)) state.mustPlan = true;
    state.serving.set(partition, epoch);
    state.closed.delete(partition);
  }
}

/**
 * Answers an owner's question whether it is still the owner. If it is, it may serve reads although it is closed (P7).
 */
function onConfirm(state: State, slave: SlaveId, question: Of<'confirm'>): void {
  const session = state.sessions.get(slave);
  const isStillOwner = (partition: Partition): boolean => {
    const { members, ownerNonce } = configurationAt(state, partition);
    const [owner] = members;
    return owner?.slave === slave && owner.store === session?.store && ownerNonce === session.nonce;
  };
  const { askedAt } = question;
  sendTo(state, slave, { kind: 'confirmed', askedAt, partitions: question.partitions.filter(isStillOwner) });
}

function onReport(state: State, slave: SlaveId, report: Of<'report'>): void {
  const session = state.sessions.get(slave);
  if (session === undefined) return;
  if (session.report?.isLowOnSpace !== report.isLowOnSpace) state.mustPlan = true;
  addReport(state.copied, state.now, session.report?.copiedBytes ?? 0, report.copiedBytes);
  addReport(state.answered, state.now, session.report?.commands ?? 0, report.commands);
  session.report = report;
}

function onLinkClosed(state: State, link: LinkId): void {
  state.newcomers.dialled.delete(link);
  const slave = state.links.get(link);
  state.links.delete(link);
  const session = slave === undefined ? undefined : state.sessions.get(slave);
  if (slave === undefined || session?.link !== link) return;
  session.link = undefined;
  heed(state, stepTally(state.tally, { kind: 'link-closed', slave }));
  const record = state.view.slaves.get(slave);
  // A refused connection proves that the process is gone. Silence proves nothing, so the window decides.
  if (record !== undefined) state.effects.push({ kind: 'probe', record });
}

function onProbeRefused(state: State, { slave, store, nonce }: Input & { kind: 'probe-refused' }): void {
  const record = state.view.slaves.get(slave);
  const isSameStart = record?.store === store && record.boot.nonce === nonce;
  if (!isSameStart || state.sessions.get(slave)?.link !== undefined) return;
  heed(state, stepTally(state.tally, { kind: 'refused', slave }));
}

function onHeartbeat(state: State, { heartbeat, from, now }: Input & { kind: 'heartbeat' }): void {
  if (heartbeat.clusterId !== state.view.clusterId) return;
  const complained = complaintsText(state);
  // After its first heartbeat a new slave may be given partitions.
  if (hearBeat(state.newcomers, heartbeat.slave, heartbeat.bootNonce)) state.graceEnd = now;
  const { slave, store, bootNonce, sequence } = heartbeat;
  const beat = { kind: 'beat', now, ...heartbeat } as const;
  if (isNewest(state.tally, beat)) hearBusy(state, heartbeat);
  const quietMs = quietMsOf(state.tally, slave, now);
  const effects = stepTally(state.tally, beat);
  const isNews = quietMsOf(state.tally, slave, now) === 0;
  // The thread that sends heartbeats is seldom late, but the main loop is as soon as the machine is busy. So the larger
  // of the two delays counts.
  const lateMs = Math.max(quietMs - settingsOf(state).heartbeatMs, heartbeat.loopLagMs);
  if (isNews) noteLate(state.tally.lateness, slave, lateMs, now);
  heed(state, effects);
  if (complaintsText(state) !== complained) state.mustPlan = true;
  const isStranger = effects.some(({ kind }) => kind === 'stranger');
  if (!isStranger && sequence % ANSWERED_ONE_IN !== 1) return;
  const verdict = isStranger ? 'register-afresh' : 'heard';
  const answer = { clusterId: state.view.clusterId, sequence, verdict } as const;
  state.effects.push({ kind: 'answer-heartbeat', to: from, start: { slave, store, bootNonce }, answer });
}

/** Which slaves complain about which, as a text that can be compared. */
function complaintsText(state: State): string {
  if (!hasComplaints(state.tally)) return '';
  const heard = complaints(state.tally, state.now);
  return [...heard].map(([by, peers]) => `${by}:${[...peers].join(',')}`).join(';');
}

function heed(state: State, effects: readonly TallyEffect[]): void {
  for (const effect of effects) {
    switch (effect.kind) {
      case 'suspect':
        changeStage(state, effect.slave, 'silent');
        noteSuspicion(state, effect.slave);
        break;
      case 'back':
        changeStage(state, effect.slave, 'heard');
        noteSeldom(state, 'heard', `${effect.slave} is responding again`, { slave: effect.slave });
        break;
      case 'dead':
        buryUnheard(state, effect.slave, effect.why);
        break;
      case 'stranger':
        break;
      case 'read-socket-first':
        state.effects.push({ kind: 'read-heartbeats' });
        break;
      default:
        unreachable(effect);
    }
  }
}

function noteSuspicion(state: State, slave: SlaveId): void {
  const text = `${slave} is suspect: its heartbeats have stopped, or its connection is closed`;
  noteSeldom(state, 'suspected', text, { slave });
}

function buryUnheard(state: State, slave: SlaveId, why: 'window' | 'stuck' | 'refused'): void {
  const session = state.sessions.get(slave);
  // It sends heartbeats when it is welcomed. That waits for the journal, which may take a while.
  if (why === 'window' && session?.link !== undefined && !session.isWelcome)
    return expectHeartbeats(state, session);
  const silentMs = why === 'refused' ? 0 : settingsOf(state).windowMs;
  closeAllOf(state, slave, after(state.now, -silentMs));
  const reasons = {
    window: state.newcomers.unheard.has(slave)
      ? 'no heartbeat has arrived since it registered'
      : 'no heartbeat within the failure timeout',
    stuck: 'it sends heartbeats, but its main loop or its disk is stuck',
    refused: 'its process has exited',
  };
  bury(state, slave, reasons[why], silentMs);
  if (state.now < state.planFrom && areAllAccountedFor(state)) state.planFrom = state.now;
}

/**
 * Declares a slave dead. Its partitions fail over, and if it is heard again, it must register again. `silentMs`: for how
 * long it has not been heard.
 */
function bury(state: State, slave: SlaveId, why: string, silentMs = 0): void {
  if (!isAlive(state, slave)) return;
  changeStage(state, slave, 'died');
  stepTally(state.tally, { kind: 'withdrawn', slave });
  sendTo(state, slave, { kind: 'buried' });
  const link = state.sessions.get(slave)?.link;
  if (link !== undefined) state.links.delete(link);
  state.sessions.delete(slave);
  const stopping = state.stopping.get(slave);
  state.stopping.delete(slave);
  (stopping === undefined ? noteDeath : noteStop)(state.grace, slave, state.now);
  if (stopping === 'released') return;
  note(state, 'declared-dead', `${slave} declared dead: ${why}`, {
    level: stopping === undefined ? 'warn' : 'info',
    slave,
    why,
    since: state.wall - silentMs,
  });
  quarantineSuspect(state, slave);
}

function onTick(state: State): void {
  noteLate(state.tally.lateness, OURSELVES, state.now - state.nextTick, state.now);
  heed(state, stepTally(state.tally, { kind: 'tick', now: state.now }));
  concludeFences(state);
  letDepartedGo(state);
  giveUpVetoes(state);
  answerThose(state);
  // A complaint is believed only after it has lasted for a while.
  if (hasComplaints(state.tally)) state.mustPlan = true;
  // A plan may have been held up by a limit or by a missing slave. Try again.
  if (state.intentions.size > 0 || state.lost.size > 0 || state.health === 'healing') state.mustPlan = true;
  tellHealth(state);
  tellSums(state, false);
}

function tellHealth(state: State): void {
  const health = healthOf(state);
  if (health === state.health) return;
  if (isSettledHealth(state.health) && !isSettledHealth(health)) restart(state.copied);
  state.health = health;
  // Events that are still being counted are reported first, since they led to this state.
  if (isSettledHealth(health)) tellSums(state, true);
  const level = health === 'unavailable' ? 'warn' : 'info';
  note(state, health, `the cluster is ${health}: ${newsOf(state, health)}`, { level });
}

const isSettledHealth = (health: State['health']): boolean => health === 'healthy' || health === 'degraded';

/**
 * A joining slave that holds all that the placement gives it has settled. A draining slave that holds nothing has left.
 */
function settleStages(state: State): void {
  for (const record of state.view.slaves.values()) {
    if (record.stage === 'joining' && isSettled(state, record)) changeStage(state, record.id, 'settled');
    else if (record.stage === 'draining') partIfEmpty(state, record);
  }
}

function isSettled(state: State, { id, store }: SlaveRecord): boolean {
  if (state.target.length === 0 || !state.sessions.has(id) || isOnTrial(state.newcomers, id)) return false;
  return state.target.every((slaves, partition) => {
    if (!slaves.includes(id)) return true;
    const members = state.view.configurations[partition]?.members ?? [];
    return members.some((member) => member.slave === id && member.store === store);
  });
}

/** Sends this step's changes of the view to everyone who keeps a copy. */
function announce(state: State): void {
  const { changedSlaves, changedPartitions, view } = state;
  if (view === state.announced) return;
  state.announced = view;
  // The same object for all, so that it is encoded only once.
  const message: ToSlave & ViewChange = {
    kind: 'view',
    epoch: view.epoch,
    level: levelOf(view),
    slaves: [...changedSlaves].flatMap((id) => view.slaves.get(id) ?? []),
    gone: [...changedSlaves].filter((id) => !view.slaves.has(id)),
    configurations: [...changedPartitions].map((partition) => ({
      partition,
      configuration: configurationAt(state, partition),
    })),
  };
  for (const { slave, isWelcome } of state.sessions.values()) {
    if (isWelcome) sendTo(state, slave, message);
  }
  state.effects.push({ kind: 'view-changed', view, unavailable: new Set(state.lost.keys()) });
  changedSlaves.clear();
  changedPartitions.clear();
}

/** Events are written with the step's commit, or with the next tick. They are shown when they are durable. */
function journalEvents(state: State): void {
  const { chronicle } = state;
  if (!isBehind(chronicle)) return;
  addAll(state.changes, changesOf(chronicle));
  const { journaled } = chronicle;
  state.continuations.push(() => {
    chronicle.durable = journaled;
  });
}

function effectsOf(state: State): readonly Effect[] {
  const { effects, changes, continuations } = state;
  if (changes.length > 0 || continuations.length > 0) {
    effects.push({ kind: 'journal', changes });
    state.underWay.push(continuations);
    state.changes = [];
    state.continuations = [];
  }
  state.effects = [];
  return effects;
}

/** For tests and the simulator: checks the whole state. */
export function checkInvariants(state: State): void {
  invariant(levelOf(state.view) <= state.level, 'no level is announced before it is durable');
  for (const configuration of state.view.configurations) {
    invariant(configuration.epoch <= state.lastNumber, 'no configuration is beyond the last number');
    invariant(
      (configuration.epoch === 0) === (configuration.members.length === 0),
      'only what was never founded has no members',
    );
  }
  for (const { epoch } of state.intentions.values())
    invariant(epoch <= state.lastNumber, 'no intention is beyond the last number');
  checkChronicle(state.chronicle);
  for (const [link, slave] of state.links)
    invariant(state.sessions.get(slave)?.link === link, 'a link belongs to its session');
}
