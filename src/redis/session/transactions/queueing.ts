/** Queues the commands of a client's transaction, and hands the steps for the owner to the slave or the gateway. */
import { databaseFrom } from '../../commands/database.ts';
import type { Key } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { WriteSet } from '../../keyspace/write-set.ts';
import { nowhere } from '../../keyspace/nowhere.ts';
import { withMessagesInOrder } from '../../pubsub/transactions.ts';
import { isScript } from '../../scripting/script-words.ts';
import type { Subscribers } from '../../pubsub/subscribers.ts';
import type { Client, DispatcherConnection, DispatcherOptions, Finish, RoleCommands } from '../role.ts';
import type { OwnerStep, Queued } from './transaction.ts';

/** What it uses of `dispatcher.ts`. */
interface QueueingDeps<C> {
  readonly subscribers: Subscribers;
  /** The clients of other machines. */
  readonly others:
    | { finishOf(connection: DispatcherConnection, all: readonly Queued[], finish: Finish): Finish }
    | undefined;
  /** The reply to a command that needs no key. */
  replyTo(client: C, command: Queued): Reply;
}

export class Queueing<C extends Client> {
  readonly #role: RoleCommands<C>;
  readonly #options: DispatcherOptions;
  readonly #dispatcher: QueueingDeps<C>;
  #watches = 0;

  constructor(role: RoleCommands<C>, options: DispatcherOptions, dispatcher: QueueingDeps<C>) {
    this.#role = role;
    this.#options = options;
    this.#dispatcher = dispatcher;
  }

  /** Adds the command to the client's transaction. Returns false if the transaction does not take it. */
  queue(client: C, command: Queued): boolean {
    const { connection, transaction } = client;
    const { spec, args } = command;
    const { database } = connection;
    const keys = transaction.isOpen ? this.#keysWithin(client, command) : undefined;
    this.#watches += 1;
    const taken = transaction.take(
      { spec, args, database, keys, selects: this.#selectedBy(command) },
      this.#watches,
      (slot) => this.#role.refusalToQueue?.(slot),
    );
    this.weigh(client);
    if (taken === undefined) return false;
    const step = withMessagesInOrder(taken, this.#options.accounts.names);
    if (step.kind === 'reply') {
      connection.reply(step.reply);
      return true;
    }
    const all = step.kind === 'watch' ? undefined : step.all;
    const finish =
      step.kind === 'watch'
        ? (theirs: Reply) => transaction.onWatched(step.watch, theirs)
        : all && this.#finishOf(client, all);
    if (step.kind === 'alone') connection.reply(finish?.([]));
    else if (finish !== undefined && all?.some(isSelect) === true) this.#finishFirst(client, step, finish);
    else this.#role.onTransaction(client, step, finish);
    return true;
  }

  #finishOf(client: C, all: readonly Queued[]): Finish {
    const { subscribers, others } = this.#dispatcher;
    const finish = subscribers.finishOf(client.connection, all, (each) =>
      this.#dispatcher.replyTo(client, each),
    );
    return others?.finishOf(client.connection, all, finish) ?? finish;
  }

  /** The first keys that a script asks for whose command names none (protocol, L6). */
  #keysWithin({ connection: { database, user } }: C, command: Queued): readonly Key[] | undefined {
    if (!isScript(command.spec)) return undefined;
    const writeSet = new WriteSet(
      nowhere(this.#options.clock.wall(), this.#role.databases()),
      database,
      user,
    );
    return this.#options.scripts.keysOf(command, writeSet);
  }

  /** The database that a SELECT names, if there is such a one. */
  #selectedBy({ spec, args: [, argument] }: Queued): number | undefined {
    if (!isSelect({ spec }) || argument === undefined) return undefined;
    const database = databaseFrom(argument, this.#role.databases());
    return database instanceof Failure ? undefined : database;
  }

  /** A transaction that selects a database: only its outcome tells in which one the client's later commands run. */
  #finishFirst(client: C, step: OwnerStep, finish: Finish): void {
    const { connection } = client;
    connection.holdBack();
    this.#role.onTransaction(client, step, (theirs) => {
      const reply = finish(theirs);
      connection.letGo();
      return reply;
    });
  }

  /** Notes how much is kept for the client between its commands. */
  weigh({ connection, transaction }: C): void {
    connection.keptBytes = transaction.weight + this.#dispatcher.subscribers.weightOf(connection);
  }
}

const isSelect = ({ spec }: Pick<Queued, 'spec'>): boolean => spec.name === 'select';
