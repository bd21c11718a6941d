/**
 * Extends request deadlines while a sick host (one with a bad disk, network or clock) is detected and replaced (U8).
 *
 * Replacing a sick host takes longer than replacing a dead one: the symptom must persist, and a sick leader must be
 * replaced first. So from the first symptom, deadlines are extended as for a busy slave (B2), for at most one
 * `--request-timeout`. This applies only in symmetric mode (three or more `piazza-server`s), whose clients have no
 * other server to go to.
 */
import { isSlowing } from '../../common/message/health.ts';
import { after, NEVER } from '../../common/time.ts';
import { type View, isSymmetric } from '../../common/view.ts';
import type { State } from '../state.ts';

/**
 * How long to wait for another slave to take over this slave's partitions when its disk is nearly full: far longer than
 * that takes, but less than the request timeout.
 */
const TRANSFER_MS = 2_000;

/** Handles a check of the disk. A change between low and sufficient space is reported at once. */
export function onSpace(state: State, isLow: boolean, roomBytes = Infinity, freeBytes = Infinity): void {
  const { host, view } = state;
  host.roomBytes = roomBytes;
  host.freeBytes = freeBytes;
  host.admittedBytes = 0;
  if (isLow === host.isLowOnSpace) return;
  host.isLowOnSpace = isLow;
  state.reportedAt = NEVER;
  const isExpected = isLow && state.isRegistered && view !== undefined && hasRoomElsewhere(state, view);
  host.transferUntil = isExpected ? after(host.now, TRANSFER_MS) : NEVER;
}

export const hasRoomElsewhere = ({ host }: State, { slaves }: View): boolean =>
  [...slaves.values()].some(
    ({ id, stage, sick }) => id !== host.self.slave && stage !== 'dead' && sick === undefined,
  );

/** To be called on each tick. */
export function extendDeadlines(state: State): void {
  const { health, host, view } = state;
  if (view === undefined || !isSymmetric(view.settings)) return;
  const { now, requestTimeoutMs } = host;
  if (!isFailingOver(state, view)) return;
  // Intermittent signs count as one failover, or no request would ever time out.
  if (now >= after(health.troubleAt, requestTimeoutMs)) health.troubleSince = now;
  health.troubleAt = now;
  if (now < after(health.troubleSince, requestTimeoutMs)) host.busy.noteBacklog(now);
}

function isFailingOver({ health, host, isRegistered }: State, view: View): boolean {
  const isStalled = [...health.links].some(
    ([slave, probes]) =>
      view.slaves.get(slave)?.sick === undefined &&
      (probes.delayMs(host.now) ?? 0) > view.settings.heartbeatMs,
  );
  if (!isRegistered || isStalled) return true;
  const gone = [...view.slaves.values()].filter(({ stage, sick }) => stage === 'dead' || isSlowing(sick));
  return gone.some(({ id }) =>
    view.configurations.some(({ members }) => members.some(({ slave }) => slave === id)),
  );
}
