/**
 * The handlers of `PIAZZA` subcommands at a slave, most of which are sent by gateways. They are documented in
 * `redis/resp/piazza/subcommands.ts`. Other subcommands get an error that refers the client to the gateway.
 */
import { KEY_BYTES_MAX } from '../../../common/limits.ts';
import { databaseFrom } from '../../../redis/keyspace/database.ts';
import { askTheGateway } from '../../../common/fault.ts';
import { checkCommand } from '../../../redis/commands/check.ts';
import { isHandledAt, type NameAt, piazzaSubcommandOf } from '../../../redis/resp/piazza/subcommands.ts';
import { textOf, tooLarge } from '../../../redis/resp/errors.ts';
import { partitionIn } from '../../../redis/resp/parse/partition-args.ts';
import type { CommandSpec } from '../../../redis/commands/registry.ts';
import { ANYWHERE } from '../../../redis/frontend/scripting/calls.ts';
import { numberedWriteIn } from '../../../redis/commands/piazza/once.ts';
import { tracedSpecOf } from '../../../redis/commands/piazza/traced.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { OWN_CLIENT, SERVER } from '../../../redis/acl/user.ts';
import { DATABASES_MAX, key, keyIn, type Partition } from '../../../common/ids.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import type { DispatcherConnection, Dispatcher } from '../../../redis/frontend/session/dispatcher.ts';
import { onceOfClient } from '../../log/dedup-table.ts';
import type { State } from '../../state.ts';
import type { GatewayWaiters, Notified } from '../commands/gateway-waiters.ts';
import type { Rounds } from '../conductor/rounds.ts';
import { writtenSince } from '../rounds/written-keys.ts';
import type { Client } from '../links/client.ts';
import type { DataCommands, DataHost } from '../commands/data-commands.ts';
import { flushWriteIn } from '../writes/flush.ts';
import { badGreeting, badNumber, numberIn, refusalOfGreeting, senderIn } from '../links/greeting.ts';
import { LinkOrder } from '../links/link-order.ts';
import type { LocalClients } from '../commands/local-clients.ts';
import type { ArchiveReads } from '../backup/archive-reads.ts';
import type { Snapshots } from '../backup/snapshots.ts';
import type { Transactions } from '../commands/transactions.ts';
import type { ChangeListeners } from '../notifications/change-listeners.ts';
import type { PartitionRead } from '../../../redis/frontend/session/local-slave.ts';
import { lookOf } from '../scans/whole-partitions.ts';
import { catalogRead, dictionaryRead, documentsDeletion } from '../search/catalog-commands.ts';
import { ShareCommands } from '../search/share-commands.ts';
import { batchWrite } from '../writes/move-batches.ts';
import { clearingWrite } from '../writes/move-clearing.ts';
import type { ClientCommand } from '../../request.ts';
import { isFromServer } from '../../../redis/frontend/session/role.ts';
import { CommandNames } from '../../../redis/commands/command-names.ts';

const forServers = new Failure(
  'ERR only servers of this cluster may send this: they connect with the secret of --secret-file',
);

export type Connection = DispatcherConnection &
  Notified & {
    /** Whether a server of the cluster is at the other end, as far as that can be known. */
    readonly isFromServer: boolean;
  };

export type SlaveClient = Client<Connection>;

/** The parts of `SlaveCommands` that the handlers use. */
interface Role {
  readonly dispatcher: Dispatcher<SlaveClient>;
  readonly data: DataCommands;
  readonly snapshots: Snapshots;
  readonly archive: ArchiveReads;
  readonly local: LocalClients;
  readonly waiters: GatewayWaiters;
  refusalOf(client: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): Failure | undefined;
}

interface Shared {
  readonly transactions: Transactions;
  readonly rounds: Rounds;
  readonly listeners: ChangeListeners;
}

export class SlavePiazzaCommands {
  readonly #host: DataHost;
  readonly #state: State;
  readonly #role: Role;
  readonly #transactions: Transactions;
  readonly #rounds: Rounds;
  readonly #listeners: ChangeListeners;
  readonly #shares: ShareCommands;

  /** Each handler gets the arguments after the subcommand's name. */
  readonly #handlers: Record<NameAt<'slave'>, (client: SlaveClient, rest: readonly Buffer[]) => void> = {
    again: (client, rest) => client.connection.reply(this.#repeat(client, rest)),
    apply: (client, rest) => this.#write(client, batchWrite(this.#state, rest)),
    archive: ({ connection }, rest) => connection.reply(this.#role.archive.answer(rest)),
    as: (client, rest) => this.#as(client, rest),
    at: (client, rest) => this.#at(client, rest),
    await: (client, rest) => this.#role.waiters.block(client, rest, true),
    batch: (client, rest) => this.#rounds.conductor.take(client, rest),
    block: (client, rest) => this.#role.waiters.block(client, rest),
    changes: ({ connection }, rest) => connection.reply(this.#listeners.listen(connection, rest)),
    cursorpart: (client, rest) => this.#look(client, 'cursorpart', rest),
    databases: (client, rest) => this.#look(client, 'databases', rest),
    delivered: (client, rest) => this.#role.waiters.delivered(client, rest),
    dictionary: (client, rest) => this.#role.data.ask(client, dictionaryRead(this.#state, rest)),
    droppart: (client, rest) => this.#write(client, documentsDeletion(this.#state, rest)),
    flush: (client, rest) =>
      this.#write(
        client,
        client.isServer && client.mayFlush ? flushWriteIn(this.#state, rest) : askTheGateway,
      ),
    gateway: (client, rest) => this.#greet(client, 'gateway', rest),
    heard: (client, rest) => client.connection.reply(this.#hear(client, rest)),
    indexes: (client, rest) => this.#role.data.ask(client, catalogRead(this.#state, rest)),
    keyspart: (client, rest) => this.#look(client, 'keyspart', rest),
    move: (client, rest) =>
      this.#write(
        client,
        isKeyword(rest[0] ?? EMPTY, 'clear') ? clearingWrite(this.#state, rest) : askTheGateway,
      ),
    once: (client, rest) => this.#once(client, rest),
    part: ({ connection }, rest) => connection.reply(this.#role.data.parts.partFor(rest)),
    reader: (client, rest) => this.#greet(client, 'reader', rest),
    recall: (client, rest) => client.connection.reply(this.#rounds.conductor.recall(client, rest)),
    resume: (client, rest) => client.connection.reply(this.#resume(client, rest)),
    scanpart: (client, rest) => this.#look(client, 'scanpart', rest),
    script: ({ connection, scripts }, rest) => connection.reply(scripts.hear(rest)),
    searchpart: (client, rest) => this.#shares.take(client, rest),
    served: (client, rest) => client.connection.reply(this.#role.waiters.served(client, rest)),
    snapshot: ({ connection }, rest) => this.#role.snapshots.take(connection, rest),
    three: (client, rest) => this.#inThree(client, rest),
    trace: (client, rest) => this.#trace(client, rest),
    transact: (client, rest) => this.#transact(client, rest),
    unblock: (client, rest) => client.connection.reply(this.#role.waiters.unblock(client, rest)),
    unblockall: (client, rest) => this.#role.waiters.unblockAll(client, rest),
    unwatch: (client, rest) => client.connection.reply(this.#transactions.unwatch(client, rest)),
    watch: (client, rest) => this.#transactions.watch(client, rest),
    written: ({ connection }, [places = EMPTY]) => connection.reply(writtenSince(this.#host, places)),
  };

  constructor(host: DataHost, role: Role, { transactions, rounds, listeners }: Shared) {
    this.#host = host;
    this.#state = host.state;
    this.#role = role;
    this.#transactions = transactions;
    this.#rounds = rounds;
    this.#listeners = listeners;
    this.#shares = new ShareCommands(host, role.data, this.#rounds.conductor);
  }

  take(client: SlaveClient, arg: Buffer, [, , ...rest]: readonly Buffer[]): void {
    const { connection } = client;
    const row = piazzaSubcommandOf(arg);
    if (!isHandledAt(row, 'slave')) return connection.reply(askTheGateway);
    if (row.isInternal === true && !isFromServer(client)) return connection.reply(forServers);
    this.#handlers[row.name](client, rest);
  }

  /** Handles a read of a whole partition, such as a scan. */
  #look(client: SlaveClient, name: PartitionRead['name'], args: readonly Buffer[]): void {
    const { connection } = client;
    const found = lookOf(this.#state, { name, args, database: connection.database });
    if (found instanceof Failure) return connection.reply(found);
    this.#role.data.ask(client, found);
  }

  /** Submits a write to a whole partition. */
  #write(client: SlaveClient, write: ClientCommand | Failure): void {
    if (client.connection.isForReads) client.connection.reply(askTheGateway);
    else if (write instanceof Failure) client.connection.reply(write);
    else this.#role.data.write(client, write);
  }

  /** `PIAZZA TRANSACT`, which gateways send only to the main port. */
  #transact(client: SlaveClient, args: readonly Buffer[]): void {
    if (client.connection.isForReads) client.connection.reply(askTheGateway);
    else this.#transactions.transact(client, args);
  }

  /** `PIAZZA THREE command …`: runs the command and replies in RESP3, for a gateway's client that uses RESP3. */
  #inThree(client: SlaveClient, args: readonly Buffer[]): void {
    // A deferred reply keeps the RESP version that was set when its command arrived, so the connection can return to
    // RESP2 at once.
    client.connection.protocol = 3;
    this.#carry(client, args);
    client.connection.protocol = 2;
  }

  /** `PIAZZA AS user command …`: runs the command, limiting its scripts to this user's permissions. */
  #as(client: SlaveClient, [arg = EMPTY, ...args]: readonly Buffer[]): void {
    const { connection } = client;
    const name = arg.toString('latin1');
    const user = name === OWN_CLIENT.name ? OWN_CLIENT : this.#role.dispatcher.accounts.users.get(name);
    if (user === undefined) return connection.reply(nobodyKnown);
    connection.user = user;
    this.#carry(client, args);
    connection.user = SERVER;
  }

  /** `PIAZZA AT database key command …`: runs a script without declared keys in this key's partition (L6). */
  #at(client: SlaveClient, [index, name = EMPTY, ...args]: readonly Buffer[]): void {
    const database = databaseFrom(index ?? EMPTY, DATABASES_MAX);
    if (database instanceof Failure) return client.connection.reply(database);
    if (name.length > KEY_BYTES_MAX) return client.connection.reply(tooLarge);
    client.routingKey = keyIn(database, key(name));
    this.#carry(client, args);
    client.routingKey = undefined;
  }

  #carry(client: SlaveClient, args: readonly Buffer[]): void {
    const [name = EMPTY, arg = EMPTY] = args;
    const checked = isKeyword(name, 'piazza') ? undefined : checkCommand(args);
    if (checked instanceof Failure) client.connection.reply(checked);
    else if (checked === undefined) this.take(client, arg, args);
    else this.#role.data.take(client, checked.spec, args);
  }

  /** `PIAZZA TRACE command …`: runs the command, and adds a timing breakdown to the reply. */
  #trace(client: SlaveClient, args: readonly Buffer[]): void {
    const spec = tracedSpecOf(args);
    const refusal = spec instanceof Failure ? spec : this.#role.refusalOf(client, spec, args);
    if (spec instanceof Failure || refusal !== undefined) client.connection.reply(refusal);
    else this.#role.data.take(client, spec, args, { isTraced: true });
  }

  /**
   * `PIAZZA ONCE writer number until command …`: a write that takes effect once, however often its client retries it
   * before the deadline `until`. Without arguments, returns this server's time, from which clients compute deadlines.
   */
  #once(client: SlaveClient, argv: readonly Buffer[]): void {
    if (argv.length === 0) return client.connection.reply(this.#host.wall());
    const write = numberedWriteIn(argv, this.#state.view?.settings.partitions ?? 1);
    const refusal = write instanceof Failure ? write : this.#role.refusalOf(client, write.spec, write.args);
    if (write instanceof Failure || refusal !== undefined) return client.connection.reply(refusal);
    const { spec, args, until } = write;
    // A script that uses no key must go through the log, too: it may publish.
    client.routingKey = ANYWHERE;
    this.#role.data.take(client, spec, args, { own: { once: onceOfClient(write), until } });
    client.routingKey = undefined;
  }

  #greet(client: SlaveClient, greeting: 'gateway' | 'reader', rest: readonly Buffer[]): void {
    const refusal = refusalOfGreeting(rest, this.#state.config.nonce);
    if (refusal === undefined) this.#welcome(client, greeting, rest);
    else client.connection.reply(refusal);
  }

  #welcome(client: SlaveClient, greeting: 'gateway' | 'reader', rest: readonly Buffer[]): void {
    const sender = greeting === 'gateway' ? senderIn(rest) : undefined;
    if (greeting === 'gateway' && sender === undefined) return client.connection.reply(badGreeting);
    client.isServer = true;
    client.takesParts = true;
    client.mayFlush = rest.some((one) => isKeyword(one, 'flush'));
    client.connection.tellOrigins?.();
    const names = CommandNames.among(rest);
    client.names = names.areReal && this.#role.dispatcher.accounts.names.areReal ? undefined : names;
    client.connection.user = SERVER;
    if (client.connection.open !== undefined) client.connection.open.isForMany = true;
    if (sender !== undefined && this.#state.config.self.store.startsWith(textOf(rest[0])))
      client.watches = this.#role.local.watches;
    if (sender !== undefined) client.order ??= new LinkOrder(sender);
    else client.connection.readOnly = true;
    client.connection.reply(OK);
  }

  /** `PIAZZA RESUME partition number`: the gateway's next write to the partition is numbered above `number`. */
  #resume({ order, connection }: SlaveClient, [index, number]: readonly Buffer[]): Reply {
    const partition = this.#partitionOf(index);
    if (partition instanceof Failure) return partition;
    const from = numberIn(number);
    if (from === undefined) return badNumber;
    order?.lane(partition).resume(connection.nextReply, from);
    return OK;
  }

  /** `PIAZZA AGAIN number`: the next command on this connection is a write that was sent before, with this number. */
  #repeat({ order, connection }: SlaveClient, [number]: readonly Buffer[]): Reply {
    const before = numberIn(number);
    if (before === undefined) return badNumber;
    order?.repeats(connection.nextReply + 1, before);
    return OK;
  }

  /** `PIAZZA HEARD partition number`: the gateway has the replies to its writes up to this number. */
  #hear({ order }: SlaveClient, [index, number]: readonly Buffer[]): Reply {
    const partition = this.#partitionOf(index);
    if (partition instanceof Failure) return partition;
    const upTo = numberIn(number);
    if (upTo === undefined || order === undefined) return badNumber;
    this.#role.data.hear(partition, order.sender, upTo);
    return OK;
  }

  #partitionOf(bytes: Buffer | undefined): Partition | Failure {
    return partitionIn(bytes, this.#state.view?.settings.partitions);
  }
}

const nobodyKnown = new Failure('NOPERM there is no such user any more');
