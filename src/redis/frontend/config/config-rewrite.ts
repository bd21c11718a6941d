/** CONFIG REWRITE on a server with a config file. The client waits until every server has rewritten its file. */
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { OtherClients } from '../client/other-clients.ts';
import type { DispatcherConnection } from '../session/role.ts';
import type { Queued } from '../transactions/transaction.ts';
import { replyOfRewrite, type ConfigRewrites } from '../../settings/rewrites.ts';
import { suspendUntilReply } from '../../resp/suspension/suspended-command.ts';

/** Runs and answers CONFIG REWRITE. Returns false for any other command, or if there is no file. */
export function answerRewrite(
  connection: DispatcherConnection,
  { spec, args }: Queued,
  rewrites: ConfigRewrites,
  others: OtherClients | undefined,
): boolean {
  if (spec.name !== 'config' || !isKeyword(args[1] ?? EMPTY, 'rewrite') || !rewrites.hasFile) return false;
  const ticket = suspendUntilReply(connection, connection.defer());
  rewrites.rewrite((failure) => {
    if (failure === undefined && others !== undefined) others.awaitRewrite((reply) => ticket.answer(reply));
    else ticket.answer(replyOfRewrite(failure));
  });
  return true;
}
