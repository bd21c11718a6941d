/**
 * Requests that a standby forwards to the leader for its clients. Each is a list of arguments, like a Redis command:
 *
 *     PIAZZA …           as the client has sent it
 *     USERS change       a change of the users, as JSON
 *     FUNCTIONS change   a change of the function libraries
 *     DUMP change        progress in loading a dump
 *     MAXMEMORY change   a change of `maxmemory` or its policy
 *     OPTIONS change     the standby was started with an edited `maxmemory` or policy
 *     PROBE kind store   whether the standby's machine is `ready`, or `safe` (`probes.ts`)
 *     REREAD step        to any server: hash its users file (`DIGEST`), or send its users to the leader (`DECLARE`)
 *     PAGE …             a page of the leader's HTTP port (`web/proxied-pages.ts`)
 *     TRANSFER           `SENTINEL FAILOVER`
 *     CROSSSLOT command client   reports a cross-slot command for the event log
 */
import { beginsWith } from '../../common/fault.ts';
import { dumpLoad } from '../../common/dump-load.ts';
import type { CrossSlot } from '../../common/message/cross-slot.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { orderErrorOf } from '../../common/message/order-errors.ts';
import { flag, list, oneOf, optional, REFUSED, text, union } from '../../common/wire/shape.ts';
import { USERS_BYTES_MAX } from '../../common/message/control.ts';
import { maxmemoryChange, maxmemoryEdit } from '../../common/maxmemory.ts';
import { piazzaSubcommandOf } from '../../redis/resp/piazza/subcommands.ts';
import type { LibrariesChange } from '../../redis/frontend/scripting/libraries.ts';
import type { UsersChange } from '../../redis/acl/change.ts';
import type { AdminRefusal, SharedCommand } from '../membership/order.ts';

const arg = text(USERS_BYTES_MAX);
const args = list(arg, USERS_BYTES_MAX);
const usersChange = union<UsersChange>({
  set: { name: arg, words: args, hasAllChannels: optional(flag) },
  delete: { names: args },
  replace: { lines: args, fullLines: optional(args) },
});
const librariesChange = union<LibrariesChange>({
  load: { text: arg, isReplacing: flag },
  delete: { name: arg },
  flush: {},
  restore: { texts: args, policy: oneOf('append', 'replace', 'flush') },
});
/** The schema of forwarded changes. Moves are excluded, since they are forwarded as `PIAZZA MOVE …`. */
const sharedOrder = union<Exclude<SharedCommand, { readonly kind: 'move' }>>({
  users: { change: usersChange },
  functions: { change: librariesChange },
  dump: { change: dumpLoad },
  maxmemory: { change: maxmemoryChange },
  options: { change: maxmemoryEdit },
});
const ORDER_KINDS: readonly SharedCommand['kind'][] = ['users', 'functions', 'dump', 'maxmemory', 'options'];

export const forwardedRequestOf = ({ kind, change }: SharedCommand): readonly Buffer[] => [
  Buffer.from(kind.toUpperCase()),
  Buffer.from(JSON.stringify(change)),
];

export const REREAD = 'REREAD';

/**
 * Builds a request for one step of rereading the users file (`ACL LOAD`). `NOTHING` is a no-op that a server sends
 * right after its list of users, on the same link, so the reply confirms that the list has arrived.
 */
export const rereadForwardedRequestOf = (step: 'DIGEST' | 'DECLARE' | 'NOTHING'): readonly Buffer[] =>
  [REREAD, step].map((arg) => Buffer.from(arg));

export const TRANSFER = 'TRANSFER';

export const CROSS_SLOT = 'CROSSSLOT';

export const crossSlotForwardedRequestOf = ({ command, client }: CrossSlot): readonly Buffer[] =>
  [CROSS_SLOT, command, client].map((text) => Buffer.from(text));

/** Decodes a forwarded change of cluster-wide settings. Returns undefined for other or invalid requests. */
export function orderForwardedRequestIn([kind, json]: readonly Buffer[]): SharedCommand | undefined {
  const name = ORDER_KINDS.find((one) => one.toUpperCase() === kind?.toString());
  if (json === undefined || name === undefined) return undefined;
  try {
    const order = sharedOrder({ kind: name, change: JSON.parse(json.toString()) as unknown });
    return order === REFUSED ? undefined : order;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/**
 * The leader's reason for refusing a forwarded change, or undefined on success. An undefined `reply` means that the
 * leader's version does not support the request.
 */
export function refusalIn(reply: Reply | undefined): AdminRefusal {
  if (reply === undefined) return 'the leading coordination server does not support this: upgrade it first';
  return reply instanceof Failure ? reply.text.replace(/^ERR /, '') : undefined;
}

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
