/**
 * Cases in which a slave is not declared dead although its failure timeout has expired, usually because most slaves
 * have timed out together (protocol U5).
 *
 *     most are heard by TCP, but not by UDP      this server's network is at fault: it resigns
 *     most are not heard at all                  this server may be cut off, and then steps down (J10)
 *     most have not found this server yet        this server is a new leader, and the hosts are overloaded
 *     most disks hang                            they probably share storage, so a failover would not help
 *     the only slave's disk hangs                nobody could take over, and its clients would lose their connections
 *
 * Slaves send heartbeats by UDP, and all other messages by TCP. The first three cases excuse slaves only for a limited
 * time, since there may be no other coordination server to take over from this one.
 */
import type { SlaveId } from '../../common/ids.ts';
import { after } from '../../common/time.ts';
import { type Configuration, type SlaveRecord, isSymmetric } from '../../common/view.ts';
import type { Heartbeat } from '../../common/wire/datagram.ts';
import { settingsOf, type State, traitsOf } from '../state.ts';
import { signsOf } from './signs.ts';
import { declareSick } from './verdicts.ts';

/** How long slaves are spared while this server tries to resign. Another server has taken over by then, if one can. */
const RESIGNING_MS = 3_000;
const FINDING_MS = 10_000;

/**
 * How many failure timeouts a slave gets on a lossy network, where all heartbeats of one timeout may be lost by chance.
 */
const UNLUCKY_WINDOWS = 3;

/** A TCP message that arrives this many intervals after the last heartbeat shows that the process is still running. */
const OUTLIVED_BEATS = 2;

const aliveOf = ({ view }: State): readonly SlaveRecord[] =>
  [...view.slaves.values()].filter(({ stage }) => stage !== 'dead');

function areMost(state: State, is: (record: SlaveRecord) => boolean): boolean {
  const alive = aliveOf(state);
  const count = alive.filter(is).length;
  return count >= 2 && 2 * count > alive.length;
}

/** Whether messages arrive on the slave's control link, although its heartbeats do not. */
export function isHeardByTcpOnly(state: State, slave: SlaveId): boolean {
  const record = state.view.slaves.get(slave);
  const session = state.sessions.get(slave);
  if (record === undefined || session?.link === undefined) return false;
  const { heartbeatMs, failureTimeoutMs } = settingsOf(state);
  const beatAt = Math.max(signsOf(state.sicknesses, record).beatAt, session.since);
  return (
    session.heardAt >= beatAt + OUTLIVED_BEATS * heartbeatMs &&
    state.now - session.heardAt < 2 * failureTimeoutMs
  );
}

/** Whether a slave gets another failure timeout, after a timeout has passed without a valid heartbeat. */
export function isSpared(state: State, slave: SlaveId): boolean {
  const record = state.view.slaves.get(slave);
  const isHung = (one: SlaveRecord): boolean => {
    const { isHung: says, beatAt } = signsOf(state.sicknesses, one);
    return says && state.now < after(beatAt, settingsOf(state).failureTimeoutMs);
  };
  if (record === undefined) return false;
  if (isHung(record) && state.view.slaves.size === 1) {
    declareSick(state, slave, 'disk-hung');
    return true;
  }
  if (isHung(record)) return areMost(state, isHung) || holdsUpNobody(state, record);
  if (!state.sessions.has(slave)) return areMostMissing(state);
  if (areMost(state, ({ id }) => isHeardByTcpOnly(state, id))) return resign(state) < RESIGNING_MS;
  const unluckyMs = UNLUCKY_WINDOWS * settingsOf(state).failureTimeoutMs;
  if (isSilentWithMost(state, record)) return silentMsOf(state, record) < Math.max(RESIGNING_MS, unluckyMs);
  return (
    silentMsOf(state, record) < unluckyMs &&
    (isHeardByTcpOnly(state, slave) || (isSilent(state, record) && areBeatsLost(state, unluckyMs)))
  );
}

const silentMsOf = (state: State, record: SlaveRecord): number =>
  state.now - signsOf(state.sicknesses, record).beatAt;

/** Whether no heartbeats arrive at all. A slave whose main loop is stuck still sends them, so it is not silent. */
const isSilent = (state: State, record: SlaveRecord): boolean =>
  silentMsOf(state, record) >= settingsOf(state).failureTimeoutMs / 2;

const isSilentWithMost = (state: State, record: SlaveRecord): boolean =>
  isSymmetric(settingsOf(state)) && isSilent(state, record) && areMost(state, (one) => isSilent(state, one));

/** Whether any slave's heartbeat numbers had a recent gap. Gaps mean packet loss, since a death leaves none. */
const areBeatsLost = (state: State, withinMs: number): boolean =>
  aliveOf(state).some((record) => state.now < after(signsOf(state.sicknesses, record).gapAt, withinMs));

/**
 * Whether a slave was declared dead only because its network lost its heartbeats. In that case the sequence number of
 * its next heartbeat has jumped, whereas a paused process would have sent none in between. Returns false if other
 * slaves' heartbeats are missing, too, since this server may then be at fault.
 */
export function wasWindowLost(state: State, { slave, store, bootNonce, sequence }: Heartbeat): boolean {
  const record = state.view.slaves.get(slave);
  if (record?.store !== store || record.boot.nonce !== bootNonce) return false;
  const signs = signsOf(state.sicknesses, record);
  if (!signs.isMissing) return false;
  signs.isMissing = false;
  const unluckyMs = UNLUCKY_WINDOWS * settingsOf(state).failureTimeoutMs;
  const missing = [...state.sicknesses.signs.values()].filter(
    ({ missedAt }) => state.now < after(missedAt, unluckyMs),
  );
  const isAlone = missing.length === 1 && missing[0] === signs && !areBeatsLost(state, unluckyMs);
  const hearsOthers = aliveOf(state).some(({ id }) => id !== slave);
  return isAlone && hearsOthers && sequence > (signs.sequence ?? Infinity) + OUTLIVED_BEATS;
}

/**
 * Whether the slave's disk is known to hang, but no partition's writes wait for this slave. Declaring such a slave dead
 * is pointless, since it would just register again.
 */
function holdsUpNobody(state: State, { id, sick }: SlaveRecord): boolean {
  const awaited = traitsOf(state).isMajorityEnough ? 1 : Infinity;
  const isAwaited = ({ members }: Configuration): boolean =>
    members.slice(0, awaited).some(({ slave }) => slave === id);
  return sick === 'disk-hung' && state.sessions.has(id) && !state.view.configurations.some(isAwaited);
}

const areMostMissing = (state: State): boolean =>
  isSymmetric(settingsOf(state)) &&
  state.now < after(state.startedAt, FINDING_MS) &&
  areMost(state, ({ id }) => !state.sessions.has(id));

/** Resigns if most slaves get no replies to their heartbeats, which means that this server cannot send by UDP. */
export function checkReplies(state: State): void {
  if (areMost(state, (record) => signsOf(state.sicknesses, record).report?.isUnanswered === true))
    resign(state);
}

/** Tries to give up the leadership, and returns for how many milliseconds this server has been trying. */
function resign({ sicknesses, effects, now }: State): number {
  const { deaf } = sicknesses;
  const since = deaf !== undefined && now - deaf.at < RESIGNING_MS ? deaf.since : now;
  sicknesses.deaf = { since, at: now };
  effects.push({ kind: 'resign' });
  return now - since;
}
