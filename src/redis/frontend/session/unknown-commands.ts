/** Handles commands that are not in the command table: unknown commands, and our own command PIAZZA. */
import { isHandledAt, type NameAt, piazzaSubcommandOf } from '../../resp/piazza/subcommands.ts';
import type { Accounts } from '../../acl/accounts.ts';
import { SERVER } from '../../acl/user.ts';
import { inDatabase } from '../../keyspace/database.ts';
import { carriedIn, notInside, selectionOf } from '../../commands/piazza/in-database.ts';
import { textOf, wrongArity } from '../../resp/errors.ts';
import { piazzaHelp } from '../../commands/help.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { DATABASES_MAX } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { Request } from '../../resp/request.ts';
import { AcceptedLink, notThatServer } from '../pubsub/accepted-link.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { ClientPause } from '../client/client-pause.ts';
import type { AclGuard } from './acl-guard.ts';
import { type Client, isFromServer, type RoleCommands } from './role.ts';
import { refuse, visit } from '../client/dispatcher-clients.ts';

interface UnknownCommandsDeps<C extends Client> {
  readonly role: Pick<RoleCommands<C>, 'onPiazza'>;
  readonly server: {
    readonly accounts: Accounts;
    readonly databases: number | undefined;
    readonly pause: ClientPause;
    readonly pubsub: PubSub;
  };
  readonly aclGuard: AclGuard;
  /** Dispatches the inner command of a wrapper such as `PIAZZA IN`. */
  receive(client: C, request: Request): void;
}

export class UnknownCommands<C extends Client> {
  readonly #deps: UnknownCommandsDeps<C>;

  readonly #piazza: Record<NameAt<'session'>, (client: C, args: readonly Buffer[]) => void> = {
    help: (client, args) => client.connection.reply(this.#help(client, args)),
    in: (client, args) => this.#runElsewhere(client, args),
    mesh: (client, args) => this.#greet(client, args),
    visitor: (client, [, , address, option]) =>
      visit(client, textOf(address), option !== undefined && isKeyword(option, 'dashboard')),
  };

  constructor(deps: UnknownCommandsDeps<C>) {
    this.#deps = deps;
  }

  /** `failure` is the reply if the command is not PIAZZA. */
  take(client: C, args: readonly Buffer[], failure: Failure): void {
    const { connection } = client;
    const [name, arg] = args;
    if (name === undefined || !isKeyword(name, 'piazza'))
      return refuse(client, this.#deps.aclGuard.refusalOfAbsent(client, args) ?? failure);
    connection.lastCommand = 'piazza';
    if (!client.isServer) connection.mark = undefined;
    if (arg === undefined) return connection.reply(wrongArity('piazza'));
    const row = piazzaSubcommandOf(arg);
    if (isHandledAt(row, 'session')) return this.#piazza[row.name](client, args);
    const denial = client.isServer ? undefined : this.#deps.aclGuard.refusalOfOurs(client, arg, args);
    if (denial !== undefined) connection.reply(denial);
    else if (client.isServer || !this.#deps.server.pause.holdsCarried(connection, args))
      this.#deps.role.onPiazza(client, arg, args);
  }

  #help({ connection }: C, args: readonly Buffer[]): Reply {
    if (connection.user === undefined) return this.#deps.server.accounts.whyNobody();
    return args.length === 2 ? piazzaHelp : wrongArity('piazza|help');
  }

  #greet(client: C, args: readonly Buffer[]): void {
    if (!isFromServer(client)) return client.connection.reply(notThatServer);
    client.link = AcceptedLink.greeted(this.#deps.server.pubsub, client.connection, args);
    if (client.link === undefined) return;
    client.isServer = true;
    client.connection.user = SERVER;
    client.connection.stats = undefined;
  }

  /** `PIAZZA IN database command …`: this one command runs in that database. */
  #runElsewhere(client: C, args: readonly Buffer[]): void {
    const { connection, transaction, isServer } = client;
    const carried = carriedIn(args, isServer ? DATABASES_MAX : this.#deps.server.databases);
    if (carried instanceof Failure) return connection.reply(carried);
    if (transaction.isOpen) return refuse(client, notInside);
    // Require the same permission as a SELECT of that database.
    const { spec, args: select } = selectionOf(carried);
    const denial = isServer ? undefined : this.#deps.aclGuard.refusalOf(client, spec, select);
    if (denial !== undefined) return connection.reply(denial);
    const { isNoTouch } = connection;
    connection.isNoTouch ||= carried.isNoTouch;
    connection.mark = carried.mark;
    inDatabase(connection, carried.database, () => this.#deps.receive(client, carried));
    connection.isNoTouch = isNoTouch;
    if (isServer) connection.mark = undefined;
  }
}
