/**
 * The requests that other servers send to the leader (`gateway/io/leader-requests.ts`):
 *
 *     PIAZZA …           as the client has sent it
 *     CHANGE json        a change of a cluster-wide setting (`redis/frontend/config/setting-change.ts`)
 *     PROBE kind store   whether the standby's machine is `ready`, or `safe` (`probes.ts`)
 *     REREAD step        to any server: hash its users file (`DIGEST`), or send its users to the leader (`DECLARE`)
 *     PAGE …             a page of the leader's HTTP port (`web/proxied-pages.ts`)
 *     TRANSFER           `SENTINEL FAILOVER`
 */
import { beginsWith } from '../../common/fault.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { orderErrorOf } from '../../common/message/order-errors.ts';
import { piazzaSubcommandOf } from '../../redis/resp/piazza/subcommands.ts';

export const REREAD = 'REREAD';

/**
 * Builds a request for one step of rereading the users file (`ACL LOAD`). `NOTHING` is a no-op that a server sends
 * right after its list of users, on the same link, so the reply confirms that the list has arrived.
 */
export const rereadForwardedRequestOf = (step: 'DIGEST' | 'DECLARE' | 'NOTHING'): readonly Buffer[] =>
  [REREAD, step].map((arg) => Buffer.from(arg));

export const TRANSFER = 'TRANSFER';

/**
 * The client's reply to a `PIAZZA …` that was forwarded to the leader. A command that changes the cluster may have
 * taken effect despite an error reply.
 */
export function forwardedReplyOf(args: readonly Buffer[], reply: Reply | undefined): Reply | undefined {
  if (!(reply instanceof Failure) || !beginsWith(reply, 'ERR ')) return reply;
  const row = piazzaSubcommandOf(args[1] ?? '');
  const isQuestion =
    row === undefined || row.isIdempotent === true || (row.name === 'move' && args.length === 2);
  return isQuestion ? reply : orderErrorOf(reply.text.slice('ERR '.length));
}
