/**
 * Refuses new locks while a backup takes its snapshots, so that no cross-partition transaction commits between two of
 * them (Y9). Unlike a pause (`pause.ts`), a barrier lets all other writes go on, so it may last for seconds.
 *
 *     raised ─► quiet: earlier locks have ended ─► the snapshot is taken ─► released, once all slaves have theirs
 *        └──────────────── broken: its time is over, or a partition has changed hands
 *
 * A barrier times out by this slave's own clock, so a vanished backup cannot block transactions.
 */
import type { Instant } from '../../../common/time.ts';
import type { LockTable } from '../../log/lock-table.ts';
import type { Replica } from '../../replication/replica.ts';
import type { PausedPart, State } from '../../state.ts';

/** The longest barrier that a backup may ask for. */
export const BARRIER_MS_MAX = 60_000;

export interface LockBarrier {
  readonly until: Instant;
  /** The partitions that the backup leaves out. A lock with such a host cannot end, and is not waited for. */
  readonly lost: ReadonlySet<number>;
  stage: 'raised' | 'capturing' | 'released';
}

/** Whether LOCK must answer *busy*, whatever its keys. */
export const holdsLocksBack = ({ lockBarriers, host }: State): boolean =>
  lockBarriers.size > 0 && [...lockBarriers.values()].some((until) => host.now < until);

/** Whether the partition has a lock, committed or not, whose host is not among `lost`. */
export function hasLocks({ table, prepared }: Replica, lost?: ReadonlySet<number>): boolean {
  const isAnyIn = (index: LockTable | undefined): boolean =>
    index !== undefined && [...index.locks.values()].some(({ host }) => lost?.has(host) !== true);
  return isAnyIn(table.transactions) || isAnyIn(prepared.locks);
}

/** Whether a cross-partition transaction has ever written to the partition. */
export const hasParticipated = (replica: Replica | undefined): boolean =>
  replica?.table.transactions?.hasParticipated === true;

export function whyBarrierIsBroken(
  { until }: LockBarrier,
  parts: readonly PausedPart[],
  now: Instant,
): string | undefined {
  if (now >= until) return 'resumed transactions before all slaves had taken their snapshots';
  const moved = parts.find(({ replica, role, table }) => replica.role !== role || replica.table !== table);
  return moved && `may not own partition ${moved.replica.partition} any more`;
}
