/**
 * Briefly pauses all new writes at this slave, so that a backup can see all slaves at one instant. A pause is *held*
 * once all earlier writes are committed and checkpointed.
 *
 *     begun ─► everything in the logs is committed ─► and in the tables' store ─► held ─► ended by the backup
 *       └─────────── broken: its time is over, a partition has changed hands, or the host has slept ◄─────┘
 *
 * The rule (W8): a backup takes its snapshots only after *all* slaves have reported that they are held, and a slave
 * opens its snapshot only in an unbroken pause. So there is an instant at which all slaves were held, and each snapshot
 * shows that instant. A backup that contains a write also contains every write acknowledged before that write was sent.
 *
 * This slave must hold its leases when the snapshot is opened. They prove that no other owner has acknowledged a write
 * that the snapshot would lack (P4).
 *
 * A pause times out by this slave's own clock, so a vanished backup cannot block writes. Overlapping pauses share the
 * first one's deadline. Reads continue, but replies keep their order: on a gateway's link, reads queue behind paused
 * writes. This file does not know who pauses, or why.
 */
import type { Partition } from '../../../common/ids.ts';
import { after, FOREVER, type Instant, sooner } from '../../../common/time.ts';
import { checkpointSome } from '../../replication/checkpointer.ts';
import { isAuthority } from '../../replication/replica.ts';
import { type Pause, type PausedPart, replicasAmong, type SnapshotRequest, type State } from '../../state.ts';

/** The longest pause of writes, short enough that clients hardly notice. */
export const PAUSE_MS = 200;

/** Whether new writes must wait, whatever their partition. */
export const isPaused = ({ pauses }: State): boolean => pauses.size > 0;

export function onSnapshotRequest(state: State, request: SnapshotRequest): void {
  if (request.kind === 'checkpoint') checkpointSome(replicasAmong(state, request.partitions), state.host);
  else if (request.kind === 'pause') begin(state, request.name, request.partitions);
  else if (request.kind === 'refuse-locks') state.lockBarriers.set(request.name, request.until);
  else {
    state.lockBarriers.delete(request.name);
    end(state, request.name);
  }
}

/** Begins a pause. The `paused` effect reports its outcome. */
function begin(state: State, name: string, partitions: readonly Partition[]): void {
  const { host, pauses } = state;
  const [other] = pauses.values();
  const parts = replicasAmong(state, partitions).map((replica) => ({
    replica,
    role: replica.role,
    table: replica.table,
  }));
  const until = other?.until ?? after(host.now, PAUSE_MS);
  pauses.set(name, { begunAt: host.now, until, parts, isHeld: false });
}

/** Lets writes go on, unless there is another pause. */
function end(state: State, name: string): void {
  if (!state.pauses.delete(name) || isPaused(state)) return;
  for (const replica of state.parked.keys()) state.host.released.add(replica);
}

/** Ends broken pauses, and reports pauses that are now held. Call it in each step. */
export function tendPauses(state: State): void {
  for (const [name, pause] of state.pauses) {
    const why = whyBroken(pause, state.host);
    if (why !== undefined) end(state, name);
    else if (pause.isHeld || !isSettled(state, pause)) continue;
    pause.isHeld = true;
    state.extra.push({ kind: 'paused', name, why });
  }
}

/** Whether the pause is held and was never broken, so that the table store has not changed since. */
export function isHeldNow({ host, pauses }: State, name: string, now: Instant): boolean {
  const pause = pauses.get(name);
  if (pause?.isHeld !== true || whyBroken(pause, { now, sleptAt: host.sleptAt }) !== undefined) return false;
  return pause.parts.every(isStored) && isOwnerOf(pause.parts, now);
}

/** The reason given if a pause was held, but expired before the backup took its snapshot. */
export const TOO_SHORT = 'resumed writes before all other slaves had paused';

function whyBroken(
  { begunAt, until, parts, isHeld }: Pause,
  { now, sleptAt }: Pick<State['host'], 'now' | 'sleptAt'>,
): string | undefined {
  if (now >= until) return isHeld ? TOO_SHORT : `could not pause its writes within ${PAUSE_MS} ms`;
  if (sleptAt >= begunAt) return 'was suspended';
  const lost = parts.find(({ replica, role, table }) => replica.role !== role || replica.table !== table);
  return lost && `may not own partition ${lost.replica.partition} any more`;
}

/**
 * Whether all writes are checkpointed and the leases hold. The checkpoint starts only when all writes are committed, so
 * that a single checkpoint suffices.
 */
function isSettled({ host }: State, { parts }: Pause): boolean {
  if (parts.some(({ replica: { committed, log } }) => committed < log.end.seq)) return false;
  const lacking = parts.filter((part) => !isStored(part));
  checkpointSome(
    lacking.map(({ replica }) => replica),
    host,
  );
  return lacking.length === 0 && isOwnerOf(parts, host.now);
}

const isOwnerOf = (parts: readonly PausedPart[], now: Instant): boolean =>
  parts.every(({ replica }) => isAuthority(replica, now));

const isStored = ({ replica: { log }, table }: PausedPart): boolean =>
  !table.hasLeftovers && table.checkpointed.seq >= log.end.seq;

/** When the next pause is over. */
export function pausesEndAt({ pauses }: State): Instant {
  let first = FOREVER;
  for (const { until } of pauses.values()) first = sooner(first, until);
  return first;
}
