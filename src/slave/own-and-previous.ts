/**
 * A slave's two tables, `own` and `previous`.
 *
 *     the ring:   … ─► a ─► b ─► c ─► …       `own` of b        the partitions that b answers for
 *                                             `previous` of b   b's replicas of what its predecessors own, such as a
 *
 * Both are selections from the slave's replicas, by their roles (`replication/role.ts`). Each partition has its own
 * `Table` of records, whatever the role. So when a dies and b is promoted, a's partitions pass from b's `previous` to
 * its `own`, and no data moves.
 *
 * A replica that is still being copied, or that the slave has left, is in neither table.
 */
import type { Replica } from './replication/replica.ts';
import { replicasOf, type State } from './state.ts';

/** The table `own`: the replicas of the partitions that this slave owns. */
export const ownOf = (state: State): readonly Replica[] =>
  replicasOf(state).filter(({ role }) => role.kind === 'owner');

/** The table `previous`: the replicas that this slave holds as a follower of other owners. */
export const previousOf = (state: State): readonly Replica[] =>
  replicasOf(state).filter(({ role }) => role.kind === 'follower');
