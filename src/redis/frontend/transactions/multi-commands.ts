/** Queues the commands of a client's transaction, and passes WATCH and EXEC on to the slave or gateway. */
import { databaseFrom } from '../../keyspace/database.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import type { Key } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { WriteSet } from '../../keyspace/write-set.ts';
import { nowhere } from '../../commands/empty-view.ts';
import { type Request, requestOf } from '../../resp/request.ts';
import { isPublish, mayPublishAtOwner, withMessagesAtOwner } from '../pubsub/transactions.ts';
import { isScript } from '../scripting/script-args.ts';
import { asksForChanges, type Subscribers } from '../pubsub/subscribers.ts';
import { denialOf } from '../../acl/permission.ts';
import type {
  Client,
  DispatcherConnection,
  DispatcherOptions,
  Finish,
  RoleCommands,
} from '../session/role.ts';
import { noLongerAllowed } from './exec-errors.ts';
import { needsSteps, StepwiseExec } from './stepwise-exec.ts';
import { type OwnerStep, type Queued, type Step, commandsOf } from './transaction.ts';
import { awaitsReplies, suspend } from '../../resp/suspension/suspended-command.ts';
import type { RetryQueue } from '../../resp/suspension/retry-queue.ts';
import { SERVER } from '../../acl/user.ts';

/** What this file needs from `dispatcher.ts`. */
interface QueueingDeps<C> {
  readonly subscribers: Subscribers;
  readonly indexWaiters: RetryQueue;
  readonly pause: { concerns(queued: readonly Queued[]): boolean };
  /** Handles queued commands that also concern the clients of other servers. */
  readonly others:
    | { finishOf(connection: DispatcherConnection, all: readonly Queued[], finish: Finish): Finish }
    | undefined;
  /** Runs and answers a command that has passed all checks. */
  answer(client: C, spec: CommandSpec, request: Request): void;
  /** The reply to a command that needs no key. */
  replyTo(client: C, command: Queued): Reply;
}

export class MultiCommands<C extends Client> {
  readonly #role: RoleCommands<C>;
  readonly #options: DispatcherOptions;
  readonly #dispatcher: QueueingDeps<C>;
  #watches = 0;

  constructor(role: RoleCommands<C>, options: DispatcherOptions, dispatcher: QueueingDeps<C>) {
    this.#role = role;
    this.#options = options;
    this.#dispatcher = dispatcher;
  }

  /** Postpones an EXEC, and returns true, if one of its keyless commands (such as PUBLISH) cannot run yet. */
  holds(client: C, { name }: CommandSpec): boolean {
    if (name !== 'exec') return false;
    const { connection, transaction } = client;
    const { queued, hasDenied } = transaction;
    if (hasDenied || needsSteps(queued)) return this.#holdsSteps(client);
    // An owner may publish the messages, which must not overtake earlier commands in other partitions (M4).
    return (
      this.#role.partitions?.() !== 1 &&
      queued.some(({ spec }) => isPublish(spec)) &&
      mayPublishAtOwner(queued) &&
      awaitsReplies(connection)
    );
  }

  #holdsSteps(client: C): boolean {
    const { connection, transaction } = client;
    // If the transaction publishes, wait for the client's earlier replies first. Otherwise its messages would wait for
    // those replies, which never come if the client disconnects. A change of functions must not overtake a call either.
    const mustFollow = transaction.queued.some(({ spec }) => isPublish(spec) || spec.name === 'function');
    if (mustFollow && awaitsReplies(connection)) return true;
    return transaction.queued.some(
      ({ spec, args }) => asksForChanges(spec, args) && this.#role.mustWait?.(client, spec, args) === true,
    );
  }

  /** Adds the command to the client's transaction. Returns false if the transaction does not take it. */
  queue(client: C, command: Queued): boolean {
    const { connection, transaction } = client;
    const { spec, args } = command;
    const { database } = connection;
    const { hasDenied } = transaction;
    const keys = transaction.isOpen ? this.#keysWithin(client, command) : undefined;
    this.#watches += 1;
    const taken = transaction.take(
      { spec, args, database, keys, selects: this.#selectedBy(command) },
      this.#watches,
      (slot) => this.#role.refusalToQueue?.(slot, transaction.firstKeys),
    );
    this.weigh(client);
    if (taken === undefined) return false;
    const step = withMessagesAtOwner(taken, this.#options.accounts.names);
    if (step.kind === 'reply') {
      connection.reply(step.reply);
      return true;
    }
    if (step.kind === 'execute') connection.stats?.keyCosts?.noteTransaction(args, commandsOf(step));
    if (step.kind === 'watches') {
      this.#watches += step.parts.length;
      this.#role.onWatches?.(client, step.parts);
    } else if (step.kind !== 'watch' && (hasDenied || needsSteps(commandsOf(step))))
      this.#runInSteps(client, step, hasDenied);
    else this.#runAtOnce(client, step);
    return true;
  }

  #runAtOnce(client: C, step: Exclude<Step, { readonly kind: 'reply' | 'watches' }>): void {
    const { connection, transaction } = client;
    const all = step.kind === 'watch' ? undefined : step.all;
    const finish =
      step.kind === 'watch'
        ? (theirs: Reply) => transaction.onWatched(step.watch, theirs)
        : all && this.#finishOf(client, all);
    // Reserve the reply's position before the commands run, so that messages the client publishes to itself follow it.
    if (step.kind === 'alone') connection.defer().answer(finish?.([]));
    else if (finish !== undefined && all?.some(concernsLaterCommands) === true)
      this.#finishFirst(client, step, finish);
    else this.#role.onTransaction(client, step, finish);
  }

  #runInSteps(client: C, step: Step & { readonly kind: 'execute' | 'alone' }, hasDenied: boolean): void {
    const { connection } = client;
    const { accounts, configuration: settings, scripts } = this.#options;
    new StepwiseExec(step, {
      connection,
      accounts,
      settings,
      scriptCache: scripts.scriptCache,
      databases: this.#role.databases(),
      hasDenied,
      clock: this.#options.clock,
      indexWaiters: this.#dispatcher.indexWaiters,
      isPaused: () => this.#dispatcher.pause.concerns(commandsOf(step)),
      isUserDeleted: () => this.#userNow(client) === undefined && client.connection.user !== undefined,
      watching: client.transaction.watching,
      subscribers: this.#dispatcher.subscribers,
      replyTo: (command) => this.#dispatcher.replyTo(client, command),
      run: (command) => this.#runQueued(client, command),
      send: (told) => {
        this.#role.onTransaction(client, told, undefined);
        this.#role.batchTaken(client);
      },
    }).start();
  }

  /** The dispatcher keeps the user of an open connection up to date, but not that of one that has closed. */
  #userNow({ connection }: C): C['connection']['user'] {
    const { user, isClosing } = connection;
    return isClosing && user !== undefined && user !== SERVER
      ? this.#options.accounts.users.get(user.name)
      : user;
  }

  /** Runs a queued command. Permissions are checked again, since earlier commands may have changed them. */
  #runQueued(client: C, { spec, args, database = 0 }: Queued): void {
    const { connection } = client;
    const place = { database, databases: this.#role.databases() };
    const user = this.#userNow(client) ?? connection.user;
    const denial = user && denialOf(user, spec, args, place);
    if (denial === undefined) this.#dispatcher.answer(client, spec, requestOf(args));
    else connection.reply(noLongerAllowed(denial.reason));
  }

  #finishOf(client: C, all: readonly Queued[]): Finish {
    const { subscribers, others } = this.#dispatcher;
    const finish = subscribers.finishOf(client.connection, all, (each) =>
      this.#dispatcher.replyTo(client, each),
    );
    return others?.finishOf(client.connection, all, finish) ?? finish;
  }

  /** The keys of a queued script. If it names none, these are the first keys that it uses (protocol, L6). */
  #keysWithin({ connection: { database, user } }: C, command: Queued): readonly Key[] | undefined {
    if (!isScript(command.spec)) return undefined;
    const writeSet = new WriteSet(
      nowhere(this.#options.clock.wall(), this.#role.databases()),
      database,
      user,
    );
    return this.#options.scripts.keysOf(command, writeSet);
  }

  /** The database that a SELECT names; undefined for other commands, or an invalid number. */
  #selectedBy({ spec, args: [, argument] }: Queued): number | undefined {
    if (!isSelect({ spec }) || argument === undefined) return undefined;
    const database = databaseFrom(argument, this.#role.databases());
    return database instanceof Failure ? undefined : database;
  }

  /** Runs a transaction, and holds the client's later commands back until its keyless ones have run, too. */
  #finishFirst(client: C, step: OwnerStep, finish: Finish): void {
    const exec = suspend(client.connection);
    this.#role.onTransaction(client, step, (theirs) => {
      const reply = finish(theirs);
      exec.resume();
      return reply;
    });
  }

  /** Updates the memory accounted to the client for its transaction and subscriptions. */
  weigh({ connection, transaction }: C): void {
    connection.keptBytes = transaction.weight + this.#dispatcher.subscribers.weightOf(connection);
  }
}

const isSelect = ({ spec }: Pick<Queued, 'spec'>): boolean => spec.name === 'select';

const WITHOUT_STATE: ReadonlySet<string> = new Set(['ping', 'echo', 'time']);

/** Whether a keyless command may change or show what the client's next one does, as SELECT and CLIENT SETNAME do. */
const concernsLaterCommands = ({ spec: { kind, name } }: Queued): boolean =>
  (kind === 'connection' || kind === 'server') && !WITHOUT_STATE.has(name);
