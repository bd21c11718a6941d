/**
 * Builds the client's error for a failed admin command (an "order"), such as `PIAZZA DRAIN` or a change of users,
 * functions or `maxmemory`.
 *
 * Servers pass the reason to each other as text. Most reasons mean that nothing was done. The reasons defined below
 * mean that the change was or may have been committed, and so become UNCERTAIN errors. Servers of all versions
 * recognize these reasons by their first words, which must not change.
 */
import { uncertain, isShortage } from '../fault.ts';
import { Failure } from '../reply.ts';

/** The leader stopped or was deposed while it was running the command. */
export const LEADER_STOPS = 'the coordination server is stopping';

/** A standby forwarded the command, and lost contact with the leader before the reply. */
export const LEADER_GONE = 'the leading coordination server is gone';

/** A slave forwarded the command, and got no reply. */
export const LEADER_SILENT = 'the coordination server has not answered';

/** The change is durable, but some servers may not have applied it yet (`coordination/membership/order.ts`). */
const UNHEARD = /^(?:the \w+ have changed, but )?some (?:slaves|coordination servers) have not confirmed /;

/** A slave did not confirm `PIAZZA VETO`. */
const VETO_UNHEARD = /^\S+ did not answer$/;

export function orderErrorOf(reason: string): Failure {
  if (reason.startsWith(LEADER_STOPS) || reason.startsWith(LEADER_GONE))
    return uncertain('unconfirmed', 'the leader has stopped or changed before it answered');
  // The leader has had no memory for a library or a user. No reason begins with a user's words.
  if (reason.startsWith('LIMIT ')) return new Failure(reason, isShortage(reason) ? 'shortage' : 'limit');
  const isOpen = reason.startsWith(LEADER_SILENT) || UNHEARD.test(reason) || VETO_UNHEARD.test(reason);
  return isOpen ? uncertain('unconfirmed', reason) : new Failure(`ERR ${reason}`);
}
