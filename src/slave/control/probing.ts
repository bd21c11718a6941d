/**
 * A slave probes its disk and its links, and reports to the coordination server, which compares all slaves (protocol U1).
 *
 *     the disk    an empty commit, which shares its fsync with whatever is written then
 *     a link      a ping that fills more than one packet, and asks for nothing
 *
 * Probes run once per heartbeat while clients are active, or while any slave is "sick", that is, judged faulty by the
 * coordination server. A sick slave holds no partitions, and so has no traffic: only probes can show its recovery. An
 * idle slave reports only its clock, and seldom. This file does not judge the results.
 */
import { epoch, partition, type SlaveId } from '../../common/ids.ts';
import { isBlocking } from '../../common/message/health.ts';
import type { LinkDelay } from '../../common/message/control.ts';
import { after, FOREVER, type Instant, later, NEVER, stamp } from '../../common/time.ts';
import { type View, isSymmetric } from '../../common/view.ts';
import type { PingItem } from '../peers/messages.ts';
import { markedOf, type State } from '../state.ts';
import { LinkProbes } from '../health/link-probes.ts';
import { extendDeadlines, hasRoomElsewhere } from './deadlines.ts';

/** How long probing continues after the last client activity. */
const IN_USE_MS = 3_000;
const IDLE_REPORT_MS = 2_000;

/** Each slave probes only this many successors in name order, so that the cost does not grow with the cluster. */
const PEERS_MAX = 4;

/**
 * Pads a ping to 1,600 bytes, more than an Ethernet frame. A ping's items normally request leases; these have epoch 0,
 * and so obtain none.
 */
const PADDING: readonly PingItem[] = Array.from({ length: 100 }, () => ({
  partition: partition(0),
  epoch: epoch(0),
  stamp: stamp(0),
}));

const inUseUntil = ({ health, usedAt }: State): Instant => after(later(usedAt, health.loggedAt), IN_USE_MS);

const isProbing = (state: State): boolean => state.health.isAnySick || state.host.now < inUseUntil(state);

export const probesDueAt = (state: State): Instant =>
  state.view !== undefined && isProbing(state)
    ? after(state.health.probedAt, state.view.settings.heartbeatMs)
    : FOREVER;

/** To be called on each tick. */
export function tendHealth(state: State): void {
  const { health, host, view } = state;
  if (!isProbing(state)) health.links.clear();
  extendDeadlines(state);
  if (view !== undefined && host.now >= probesDueAt(state)) {
    reportHealth(state);
    probeDisk(state);
    probeLinks(state, view);
    health.probedAt = host.now;
  } else if (host.now >= after(health.reportedAt, IDLE_REPORT_MS)) reportHealth(state);
}

/**
 * Updates the health state from a new cluster view. If the view shows this slave as suspected dead, it reports at once
 * over TCP, to show that only its UDP heartbeats are being lost (U5).
 */
export function noteView(state: State, view: View): void {
  const records = [...view.slaves.values()];
  state.health.isAnySick = records.some(({ sick, stage }) => sick !== undefined && stage !== 'dead');
  const own = view.slaves.get(state.host.self.slave);
  state.host.isSick = own?.sick !== undefined;
  // An owner that was declared dead gets no commands from gateways. That makes it useless (`unwell`) only in a cluster
  // of `piazza-server`s, since elsewhere clients can still reach it directly.
  const needsGateways = isSymmetric(view.settings);
  const unwell = records.filter(({ sick, stage }) => isBlocking(sick) || (needsGateways && stage === 'dead'));
  state.host.unwell = new Set(unwell.map(({ id }) => id));
  state.host.dead = new Set(records.flatMap(({ id, stage }) => (stage === 'dead' ? id : [])));
  if (!hasRoomElsewhere(state, view)) state.host.transferUntil = NEVER;
  if (own?.stage === 'suspect') reportHealth(state);
}

/** Sends a health report. The I/O layer replaces its clock readings (`common/clocks/cluster-clock.ts`). */
export function reportHealth(state: State): void {
  const { health, host } = state;
  if (!state.isRegistered) return;
  const { now, wall } = host;
  health.reportedAt = now;
  const links = [...health.links].flatMap(([slave, probes]): readonly LinkDelay[] => {
    const delayMs = probes.delayMs(now);
    return delayMs === undefined ? [] : [{ slave, delayMs }];
  });
  const diskMs = health.disk.commitMs(now);
  const { heartbeatMs = IDLE_REPORT_MS } = state.view?.settings ?? {};
  // Announce a short report interval only while clients are active: probing because of a sick slave may stop at any
  // time.
  const isInUse = now + 2 * heartbeatMs < inUseUntil(state);
  const nextMs = isInUse ? heartbeatMs : Math.max(heartbeatMs, IDLE_REPORT_MS);
  host.out.tell({ kind: 'health', atMs: now, wallMs: wall, systemWallMs: wall, diskMs, links, nextMs });
}

/**
 * Times a commit. Skipped under read-only load, to avoid fsyncs. After the last write, the probe's commit also persists
 * how far each log is committed (the commit mark).
 */
function probeDisk(state: State): void {
  const { health, host, commitMarks } = state;
  const isWriting =
    host.commitsUnderWay > 0 || health.loggedAt > health.probedAt || commitMarks.isBehind(markedOf(state));
  if (health.disk.isUnderWay || !(isWriting || health.isAnySick)) return;
  health.disk.begun(host.now);
  host.out.afterDurable(({ now }) => health.disk.done(now));
}

function probeLinks(state: State, view: View): void {
  const { health, host } = state;
  const peers = successorsIn(view, host.self.slave);
  for (const slave of health.links.keys()) if (!peers.includes(slave)) health.links.delete(slave);
  for (const slave of peers) {
    const probes = health.links.get(slave) ?? new LinkProbes();
    health.links.set(slave, probes);
    if (!state.links.has(slave)) probes.closed(host.now);
    if (!state.links.has(slave) || !probes.hasRoom) continue;
    probes.sent(host.now);
    host.out.send(slave, { kind: 'ping', sentAt: host.now, items: PADDING });
  }
}

function successorsIn({ slaves }: View, self: SlaveId): readonly SlaveId[] {
  const alive = [...slaves.values()].flatMap(({ id, stage }) => (stage === 'dead' ? [] : [id])).sort();
  return [...alive.filter((id) => id > self), ...alive.filter((id) => id < self)].slice(0, PEERS_MAX);
}
