/** Which slaves cannot become learners now. */
import type { SlaveId } from '../../common/ids.ts';
import type { State } from '../state.ts';

/** One whose heartbeats do not arrive would be a member for a window, and then hold up all writes until it is declared dead. */
export const unableToLearn = ({ sessions, newcomers, view }: State): ReadonlySet<SlaveId> =>
  new Set(
    [...sessions.values()].flatMap(({ slave, report, damaged }) =>
      report?.isLowOnSpace === true ||
      damaged !== undefined ||
      (newcomers.unheard.has(slave) && view.slaves.get(slave)?.sick === 'udp')
        ? slave
        : [],
    ),
  );
