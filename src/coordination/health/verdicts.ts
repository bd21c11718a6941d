/**
 * Decides which slaves are sick (running, but with a bad disk, network or clock), and when they recover (protocol U3).
 *
 *     sound ── a symptom has lasted ──► sick ── it has been well for a while, longer after each relapse ──► sound
 *
 * The verdict is stored in the slave's record, so every server knows it, including the next leader. A wrong verdict is
 * never unsafe: it only causes a leadership transfer, or some copying. Its consequences are in `avoidance.ts`.
 */
import type { SlaveId } from '../../common/ids.ts';
import { isSlowing, severityOf, type Sickness } from '../../common/message/health.ts';
import type { HealthReport } from '../../common/message/control.ts';
import { sicknessPhrase } from '../../status/text/sickness-text.ts';
import { type SlaveRecord, type View, isSymmetric } from '../../common/view.ts';
import type { Heartbeat } from '../../common/wire/datagram.ts';
import { slaveChange } from '../metadata-log.ts';
import { perSecond } from '../reporting/reported-sum.ts';
import { note, setRecord, settingsOf, type State } from '../state.ts';
import { hearClock, isClockWrong } from './clocks.ts';
import {
  lagMsOf,
  MEASURED,
  type Measured,
  noteBeat,
  noteLag,
  type Sicknesses,
  type Signs,
  signsOf,
} from './signs.ts';
import { type Observed, SLOW_LINK_MS, Symptoms } from './symptoms.ts';
import type { Instant } from '../../common/time.ts';
import { named, phrase } from '../../common/text/phrase.ts';

const JUDGED_EVERY_MS = 100;

/**
 * How long each symptom must last before the slave is declared sick. `network` and `disk-hung` stall writes, while the
 * other symptoms only slow writes down.
 */
const LASTING_MS: Readonly<Record<Measured, number>> = {
  network: 300,
  'disk-hung': 600,
  udp: 2_000,
  'disk-slow': 2_500,
};

/** How long a sick slave must be well to recover. The time doubles with each relapse soon after a recovery. */
const WELL_MS = 3_000;
const DOUBLED_MAX = 4;
const RELAPSE_MS = 60_000;

/** Lost packets show only in some of the probes, so a link's slow time is forgotten slowly. */
const SLOW_LINK_DECAY = 1 / 8;

/** A report or heartbeat is stale after this many failure timeouts. */
const FRESH_TIMEOUTS = 2;

/** For this long after a lost heartbeat, the network may be losing reports, too. */
const GAPS_MS = 3_000;

/** Below this rate, copying replicas is assumed not to slow any link. */
const COPYING_BYTES_A_SECOND = 1 << 20;

export function onHealth(state: State, slave: SlaveId, report: HealthReport): void {
  const record = state.view.slaves.get(slave);
  if (record === undefined) return;
  const signs = signsOf(state.sicknesses, record);
  signs.report = report;
  signs.reportedAt = state.now;
  noteLag(signs, report.lagMs ?? 0, state.now);
  hearClock(state, record, report);
}

/** Updates a live slave's health measurements from its newest heartbeat. */
export function hearSigns(state: State, beat: Heartbeat): void {
  const record = state.view.slaves.get(beat.slave);
  if (record !== undefined)
    noteBeat(signsOf(state.sicknesses, record), beat, settingsOf(state).heartbeatMs, state.now);
}

/** Updates all slaves' verdicts. Call this in every coordinator step; heartbeats make steps frequent enough. */
export function judgeSlaves(state: State): void {
  const { sicknesses, now, view } = state;
  if (now - sicknesses.judgedAt < JUDGED_EVERY_MS) return;
  // Cap the elapsed time: this server may have been paused, and has no measurements for that period.
  const passedMs = Math.min(now - sicknesses.judgedAt, view.settings.heartbeatMs);
  sicknesses.judgedAt = now;
  for (const slave of sicknesses.signs.keys()) if (!view.slaves.has(slave)) sicknesses.signs.delete(slave);
  const alive = [...view.slaves.values()].filter(({ stage }) => stage !== 'dead');
  const seen = alive.map((record) => ({ record, observed: observe(state, record) }));
  const symptoms = new Symptoms(seen.map(({ observed }) => observed));
  sicknesses.lossyLinks.note(watchesLinks(state) ? symptoms.oddLinks : [], passedMs);
  for (const { record, observed } of seen) {
    const signs = signsOf(sicknesses, record);
    signs.slowLinkMs = slowMsAfter(signs.slowLinkMs, symptoms.isAtSlowLink(observed), passedMs);
    signs.linksMs = linksMsAfter(sicknesses, observed, symptoms.slowPeersOf(observed), passedMs);
    const lasting = lastingOf(signs, (symptom) => symptoms.shows(observed, symptom), passedMs);
    if (lasting !== undefined) convict(state, signs, lasting);
    else if (signs.verdict !== undefined) recover(state, signs, symptoms.isWell(observed));
    if (state.sessions.has(record.id) || signs.verdict !== undefined) publish(state, record);
  }
}

/**
 * Whether to track lossy links for the status. They are not tracked while replicas are copied, which slows links down.
 * Nor are they tracked in symmetric mode (three or more `piazza-server`s), where one end of the link is declared sick
 * instead.
 */
const watchesLinks = ({ view, copied, now }: State): boolean =>
  !isSymmetric(view.settings) && perSecond(copied, now) < COPYING_BYTES_A_SECOND;

const slowMsAfter = (ms: number, isSlow: boolean, passedMs: number): number =>
  Math.max(
    0,
    Math.min(ms + (isSlow ? passedMs : -passedMs * SLOW_LINK_DECAY), SLOW_LINK_MS + JUDGED_EVERY_MS),
  );

/**
 * Updates how long each of the slave's links has been slow. A link is dropped once either end has a `network` verdict,
 * since its delay then says nothing about the other end.
 */
function linksMsAfter(
  { signs }: Sicknesses,
  one: Observed,
  slow: readonly SlaveId[],
  passedMs: number,
): Signs['linksMs'] {
  const next = [...new Set([...one.linksMs.keys(), ...slow])]
    .filter((peer) => one.verdict !== 'network' && signs.get(peer)?.verdict !== 'network')
    .map((peer) => [peer, slowMsAfter(one.linksMs.get(peer) ?? 0, slow.includes(peer), passedMs)] as const);
  return new Map(next.filter(([, ms]) => ms > 0));
}

function observe({ sicknesses, now, view }: State, record: SlaveRecord): Observed {
  const { heartbeatMs, failureTimeoutMs } = view.settings;
  const signs = signsOf(sicknesses, record);
  const isBeating = now - signs.beatAt < FRESH_TIMEOUTS * failureTimeoutMs;
  const gaps = [signs.gapAt, signs.gapBeforeAt].filter((at) => now - at <= GAPS_MS).length;
  return {
    slave: record.id,
    report: now - signs.reportedAt < FRESH_TIMEOUTS * failureTimeoutMs ? signs.report : undefined,
    isReporting: signs.report !== undefined,
    overdueMs: isBeating && gaps === 0 ? overdueMsOf(signs, now) : 0,
    weight: weightOf(view, record.id),
    slowLinkMs: signs.slowLinkMs,
    linksMs: signs.linksMs,
    lagMs: lagMsOf(signs, heartbeatMs, now),
    isBeating,
    gaps,
    isHung: isBeating && signs.isHung,
    verdict: signs.verdict,
  };
}

/**
 * The cost of removing a slave, for choosing which end of a bad link to blame: 2 for the owner, 1 for a follower, else
 * 0. Undefined outside symmetric mode, since a cut link there affects just the partitions that its two ends share.
 */
function weightOf({ settings, configurations }: View, slave: SlaveId): number | undefined {
  if (!isSymmetric(settings)) return undefined;
  const place = configurations[0]?.members.findIndex((member) => member.slave === slave) ?? -1;
  return place === 0 ? 2 : Number(place > 0);
}

const overdueMsOf = ({ report, reportedAt }: Signs, now: Instant): number =>
  Math.max(0, now - reportedAt - (report?.nextMs ?? Infinity));

/** Updates the duration of each symptom, and returns the worst symptom that has lasted long enough for a verdict. */
function lastingOf(
  signs: Signs,
  shows: (symptom: Measured) => boolean,
  passedMs: number,
): Measured | undefined {
  let lasting: Measured | undefined;
  for (const symptom of MEASURED) {
    const before = signs.symptomsMs.get(symptom);
    // A symptom that is seen for the first time starts at zero.
    const ms = shows(symptom) ? (before ?? -passedMs) + passedMs : (before ?? 0) - passedMs;
    if (ms < 0) signs.symptomsMs.delete(symptom);
    else signs.symptomsMs.set(symptom, Math.min(ms, LASTING_MS[symptom]));
    if (ms >= LASTING_MS[symptom]) lasting = symptom;
  }
  return lasting;
}

function convict({ now }: State, signs: Signs, symptom: Measured): void {
  if (signs.verdict === undefined)
    signs.relapses = now - signs.recoveredAt < RELAPSE_MS ? signs.relapses + 1 : 0;
  if (severityOf(symptom) > severityOf(signs.verdict)) signs.verdict = symptom;
  signs.wellSince = undefined;
}

function recover({ now }: State, signs: Signs, isWell: boolean): void {
  signs.wellSince = isWell ? (signs.wellSince ?? now) : undefined;
  const wellMs = WELL_MS * 2 ** Math.min(signs.relapses, DOUBLED_MAX);
  if (signs.wellSince === undefined || now - signs.wellSince < wellMs) return;
  signs.verdict = undefined;
  signs.recoveredAt = now;
}

/** Records the known cause of a slave's death. The slave must show that it is well before it is trusted again. */
export function declareSick(state: State, slave: SlaveId, symptom: Measured): void {
  const record = state.view.slaves.get(slave);
  if (record === undefined) return;
  convict(state, signsOf(state.sicknesses, record), symptom);
  publish(state, record);
}

/** Writes the slave's worst sickness into its record, and commits it. */
function publish(state: State, record: SlaveRecord): void {
  const { id: slave } = record;
  const sick = sicknessOf(state, record);
  // The final record of a slave that is leaving or stopping is on its way to the metadata log, and must not be
  // overwritten.
  if (sick === record.sick || state.parting.has(slave) || state.stopping.get(slave) === 'released') return;
  const changed = { ...record, sick };
  setRecord(state, changed);
  state.changes.push(slaveChange(changed));
  if (isSlowing(sick) && !isSlowing(record.sick)) extendDeadlines(state);
  if (sick === undefined) note(state, 'well', phrase`${named(slave)} is well again`, { slave });
  // Damage has its own, more detailed event.
  else if (sick !== 'damaged')
    note(state, 'sick', sicknessPhrase(named(slave), sick), { level: 'warn', slave, why: sick });
}

/**
 * Restarts the timeouts of the requests that wait at gateways, by sending the notice that is also used for busy slaves.
 * Detecting the sickness has used up the time that these requests had for a failover (U8).
 */
function extendDeadlines(state: State): void {
  state.busy.at = state.now;
  state.effects.push({ kind: 'busy', slaves: [] });
}

/** The slave's worst sickness. The committed record fills in whatever the slave has not yet reported to this leader. */
function sicknessOf(state: State, record: SlaveRecord): Sickness | undefined {
  const session = state.sessions.get(record.id);
  const known: readonly (Sickness | false | undefined)[] = [
    signsOf(state.sicknesses, record).verdict,
    (session === undefined ? record.sick === 'damaged' : session.damaged !== undefined) && 'damaged',
    (session?.report?.isLowOnSpace ?? record.sick === 'disk-full') && 'disk-full',
    (isClockWrong(state, record) ?? record.sick === 'clock') && 'clock',
  ];
  return known.flatMap((one) => one || []).sort((a, b) => severityOf(b) - severityOf(a))[0];
}
