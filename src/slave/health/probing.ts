/**
 * A slave probes its disk and its links, and reports to the coordination server, which compares all slaves (protocol U1).
 *
 *     the disk    an empty commit, which shares its fsync with whatever is written then
 *     a link      a ping that fills more than one packet, and asks for nothing
 *
 * It probes once for each heartbeat while clients use it or a slave is sick. A sick slave holds nothing, so only probes can
 * show that it is well again. Otherwise it reports only its clock, and seldom. This file draws no conclusions.
 */
import { epoch, partition, type SlaveId } from '../../common/ids.ts';
import { isBlocking, type LinkDelay } from '../../common/message/health.ts';
import { after, FOREVER, type Instant, later, NEVER, stamp } from '../../common/time.ts';
import { type View, isSymmetric } from '../../common/view.ts';
import type { PingItem } from '../peers/messages.ts';
import { markedOf, type State } from '../state.ts';
import { LinkProbes } from './link-probes.ts';
import { extendDeadlines, hasRoomElsewhere } from './deadlines.ts';

/** How long probing continues after the last client activity. */
const IN_USE_MS = 3_000;
const IDLE_REPORT_MS = 2_000;

/** Each slave probes only this many successors in name order, so that the cost does not grow with the cluster. */
const PEERS_MAX = 4;

/** 1,600 bytes, more than an Ethernet frame. No lease is ever given under epoch 0. */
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

/** A slave that is suspected answers at once. That shows whether only its heartbeats are lost (U5). */
export function noteView(state: State, view: View): void {
  const records = [...view.slaves.values()];
  state.health.isAnySick = records.some(({ sick, stage }) => sick !== undefined && stage !== 'dead');
  const own = view.slaves.get(state.host.self.slave);
  state.host.isSick = own?.sick !== undefined;
  // Clients of a ring reach an owner by themselves, whatever the coordination server thinks of it.
  const needsGateways = isSymmetric(view.settings);
  const unwell = records.filter(({ sick, stage }) => isBlocking(sick) || (needsGateways && stage === 'dead'));
  state.host.unwell = new Set(unwell.map(({ id }) => id));
  state.host.dead = new Set(records.flatMap(({ id, stage }) => (stage === 'dead' ? id : [])));
  if (!hasRoomElsewhere(state, view)) state.host.transferUntil = NEVER;
  if (own?.stage === 'suspect') reportHealth(state);
}

/** The readings of the clocks are replaced when the report is sent (`common/clocks/cluster-wall.ts`). */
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
  // Promise frequent reports only while in use: probing because of a sick slave may stop at any time.
  const isInUse = now + 2 * heartbeatMs < inUseUntil(state);
  const nextMs = isInUse ? heartbeatMs : Math.max(heartbeatMs, IDLE_REPORT_MS);
  host.out.tell({ kind: 'health', atMs: now, wallMs: wall, systemWallMs: wall, diskMs, links, nextMs });
}

/** Reads alone cause no fsync. When writes have ended, the probe takes the last commit mark to the disk. */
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
