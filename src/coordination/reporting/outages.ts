/**
 * Which partitions are closed to clients, and since when, as far as the coordination server can know.
 *
 *     new, changing members, lost, or its owner is dead ─► closed ─► its owner reports that it is open
 *
 * A closed partition accepts no writes. If its owner was serving before and is still alive, that owner keeps answering
 * reads until another slave takes over (P7). Otherwise reads are unavailable too.
 *
 * After a restart of the coordination server a partition counts as open until something closes it, since slaves go on
 * serving without the server.
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { Instant } from '../../common/time.ts';
import { type Closing, configurationAt, type State } from '../state.ts';

/** Marks a partition as closed, if it is not already. Call this before changing `serving`. */
export function close(
  state: State,
  partition: Partition,
  { since = state.now, isPlanned = false }: Partial<Pick<Closing, 'since' | 'isPlanned'>> = {},
): void {
  const { closed, serving } = state;
  const earlier = closed.get(partition);
  if (earlier?.isPlanned === true && !isPlanned) closed.set(partition, { ...earlier, isPlanned });
  if (earlier !== undefined) return;
  const reader = serving.has(partition) ? configurationAt(state, partition).ownerNonce : undefined;
  closed.set(partition, { since, reader, isPlanned });
}

/** Closes all partitions that a dead slave owned. `since` is when it was last heard. */
export function closeAllOf(state: State, owner: SlaveId, since: Instant): void {
  state.view.configurations.forEach(({ members }, index) => {
    if (members[0]?.slave === owner) close(state, index as Partition, { since }); // Indexed by partition.
  });
}

/** Whether the owner of a closed partition still answers reads. */
export function isRead(state: State, partition: Partition, { reader }: Closing): boolean {
  const { members, ownerNonce } = configurationAt(state, partition);
  const session = members[0] && state.sessions.get(members[0].slave);
  return reader === ownerNonce && session?.nonce === reader && session.link !== undefined;
}
