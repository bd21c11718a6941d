/** Which slaves cannot become learners now, that is, cannot receive a new replica. */
import type { SlaveId } from '../../common/ids.ts';
import { avoidedIn } from '../health/avoidance.ts';
import type { Session, State } from '../state.ts';

export function unableToLearn(state: State): ReadonlySet<SlaveId> {
  const unable = [...state.sessions.values()].filter((session) => isUnable(state, session));
  return new Set([...unable.map(({ slave }) => slave), ...avoidedIn(state)]);
}

/**
 * Whether the slave is low on space, is damaged, or cannot get its UDP heartbeats through. If a slave without
 * heartbeats became a member, it would block the partition's writes until it is declared dead.
 */
const isUnable = ({ newcomers, view }: State, { slave, report, damaged }: Session): boolean =>
  report?.isLowOnSpace === true ||
  damaged !== undefined ||
  (newcomers.unheard.has(slave) && view.slaves.get(slave)?.sick === 'udp');
