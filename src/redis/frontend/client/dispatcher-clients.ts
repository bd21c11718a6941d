/** Helper functions of the dispatcher (`frontend/session/dispatcher.ts`) that involve only a single client. */
import { type Failure, OK } from '../../../common/reply.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import {
  type Client,
  type DispatcherConnection,
  type DispatcherOptions,
  isFromServer,
} from '../session/role.ts';
import { DASHBOARD_LIB_NAME } from '../../../common/message/console.ts';
import { save } from '../session/saving.ts';
import { shutdown } from '../session/shutdown.ts';
import { sync } from '../session/sync.ts';
import { abortedBy } from '../transactions/exec-errors.ts';
import type { Queued } from '../transactions/transaction.ts';

/**
 * `PIAZZA VISITOR address [DASHBOARD]`: marks the connection as acting for an HTTP client. Any client may drop its
 * privileges this way, but the browser's address is trusted only if it comes from a server.
 */
export function visit(client: Client, address: string, isDashboard: boolean): void {
  if (isFromServer(client) && /^[\w.:%-]{1,64}$/.test(address)) client.connection.name = `browser:${address}`;
  client.isVisitor = true;
  if (isDashboard) client.connection.libName = DASHBOARD_LIB_NAME;
  client.connection.reply(OK);
}

export const isListed = ({ connection, isServer }: Client): boolean => !isServer && !connection.isClosing;

/** Refuses a command. If the client is in a transaction, its EXEC will fail. */
export function refuse({ connection, transaction }: Client, failure: Failure): void {
  transaction.spoil();
  connection.reply(failure);
}

/** Like `refuse`, for a known command. A refused EXEC also discards its transaction, as clients expect. */
export function refuseCommand(client: Client, { name }: CommandSpec, failure: Failure): void {
  if (name !== 'exec') return refuse(client, failure);
  client.connection.keptBytes -= client.transaction.weight;
  client.transaction.discard();
  client.connection.reply(abortedBy(failure));
}

/** Whether the connection's own state allows its reads to take the fast path. */
export const isPlain = ({ subscriptions, user, isNoTouch }: DispatcherConnection): boolean =>
  !isNoTouch && subscriptions === 0 && user !== undefined;

/** Handles SHUTDOWN, SAVE and SYNC, which do not reply in the usual way. Returns false for any other command. */
export function takeOverBy(
  connection: DispatcherConnection,
  { spec, args }: Queued,
  options: DispatcherOptions,
): boolean {
  if (spec.name === 'shutdown') shutdown(connection, args, options);
  else if (spec.name === 'save') save(connection, options.saving);
  else if (spec.name === 'sync') sync(connection, options.sendRdb);
  else return false;
  return true;
}
