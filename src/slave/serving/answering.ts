/** A request that was evaluated is answered when everything that it has seen is committed (protocol, W1). */
import { isShort, type Replica, type Waiting } from '../replication/replica.ts';
import type { State } from '../state.ts';

/** Answers at once if that is so already. */
export function answerWhenCommitted({ host }: State, replica: Replica, waiting: Waiting): void {
  const { ticket, seq, reply, read } = waiting;
  if (seq > replica.committed || (waiting.isLogged && isShort(replica, host))) replica.waiting.push(waiting);
  else host.out.answer(ticket, read === undefined ? reply : read(host));
}
