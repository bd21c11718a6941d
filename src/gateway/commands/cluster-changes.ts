/**
 * Handles commands that change users or function libraries. The gateway's host process distributes them to every
 * server.
 */
import { Failure, OK, type Reply } from '../../common/reply.ts';
import { orderErrorOf } from '../../common/message/order-errors.ts';
import { TextSet } from '../../common/util/text-set.ts';
import type { Libraries } from '../../redis/frontend/scripting/libraries.ts';
import type { DispatcherConnection } from '../../redis/frontend/session/dispatcher.ts';
import { answerElsewhere, librariesOrderIn } from '../../redis/frontend/session/functions.ts';
import type { Accounts } from '../../redis/acl/accounts.ts';
import { notHere, usersRequestIn } from '../../redis/acl/change.ts';
import type { GatewayHost } from './gateway-host.ts';
import { suspendUntilReply } from '../../redis/resp/suspension/suspended-command.ts';

interface Asked {
  readonly connection: DispatcherConnection;
  readonly args: readonly Buffer[];
}

export function askForUsers(
  { changeUsers }: GatewayHost,
  { connection, args }: Asked,
  accounts: Accounts,
): void {
  if (changeUsers === undefined) return connection.reply(notHere);
  const request = usersRequestIn(args, accounts);
  if (request instanceof Failure) return connection.reply(request);
  const known = (name: string): boolean => accounts.users.has(name);
  const reply = request.kind === 'delete' ? [...new TextSet(request.names)].filter(known).length : OK;
  changeUsers(connection, request, answering(connection, reply));
}

export function askForLibraries(
  { changeLibraries }: GatewayHost,
  { connection, args }: Asked,
  libraries: Libraries,
): void {
  if (changeLibraries === undefined) return connection.reply(answerElsewhere(args, libraries));
  const order = librariesOrderIn(args);
  if (order instanceof Failure) return connection.reply(order);
  changeLibraries(connection, order.change, answering(connection, order.reply));
}

/** The client's later commands wait until the change is in force at every server. */
function answering(connection: DispatcherConnection, reply: Reply): (refusal: string | undefined) => void {
  const ticket = suspendUntilReply(connection, connection.defer());
  return (refusal) => ticket.answer(refusal === undefined ? reply : orderErrorOf(refusal));
}
