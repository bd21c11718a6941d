/** `CONFIG SET maxmemory` and `maxmemory-policy`: the leader commits the change, and brings it to every server. */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK } from '../../../common/reply.ts';
import { orderErrorOf } from '../../../common/message/order-errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { clientNameOf } from '../client/client-line.ts';
import type { DispatcherConnection } from '../session/role.ts';
import type { Queued } from '../transactions/transaction.ts';
import type { Settings } from '../../settings/settings.ts';
import { suspendUntilReply } from '../../resp/suspension/suspended-command.ts';

/**
 * Sends a change of `maxmemory` or its policy to the leader; returns false for any other command. The client's later
 * commands wait until the change is in force at every server.
 */
export function passOnMaxmemoryChange(
  connection: DispatcherConnection,
  { spec, args: [, arg = EMPTY, ...args] }: Queued,
  settings: Settings,
): boolean {
  const { changeMaxmemory } = settings;
  if (spec.name !== 'config' || !isKeyword(arg, 'set') || changeMaxmemory === undefined) return false;
  const wanted = settings.maxmemoryChangeIn(args);
  if (wanted === undefined) return false;
  if (wanted instanceof Failure) {
    connection.reply(wanted);
    return true;
  }
  const ticket = suspendUntilReply(connection, connection.defer());
  changeMaxmemory(wanted.change, clientNameOf(connection), (refusal) => {
    if (refusal === undefined) wanted.setOthers();
    ticket.answer(refusal === undefined ? OK : orderErrorOf(refusal));
  });
  return true;
}
