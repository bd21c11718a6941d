/** A dispatcher whose users can be changed at once, as if there were no other server. Whatever is allowed is answered. */
import type { Accounts } from '../../../src/redis/acl/accounts.ts';
import { changedUsers, usersRequestIn } from '../../../src/redis/acl/change.ts';
import { RuleProblem } from '../../../src/redis/acl/rules.ts';
import { openUsers, type Users } from '../../../src/redis/acl/users.ts';
import { invariant } from '../../../src/common/invariant.ts';
import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import { type Client, Dispatcher } from '../../../src/redis/frontend/session/dispatcher.ts';
import { Transaction } from '../../../src/redis/frontend/transactions/transaction.ts';
import { DispatcherClient } from './dispatcher-client.ts';
import { accountsOf } from '../accounts.ts';
import { dispatcherOptionsOf } from './dispatcher-options.ts';
import { HandClock } from './hand-clock.ts';

const answer = ({ connection }: Client): void => connection.reply(OK);

export class GuardedDispatcher {
  readonly accounts: Accounts;
  readonly dispatcher: Dispatcher<Client>;
  #clients = 0;

  constructor(users: Users = openUsers, accounts = accountsOf(users)) {
    this.accounts = accounts;
    this.dispatcher = new Dispatcher<Client>(
      {
        clientOf: (connection) => ({ connection, transaction: new Transaction(), isServer: false }),
        databases: () => 16,
        batchTaken: () => undefined,
        closed: () => undefined,
        onKeys: answer,
        onAllKeys: answer,
        // A transaction that runs in steps looks for the reply to each of its commands.
        onTransaction: ({ connection }, step) =>
          connection.reply(
            connection.replyCapture && step.kind === 'execute' ? step.commands.map(() => OK) : OK,
          ),
        onPiazza: answer,
        clusterReply: () => OK,
        onUsersChange: ({ connection }, args) => connection.reply(this.#change(args)),
      },
      { ...dispatcherOptionsOf(new HandClock()), accounts },
    );
  }

  connect(remoteAddress = '127.0.0.1:50000'): DispatcherClient {
    this.#clients += 1;
    return new DispatcherClient(this.dispatcher, { id: this.#clients, remoteAddress });
  }

  replace(users: Users): void {
    this.accounts.replace(users);
    this.dispatcher.usersChanged();
  }

  #change(args: readonly Buffer[]): Reply {
    const { users } = this.accounts;
    const request = usersRequestIn(args, this.accounts);
    if (request instanceof Failure) return request;
    invariant(request.kind === 'set' || request.kind === 'delete', 'there is no users file');
    const changed = changedUsers(users, request);
    invariant(!(changed instanceof RuleProblem), 'the change has been checked');
    this.replace(changed);
    return request.kind === 'set' ? OK : users.size - changed.size;
  }
}
