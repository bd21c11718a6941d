/**
 * Write stalls: WAL commits wait while checkpoints are too far behind. Otherwise each checkpoint would be larger than
 * the last, until one takes gigabytes and minutes, since beyond some tens of thousands of pages a checkpoint's cost is
 * quadratic (`nested-writes.ts`).
 *
 * Invariant: a WAL commit never waits for a checkpoint that is itself waiting for the WAL.
 */
import { scaledToMachine } from '../../common/disk-space.ts';
import { canCheckpointsRelieve, hasTooManyKeys } from '../replication/checkpointer.ts';
import { unsettledBytesOf } from '../replication/history.ts';
import { type Host, isMember, type Replica } from '../replication/replica.ts';
import { replicasOf, type State } from '../state.ts';
import { takesManyKeys } from '../tables/checkpoint.ts';
import { BEHIND_BYTES } from './commit-watch.ts';

/** In a large store, each key of a checkpoint may cost a page. */
const PAGE_BYTES = 4_096;

/**
 * While one large checkpoint runs, this many bytes of other writes are still let through. Otherwise one 128 MiB value
 * would stall all writers until it is stored.
 */
const LITTLE_BYTES = 4 << 20;

/**
 * The number of memtable keys queued behind running checkpoints. Learners (replicas being built) are not counted: they
 * use flow control instead, which does not stall other partitions.
 */
export function waitingKeysOf(replicas: readonly Replica[], host: Host): number {
  if (takesManyKeys(host.tables, host.limits)) return 0;
  return replicas
    .filter((replica) => replica.table.checkpointing !== undefined && isMember(replica))
    .reduce((sum, { table }) => sum + table.memtables.active.size, 0);
}

const areCheckpointsBehind = (state: State): boolean =>
  (state.host.heldBytes > scaledToMachine(BEHIND_BYTES) || hasTooManyKeys(state.host)) &&
  canCheckpointsRelieve(replicasOf(state), state.host);

export const isStalled = (state: State): boolean =>
  areCheckpointsBehind(state) && (hasTooManyKeys(state.host) || !isLittleWaiting(state));

/** Whether a single running checkpoint holds nearly all the data in memtables and uncommitted entries. */
function isLittleWaiting(state: State): boolean {
  const little = scaledToMachine(LITTLE_BYTES);
  let bytes = state.host.heldBytes;
  let largest = 0;
  for (const replica of replicasOf(state)) {
    bytes += unsettledBytesOf(replica, little);
    largest = Math.max(largest, replica.table.memtables.frozen?.bytes ?? 0);
  }
  return bytes - largest < little;
}

/**
 * An estimate of the bytes that the disk must write before checkpoints have caught up, or 0 if they keep up. The
 * detector of hung disks (`commit-watch.ts`) gives WAL commits extra time for these bytes. Even a commit that is not
 * stalled needs that time, since it shares the disk with the checkpoint.
 */
export function stallBytesOf(state: State): number {
  if (!areCheckpointsBehind(state)) return 0;
  const { host } = state;
  const sizes = replicasOf(state).map(({ table }) =>
    table.checkpointing === undefined ? 0 : table.memtables.size,
  );
  const pagesBytes = takesManyKeys(host.tables, host.limits) ? 0 : PAGE_BYTES * Math.max(0, ...sizes);
  return Math.max(scaledToMachine(BEHIND_BYTES), host.heldBytes, pagesBytes);
}
