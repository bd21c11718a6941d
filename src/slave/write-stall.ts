/**
 * Write stalls: commits of the log wait while checkpoints are too far behind. Otherwise each checkpoint would be larger than the last,
 * until it takes gigabytes and minutes.
 *
 * Invariant: commits wait only for checkpoints that do not wait for them.
 */
import { scaledToMemory } from '../common/memory-limit.ts';
import { canCheckpointsRelieve } from './replication/checkpointer.ts';
import { isMember } from './replication/replica.ts';
import { replicasOf, type State } from './state.ts';
import { takesManyKeys } from './storage/checkpoint.ts';
import { BEHIND_BYTES } from './storage/commit-watch.ts';

/** In a large store, each key of a checkpoint may cost a page. */
const PAGE_BYTES = 4_096;

const holdsTooMuch = ({ host }: State): boolean => host.heldBytes > scaledToMemory(BEHIND_BYTES);

/** Behind checkpoints that are under way. A learner has flow control instead, which leaves other partitions alone. */
function hasTooManyKeys({ host, replicas }: State): boolean {
  if (takesManyKeys(host.tables)) return false;
  let keys = 0;
  for (const replica of replicas)
    if (replica?.table.checkpointing !== undefined && isMember(replica))
      keys += replica.table.memtables.active.size;
  return keys >= scaledToMemory(host.limits.waitingKeys);
}

export const isStalled = (state: State): boolean =>
  (holdsTooMuch(state) || hasTooManyKeys(state)) && canCheckpointsRelieve(replicasOf(state), state.host);

/** As how many bytes to write a stall counts (`commit-watch.ts`). 0: there is none. */
export function stallBytesOf(state: State): number {
  const { host } = state;
  if (host.damage !== undefined || !(holdsTooMuch(state) || hasTooManyKeys(state))) return 0;
  const keys = replicasOf(state).reduce((sum, { table }) => sum + table.memtables.size, 0);
  return Math.max(host.heldBytes, takesManyKeys(host.tables) ? 0 : keys * PAGE_BYTES);
}
