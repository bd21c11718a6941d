/** Sums up a slave's unfinished cross-partition transactions for operators. */
import type { AwaitedPartition, LockUsage } from '../../../common/message/transaction-usage.ts';
import type { Instant, Stamp } from '../../../common/time.ts';
import type { LockTable } from '../../log/lock-table.ts';
import { isOpen } from '../../replication/replica.ts';
import { replicasOf, type State } from '../../state.ts';
import { ownersTime } from '../reads/committed-reads.ts';

/** Younger records belong to running transactions, and would make a busy slave's report name every partition. */
const AWAITED_AGE_MS_MIN = 1_000;

interface Tally {
  old: number;
  oldestMs: number;
  readonly awaited: Map<number, AwaitedPartition>;
}

/** Returns undefined unless the cluster is known to have several partitions. */
export function lockUsageOf(
  state: State,
  at: { readonly now: Instant; readonly wall: Stamp },
): LockUsage | undefined {
  if ((state.view?.settings.partitions ?? 1) === 1) return undefined;
  const owned = replicasOf(state).filter(isOpen);
  const tally: Tally = { old: 0, oldestMs: 0, awaited: new Map() };
  for (const replica of owned)
    if (replica.table.transactions !== undefined)
      add(tally, replica.table.transactions, ownersTime(replica, at));
  return { partitions: owned.length, ...tally, awaited: [...tally.awaited.values()] };
}

function add(tally: Tally, { locks, decisions }: LockTable, now: Stamp): void {
  for (const { at, ttlMs, host } of locks.values()) {
    if (now - at >= AWAITED_AGE_MS_MIN) awaitedIn(tally, host).locks += 1;
    if (now - at < ttlMs) continue;
    tally.old += 1;
    tally.oldestMs = Math.max(tally.oldestMs, Math.round(now - at));
  }
  for (const { at, others } of decisions.values())
    if (now - at >= AWAITED_AGE_MS_MIN) for (const other of others) awaitedIn(tally, other).decisions += 1;
}

function awaitedIn({ awaited }: Tally, partition: number): AwaitedPartition {
  const counts = awaited.get(partition) ?? { partition, locks: 0, decisions: 0 };
  awaited.set(partition, counts);
  return counts;
}
