/**
 * The error for a client whose order (users, functions, `maxmemory`, a stage, `PIAZZA DRAIN` and the like) has not ended with `OK`.
 *
 * Between servers, the reason travels as a sentence. Most sentences mean that nothing was done. Those below mean that
 * the order is journaled, or may be. Servers of all versions recognize them by their first words, which must not
 * change.
 */
import { uncertain } from '../fault.ts';
import { Failure } from '../reply.ts';

/** A leader stops, or is deposed, while it carries out the order. */
export const LEADER_STOPS = 'the coordination server is stopping';

/** A standby has sent the order, and loses the leader before the answer. */
export const LEADER_GONE = 'the leading coordination server is gone';

/** A slave has sent the order, and gets no answer. */
export const LEADER_SILENT = 'the coordination server has not answered';

/** The order is durable, but some servers may not have applied it yet (`coordination/membership/order.ts`). */
const UNHEARD = /^(?:the \w+ have changed, but )?some (?:slaves|coordination servers) have not confirmed /;

/** A slave was told to veto, and has not said that it does. */
const VETO_UNHEARD = /^\S+ did not answer$/;

export function orderErrorOf(reason: string): Failure {
  if (reason.startsWith(LEADER_STOPS) || reason.startsWith(LEADER_GONE))
    return uncertain('unconfirmed', 'the leader has stopped or changed before it answered');
  const isOpen = reason.startsWith(LEADER_SILENT) || UNHEARD.test(reason) || VETO_UNHEARD.test(reason);
  return isOpen ? uncertain('unconfirmed', reason) : new Failure(`ERR ${reason}`);
}
