import { NO_LIST, OK } from '../../../../src/common/reply.ts';
import type { Client, RoleCommands } from '../../../../src/redis/frontend/session/dispatcher.ts';
import { Transaction } from '../../../../src/redis/frontend/transactions/transaction.ts';

/** A role without data: every command on keys is answered OK, and every list is empty. */
export const role: RoleCommands<Client> = {
  clientOf: (connection) => ({ connection, transaction: new Transaction(), isServer: false }),
  databases: () => 16,
  batchTaken: () => undefined,
  closed: () => undefined,
  onKeys: ({ connection }) => connection.reply(OK),
  ask: (_client, _spec, _request, ticket) => ticket.answer(NO_LIST),
  wait: (_client, _command, wait) => () => wait.outcome.answer(NO_LIST),
  onAllKeys: ({ connection }) => connection.reply(OK),
  onTransaction: ({ connection }, _, finish) => connection.reply(finish === undefined ? [OK] : finish([OK])),
  onPiazza: ({ connection }) => connection.reply(OK),
  clusterReply: () => OK,
  onUsersChange: () => undefined,
};
