/**
 * Holds back the reply to a command until all data that the command has read or written is committed (protocol, W1).
 */
import { hasLostReplica, isShort, type Host, type Replica, type Waiting } from '../../replication/replica.ts';
import type { State } from '../../state.ts';

/** Queues the reply, or sends it at once if nothing has to be waited for. */
export function answerWhenCommitted({ host }: State, replica: Replica, waiting: Waiting): void {
  const { ticket, seq, reply, read } = waiting;
  const isHeld = (waiting.isLogged && isShort(replica, host)) || hasLostReplica(waiting, replica, host);
  if (seq > replica.committed || isHeld) replica.waiting.push(guarded(waiting, replica, host));
  else host.out.answer(ticket, read === undefined ? reply : read(host));
}

/** Records `min-replicas-to-write` in a write that satisfies it now, so that a later loss of replicas is noticed. */
function guarded(waiting: Waiting, { configuration }: Replica, { replicasToWrite = 0 }: Host): Waiting {
  const isGuarded = replicasToWrite > 0 && waiting.isLogged && configuration.members.length > replicasToWrite;
  return isGuarded ? { replicasToWrite, ...waiting } : waiting;
}
