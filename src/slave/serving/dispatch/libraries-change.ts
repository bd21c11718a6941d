/** Forwards FUNCTION LOAD, DELETE, FLUSH and RESTORE from a slave to the coordination server (L9). */
import { Failure } from '../../../common/reply.ts';
import { orderErrorOf } from '../../../common/message/order-errors.ts';
import type { LibrariesChange } from '../../../redis/frontend/scripting/libraries.ts';
import { clientNameOf } from '../../../redis/frontend/client/client-line.ts';
import type { DispatcherConnection } from '../../../redis/frontend/session/dispatcher.ts';
import { librariesOrderIn } from '../../../redis/frontend/session/functions.ts';
import { suspendUntilReply } from '../../../redis/resp/suspension/suspended-command.ts';

/** Requests a change of the function libraries. Calls `then` afterwards, with the reason if the change was refused. */
export type ChangeLibraries = (
  change: LibrariesChange,
  by: string,
  then: (refusal: string | undefined) => void,
) => void;

/** The client's later commands wait until the change is in force at every server. */
export function passOnLibrariesChange(
  connection: DispatcherConnection,
  args: readonly Buffer[],
  change: ChangeLibraries,
): void {
  const order = librariesOrderIn(args);
  if (order instanceof Failure) return connection.reply(order);
  const ticket = suspendUntilReply(connection, connection.defer());
  change(order.change, clientNameOf(connection), (refusal) => {
    ticket.answer(refusal === undefined ? order.reply : orderErrorOf(refusal));
  });
}
