/**
 * Failure detection: passes heartbeats and closed links to `heartbeat-tally.ts`, and acts when it reports a slave as
 * suspect or dead.
 */
import type { EventCause } from '../../common/message/admin.ts';
import type { SlaveId } from '../../common/ids.ts';
import { unreachable } from '../../common/invariant.ts';
import { ANSWERED_ONE_IN } from '../../common/wire/datagram.ts';
import { after } from '../../common/time.ts';
import { closeAllOf } from '../reporting/outages.ts';
import {
  complaints,
  type Effect as TallyEffect,
  hasComplaints,
  isNewest,
  quietMsOf,
  step as stepTally,
  tallied,
} from './heartbeat-tally.ts';
import { hearBusy, quarantineSuspect } from './busy-slaves.ts';
import { noteLate } from '../../common/clocks/lateness.ts';
import { noteDeath, noteStop } from '../membership/grace.ts';
import { areAllAccountedFor } from '../membership/missing.ts';
import { hearBeat } from '../membership/newcomers.ts';
import {
  type Input,
  isAlive,
  type Session,
  type LinkId,
  note,
  noteRateLimited,
  sendTo,
  settingsOf,
  type State,
  changeStage,
} from '../state.ts';
import { declareSick, hearSigns } from './verdicts.ts';
import { isHeardByTcpOnly, isSpared, wasWindowLost } from './heartbeat-loss.ts';
import { signsOf } from './signs.ts';
import type { SlaveRecord } from '../../common/view.ts';
import { named, phrase } from '../../common/text/phrase.ts';

export function onLinkClosed(state: State, link: LinkId): void {
  state.newcomers.dialled.delete(link);
  const slave = state.links.get(link);
  state.links.delete(link);
  const session = slave === undefined ? undefined : state.sessions.get(slave);
  if (slave === undefined || session?.link !== link) return;
  session.link = undefined;
  heed(state, stepTally(state.tally, { kind: 'link-closed', slave }));
  const record = state.view.slaves.get(slave);
  // A refused connection proves that the process is gone. If the probe gets no reply, the failure timeout decides.
  if (record !== undefined) state.effects.push({ kind: 'probe', record });
}

export function onProbeRefused(
  state: State,
  { slave, store, nonce }: Input & { kind: 'probe-refused' },
): void {
  const record = state.view.slaves.get(slave);
  const isSameStart = record?.store === store && record.boot.nonce === nonce;
  if (!isSameStart || state.sessions.get(slave)?.link !== undefined) return;
  heed(state, stepTally(state.tally, { kind: 'refused', slave }));
}

export function onHeartbeat(state: State, { heartbeat, from, now }: Input & { kind: 'heartbeat' }): void {
  if (heartbeat.clusterId !== state.view.clusterId) return;
  const complained = complaintsText(state);
  // After its first heartbeat a new slave may be given partitions.
  if (hearBeat(state.newcomers, heartbeat.slave, heartbeat.bootNonce)) state.graceEnd = now;
  const { slave, store, bootNonce, sequence } = heartbeat;
  const beat = { kind: 'beat', now, ...heartbeat } as const;
  if (wasWindowLost(state, heartbeat)) declareSick(state, slave, 'network');
  if (isNewest(state.tally, beat)) {
    hearBusy(state, heartbeat);
    hearSigns(state, heartbeat);
  }
  const quietMs = quietMsOf(state.tally, slave, now);
  const effects = stepTally(state.tally, beat);
  const isNews = quietMsOf(state.tally, slave, now) === 0;
  // Use the larger of heartbeat delay and event-loop lag. On a busy host, the event loop lags long before the heartbeat
  // thread does.
  const lateMs = Math.max(quietMs - settingsOf(state).heartbeatMs, heartbeat.loopLagMs);
  if (isNews) noteLate(state.tally.lateness, slave, lateMs, now);
  heed(state, effects);
  if (complaintsText(state) !== complained) {
    state.mustPlan = true;
    declareCutOffDead(state);
  }
  const isStranger = effects.some(({ kind }) => kind === 'stranger');
  if (!isStranger && sequence % ANSWERED_ONE_IN !== 1) return;
  const verdict = isStranger ? 'register-afresh' : 'heard';
  const reply = { clusterId: state.view.clusterId, sequence, verdict } as const;
  state.effects.push({ kind: 'answer-heartbeat', to: from, start: { slave, store, bootNonce }, reply });
}

/**
 * Declares a slave dead early if it has not registered with this leader, and most slaves have not heard from it for a
 * failure timeout (J11).
 */
function declareCutOffDead(state: State): void {
  const heard = [...complaints(state.tally, state.now).values()];
  const alive = tallied(state.tally);
  for (const slave of alive.filter((one) => !state.sessions.has(one))) {
    const count = heard.filter((peers) => peers.has(slave)).length;
    if (count >= 2 && 2 * count > alive.length) declareUnheardDead(state, slave, 'window');
  }
}

/** Which slaves report which peers as unreachable, as a string for detecting changes. */
function complaintsText(state: State): string {
  if (!hasComplaints(state.tally)) return '';
  const heard = complaints(state.tally, state.now);
  return [...heard].map(([by, peers]) => `${by}:${[...peers].join(',')}`).join(';');
}

export function heed(state: State, effects: readonly TallyEffect[]): void {
  for (const effect of effects) {
    switch (effect.kind) {
      case 'suspect':
        changeStage(state, effect.slave, 'silent');
        noteSuspicion(state, effect.slave);
        break;
      case 'back':
        changeStage(state, effect.slave, 'heard');
        noteRateLimited(state, 'heard', phrase`${named(effect.slave)} is responding again`, {
          slave: effect.slave,
        });
        break;
      case 'dead':
        declareUnheardDead(state, effect.slave, effect.why);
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
  const text = phrase`${named(slave)} is suspect: its heartbeats have stopped, or its connection is closed`;
  noteRateLimited(state, 'suspected', text, { slave });
}

function declareUnheardDead(state: State, slave: SlaveId, why: 'window' | 'stuck' | 'refused'): void {
  const session = state.sessions.get(slave);
  // A slave sends heartbeats only once its registration is acknowledged, which may wait for a slow commit.
  if (why === 'window' && session?.link !== undefined && !session.isWelcome)
    return expectHeartbeats(state, session);
  const record = state.view.slaves.get(slave);
  if (record !== undefined && why !== 'refused') {
    if (isSpared(state, slave)) return spare(state, record);
    noteCause(state, record);
  }
  const silentMs = why === 'refused' ? 0 : settingsOf(state).failureTimeoutMs;
  closeAllOf(state, slave, after(state.now, -silentMs));
  const deaths: Readonly<Record<typeof why, Death>> = {
    window: state.newcomers.unheard.has(slave)
      ? { why: 'no heartbeat has arrived since it registered', cause: 'udp' }
      : { why: 'no heartbeat within the failure timeout' },
    stuck: { why: 'it sends heartbeats, but its main loop or its disk is stuck' },
    refused: { why: 'its process has exited', cause: 'exited' },
  };
  declareDead(state, slave, { silentMs, ...deaths[why] });
  if (state.now < state.planFrom && areAllAccountedFor(state)) state.planFrom = state.now;
}

/** Gives the slave another failure timeout. */
function spare(state: State, { id: slave, store, boot }: SlaveRecord): void {
  stepTally(state.tally, { kind: 'enrolled', slave, store, bootNonce: boot.nonce, now: state.now });
  if (state.sessions.get(slave)?.link === undefined) stepTally(state.tally, { kind: 'link-closed', slave });
  else changeStage(state, slave, 'heard');
}

/**
 * Records why a slave timed out. If the slave still runs, it registers again at once, and must not get back the
 * partitions that it has just stalled.
 */
function noteCause(state: State, record: SlaveRecord): void {
  const signs = signsOf(state.sicknesses, record);
  if (signs.isHung) declareSick(state, record.id, 'disk-hung');
  else if (isHeardByTcpOnly(state, record.id)) declareSick(state, record.id, 'udp');
  else {
    signs.missedAt = state.now;
    signs.isMissing = true;
  }
}

interface Death {
  readonly why: string;
  readonly cause?: EventCause;
  /** How long the slave has been silent. */
  readonly silentMs?: number;
}

/** Starts the slave's failure timeout now. */
export function expectHeartbeats(state: State, { slave, store, nonce: bootNonce }: Session): void {
  stepTally(state.tally, { kind: 'enrolled', slave, store, bootNonce, now: state.now });
  stepTally(state.tally, { kind: 'link-opened', slave });
}

/** Declares a slave dead. Its partitions fail over, and the slave must register again if it comes back. */
export function declareDead(state: State, slave: SlaveId, { why, cause, silentMs = 0 }: Death): void {
  if (!isAlive(state, slave)) return;
  changeStage(state, slave, 'died');
  stepTally(state.tally, { kind: 'withdrawn', slave });
  sendTo(state, slave, { kind: 'buried' });
  const { link, report } = state.sessions.get(slave) ?? {};
  if (link !== undefined) state.links.delete(link);
  state.sessions.delete(slave);
  const stopping = state.stopping.get(slave);
  state.stopping.delete(slave);
  (stopping === undefined ? noteDeath : noteStop)(state.grace, slave, state.now, report);
  if (stopping === 'released') return;
  note(state, 'declared-dead', phrase`${named(slave)} declared dead: ${why}`, {
    level: stopping === undefined ? 'warn' : 'info',
    slave,
    why,
    ...(cause && { cause }),
    since: state.wall - silentMs,
  });
  quarantineSuspect(state, slave);
}
