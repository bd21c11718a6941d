/**
 * CONFIG REWRITE. At `piazza-server`, the client waits until every machine has rewritten its file. At other servers, it
 * waits until the leader has saved the settings in the metadata log.
 */
import { orderErrorOf } from '../../../common/message/order-errors.ts';
import { OK } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { clientNameOf } from '../client/client-line.ts';
import type { OtherClients } from '../client/other-clients.ts';
import type { DispatcherConnection } from '../session/role.ts';
import type { Queued } from '../transactions/transaction.ts';
import { replyOfRewrite } from '../../settings/rewrites.ts';
import type { Settings } from '../../settings/settings.ts';
import { suspendUntilReply } from '../../resp/suspension/suspended-command.ts';

/** Runs and answers CONFIG REWRITE. Returns false for any other command, or if there is no place to save. */
export function answerRewrite(
  connection: DispatcherConnection,
  { spec, args }: Queued,
  settings: Settings,
  others: OtherClients | undefined,
): boolean {
  if (spec.name !== 'config' || !isKeyword(args[1] ?? EMPTY, 'rewrite')) return false;
  const { rewrites, saveInCluster } = settings;
  if (saveInCluster === undefined && !rewrites.hasFile) return false;
  const ticket = suspendUntilReply(connection, connection.defer());
  if (saveInCluster !== undefined) {
    saveInCluster(settings.changed, clientNameOf(connection), (refusal) =>
      ticket.answer(refusal === undefined ? OK : orderErrorOf(refusal)),
    );
    return true;
  }
  rewrites.rewrite((failure) => {
    if (failure === undefined && others !== undefined) others.awaitRewrite((reply) => ticket.answer(reply));
    else ticket.answer(replyOfRewrite(failure));
  });
  return true;
}
