/** Checks between the evaluation of a read and its reply, which may have to wait or be evaluated again. */
import type { Partition } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { LARGE_COMMAND_BYTES } from '../../../redis/frontend/connections/admission.ts';
import type { Answering } from '../../../redis/frontend/session/local-slave.ts';
import { TRYAGAIN } from '../../replication/history.ts';
import { isCaughtUp } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import type { InFlight } from '../links/client.ts';

export const awaitsRoom = (connection: Answering, reply: Reply | 'later'): boolean =>
  Buffer.isBuffer(reply) &&
  reply.length > LARGE_COMMAND_BYTES &&
  connection.awaitsRoom?.(reply.length) === true;

export const isCopyOf = ({ replicas }: State, index: Partition): boolean => {
  const replica = replicas[index];
  return replica !== undefined && isCaughtUp(replica);
};

/** The reply after a system suspend: a read must be retried, since its leases may have expired (P5). */
export const unsure = ({ isWrite }: InFlight, reply: Reply): Reply =>
  isWrite || reply instanceof Failure ? reply : TRYAGAIN;
