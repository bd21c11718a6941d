/**
 * Grace periods: delays after a slave dies or returns, so that little data moves when it merely restarts.
 *
 *     died ────── rejoin grace ──────► its replicas move to other slaves   (about as long as copying them takes)
 *     returned ── hand-back grace ───► it owns its old partitions again    (it becomes a follower at once)
 *
 * For a slave that keeps dying, the hand-back grace doubles with each death in ten minutes, up to five times. Graces
 * only change the placement. Safety does not depend on them.
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { SlaveReport } from '../../common/message/control.ts';
import { after, FOREVER, type Instant, instant } from '../../common/time.ts';
import type { Configuration } from '../../common/view.ts';
import type { Placement } from '../placement/placement.ts';

export interface Policy {
  /** How long to wait for a dead slave before its replicas are assigned to other slaves. Undefined: by its size. */
  readonly rejoinGraceMs: number | undefined;
  /** How long a returned slave must be back before it owns its former partitions again. */
  readonly handBackGraceMs: number;
  /** True for a `piazza-server` without `--servers`, where the first plan need not wait for more slaves to register. */
  readonly hasOneSlave?: boolean;
  /** True if writes need two machines once the cluster has three (F9). */
  readonly wantsTwoMachines?: boolean;
}

export const QUIET_POLICY: Policy = { rejoinGraceMs: 0, handBackGraceMs: 10_000 };

const DOUBLED_MAX = 5;
const FORGIVEN_MS = 600_000;

/**
 * The default rejoin grace. Waiting as long as a copy would take at most doubles the time without a replica, and saves
 * the copy if the slave returns. Even an empty slave gets the time that a process needs to restart.
 */
const REJOIN = { minMs: 2_000, maxMs: 60_000, copiedBytesPerMs: 34_000 };

/** The sizes in a slave's last report. */
type Sizes = Pick<SlaveReport, 'ownBytes' | 'previousBytes'>;

/** A slave's recent deaths. */
interface Deaths {
  count: number;
  lastAt: Instant;
  /** When the slave's rejoin grace ends. */
  readonly awaitedUntil: Instant;
  /** Set if the slave's rejoin grace was ended early. */
  isGivenUp?: true;
}

export interface Grace {
  readonly policy: Policy;
  readonly deaths: Map<SlaveId, Deaths>;
  /** Slaves that have returned, each with the end of its hand-back grace. */
  readonly returned: Map<SlaveId, Instant>;
}

export const newGrace = (policy: Policy): Grace => ({ policy, deaths: new Map(), returned: new Map() });

/** A slave of unknown size is awaited for the longest time. */
function rejoinGraceMsOf({ rejoinGraceMs }: Policy, sizes: Sizes | undefined): number {
  const bytes = sizes === undefined ? Infinity : sizes.ownBytes + sizes.previousBytes;
  const { minMs, maxMs, copiedBytesPerMs } = REJOIN;
  return rejoinGraceMs ?? Math.min(maxMs, minMs + Math.ceil(bytes / copiedBytesPerMs));
}

export function noteDeath(
  { policy, deaths, returned }: Grace,
  slave: SlaveId,
  now: Instant,
  sizes?: Sizes,
): void {
  const before = deaths.get(slave);
  const count = before !== undefined && now - before.lastAt < FORGIVEN_MS ? before.count + 1 : 1;
  deaths.set(slave, { count, lastAt: now, awaitedUntil: after(now, rejoinGraceMsOf(policy, sizes)) });
  returned.delete(slave);
}

/** Records a deliberate stop. It starts the rejoin grace, but does not count as a death. */
export function noteStop(
  { policy, deaths, returned }: Grace,
  slave: SlaveId,
  now: Instant,
  sizes?: Sizes,
): void {
  deaths.set(slave, { count: 0, lastAt: now, awaitedUntil: after(now, rejoinGraceMsOf(policy, sizes)) });
  returned.delete(slave);
}

export function noteReturn({ policy, deaths, returned }: Grace, slave: SlaveId, now: Instant): void {
  const doubled = Math.min(Math.max(0, (deaths.get(slave)?.count ?? 0) - 1), DOUBLED_MAX);
  const graceMs = policy.handBackGraceMs * 2 ** doubled;
  if (graceMs > 0) returned.set(slave, after(now, graceMs));
}

export function forgetGrace({ deaths, returned }: Grace, slave: SlaveId): void {
  deaths.delete(slave);
  returned.delete(slave);
}

/** The time left of a dead slave's rejoin grace; 0 if there is none. */
export function rejoinLeftMs({ deaths }: Grace, slave: SlaveId, now: Instant): number {
  const death = deaths.get(slave);
  if (death === undefined || death.isGivenUp === true) return 0;
  return Math.max(0, death.awaitedUntil - now);
}

export const isAwaitedBack = (grace: Grace, slave: SlaveId, now: Instant): boolean =>
  rejoinLeftMs(grace, slave, now) > 0;

export function endGrace({ deaths }: Grace, slave: SlaveId): void {
  const death = deaths.get(slave);
  if (death !== undefined) death.isGivenUp = true;
}

/** Ends the rejoin grace of all dead slaves, so that their replicas are assigned to other slaves. */
export function endGraces({ deaths }: Grace): void {
  for (const death of deaths.values()) death.isGivenUp = true;
}

/** When the next grace ends. The placement must be computed again then. */
export function nextEnd({ deaths, returned }: Grace, now: Instant): Instant {
  let end = FOREVER;
  const ends = [...returned.values(), ...[...deaths.values()].map(({ awaitedUntil }) => awaitedUntil)];
  for (const at of ends) if (at > now && at < end) end = instant(at);
  return end;
}

/** Adjusts the placement so that a partition keeps its current owner until the planned owner's hand-back grace ends. */
export function bent(
  { returned }: Grace,
  target: Placement,
  configurations: readonly Configuration[],
  now: Instant,
): Placement {
  if (![...returned.values()].some((until) => now < until)) return target;
  return target.map((wanted, index) => {
    const [owner] = wanted;
    const until = owner === undefined ? undefined : returned.get(owner);
    const present = configurations[index as Partition]?.members[0]?.slave; // Indexed by partition.
    if (until === undefined || now >= until || present === undefined || !wanted.includes(present))
      return wanted;
    return [present, ...wanted.filter((slave) => slave !== present)];
  });
}
