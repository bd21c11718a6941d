/** The order in which the followers of a single partition are wanted as its next owner (protocol, Q7). */
import type { SlaveId } from '../../common/ids.ts';
import type { State } from '../state.ts';
import { unloadedIn } from '../../common/index-report.ts';

/**
 * The members with the owner first, and then the followers that have reported the most search indexes as ready. An
 * owner is never moved for its indexes, since a transfer stalls all writes.
 */
export function inOrderOfSuccession(state: State, members: readonly SlaveId[]): readonly SlaveId[] {
  const readyAt = (slave: SlaveId): number => state.sessions.get(slave)?.report?.indexes?.counts.ready ?? 0;
  return [...members.slice(0, 1), ...members.slice(1).sort((a, b) => readyAt(b) - readyAt(a))];
}

/** Whether the follower has more search indexes unloaded than the owner. */
export const lacksIndexesOf = ({ sessions }: State, follower: SlaveId, owner: SlaveId): boolean =>
  unloadedIn(sessions.get(follower)?.report?.indexes) > unloadedIn(sessions.get(owner)?.report?.indexes);

type Indexes = Parameters<typeof unloadedIn>[0];

/** Whether a slave's new report may change the order of succession. A ring has none. */
export const changesSuccession = ({ view }: State, before: Indexes, after: Indexes): boolean =>
  view.settings.partitions === 1 && before?.counts.ready !== after?.counts.ready;
