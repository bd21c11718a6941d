/** The order in which the followers of a single partition are wanted as its next owner (protocol, Q7). */
import type { SlaveId } from '../../common/ids.ts';
import type { State } from '../state.ts';

/** The number of search indexes that a slave has reported as unloaded. */
export function unloadedIndexesAt({ sessions }: State, slave: SlaveId): number {
  const counts = sessions.get(slave)?.report?.indexes?.counts;
  return counts === undefined ? 0 : counts.failed + counts['over-limit'];
}

/**
 * The members with the owner first, and then the followers that have reported the fewest unloaded search indexes. An
 * owner is never moved for its indexes, since a transfer stalls all writes.
 */
export function inOrderOfSuccession(state: State, members: readonly SlaveId[]): readonly SlaveId[] {
  return [
    ...members.slice(0, 1),
    ...members.slice(1).sort((a, b) => unloadedIndexesAt(state, a) - unloadedIndexesAt(state, b)),
  ];
}
