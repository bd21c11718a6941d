/**
 * The dispatcher's ACL check: decides whether a client may run a command, and delays logins from a host that has tried
 * too many wrong passwords. The ACL rules are in `redis/acl`.
 */
import { piazzaSubcommandOf } from '../../resp/piazza/subcommands.ts';
import type { Accounts } from '../../acl/accounts.ts';
import type { Place } from '../../acl/databases.ts';
import type { User } from '../../keyspace/rights.ts';
import { SERVER } from '../../acl/user.ts';
import { type Denial, denialOfAbsent, denialOfOurs } from '../../acl/permission.ts';
import { hostIn } from '../../../common/address.ts';
import { carriedBy } from '../../resp/piazza/wrapped.ts';
import { checkCommand } from '../../commands/check.ts';
import { databaseFrom } from '../../keyspace/database.ts';
import { type CommandSpec, nameOf, specIn } from '../../commands/registry.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { readOnlyDuring } from '../../../common/move.ts';
import { describe } from '../client/client-line.ts';
import type { Session, SessionDeps } from './session.ts';
import type { Queued, Transaction } from '../transactions/transaction.ts';
import type { DatasetState } from './dataset-state.ts';
import { suspend, type Suspendable } from '../../resp/suspension/suspended-command.ts';

interface GuardedClient {
  readonly connection: Session & Suspendable;
  readonly transaction: Transaction;
}

type Server = Pick<SessionDeps, 'standingOf' | 'databases'>;

const QUEUED_LOG_INS_MAX = 4;

const manyLogIns = new Failure(`ERR a transaction can log in at most ${QUEUED_LOG_INS_MAX} times`);

const isAuth = (arg: Buffer): boolean => isKeyword(arg, 'auth');

const isLogIn = ({ name }: CommandSpec, args: readonly Buffer[]): boolean =>
  name === 'auth' || (name === 'hello' && args.some(isAuth));

/** The arguments of a queued command are unpacked at each access, so most are not looked at. */
const isQueuedLogIn = (queued: Queued): boolean =>
  queued.spec.kind === 'connection' && isLogIn(queued.spec, queued.args);

const loading = new Failure('LOADING Redis is loading the dataset in memory');

export class AclGuard {
  readonly #accounts: Accounts;
  readonly #dataset: DatasetState;
  readonly #clock: Clock;
  readonly #server: Server;
  /** Connections whose pending login has already been delayed, so that it is not delayed again when it is retried. */
  readonly #throttled = new Set<Session>();

  constructor(accounts: Accounts, dataset: DatasetState, clock: Clock, server: Server) {
    this.#accounts = accounts;
    this.#dataset = dataset;
    this.#clock = clock;
    this.#server = server;
  }

  /** Delays the command if it is a login from a host with too many failed logins. Returns whether it was delayed. */
  throttles(
    { connection, transaction }: Pick<GuardedClient, 'connection'> & Partial<GuardedClient>,
    spec: CommandSpec,
    args: readonly Buffer[],
  ): boolean {
    const logsIn =
      spec.name === 'exec' ? transaction?.queued.some(isQueuedLogIn) === true : isLogIn(spec, args);
    return logsIn && this.#throttles(connection);
  }

  /**
   * The error if a transaction has too many logins. They run together, so the delay after wrong passwords cannot slow
   * them down.
   */
  refusalOfLogIn(
    { transaction }: GuardedClient,
    spec: CommandSpec,
    args: readonly Buffer[],
  ): Failure | undefined {
    if (!transaction.isOpen || !isLogIn(spec, args)) return undefined;
    return transaction.queued.filter(isQueuedLogIn).length >= QUEUED_LOG_INS_MAX ? manyLogIns : undefined;
  }

  #throttles(connection: GuardedClient['connection']): boolean {
    if (this.#throttled.delete(connection)) return false;
    const waitMs = this.#accounts.throttle.waitMsOf(hostIn(connection.remoteAddress), this.#clock.wall());
    if (waitMs === 0) return false;
    this.#throttled.add(connection);
    const command = suspend(connection);
    this.#clock.after(waitMs, () => command.resume());
    return true;
  }

  /** The client's user after the users have changed. Undefined if the client has to log in (again). */
  userNow(connection: Session): User | undefined {
    return this.#accounts.userNow(connection);
  }

  forget(connection: Session): void {
    this.#throttled.delete(connection);
  }

  /**
   * The error if the client's user may not run this command. `database` defaults to that of the client's next command.
   */
  denialOf(
    client: GuardedClient,
    spec: CommandSpec,
    args: readonly Buffer[],
    database?: number,
  ): Failure | undefined {
    const { connection } = client;
    if (connection.user?.mayDoAll === true) return undefined;
    const denial = this.#accounts.denialOf(connection, spec, args, this.#placeOf(client, database));
    // Only queued commands pass a `database`, so the denial is logged for the EXEC that would run them.
    return denial && this.#errorFor(client, denial, database === undefined ? nameOf(spec, args) : 'exec');
  }

  #placeOf(client: GuardedClient, database = this.#nextDatabaseOf(client)): Place {
    return { database, databases: this.#server.databases };
  }

  /** The database of the client's next command, taking a queued SELECT into account. */
  #nextDatabaseOf({ connection, transaction }: GuardedClient): number {
    const last = transaction.queued.at(-1);
    const before = last?.database ?? connection.database;
    if (last?.spec.name !== 'select') return before;
    const selected = databaseFrom(last.args[1] ?? EMPTY, this.#server.databases);
    return selected instanceof Failure ? before : selected;
  }

  /** Like `denialOf`, but also refuses commands that no client may run while data is loading or being migrated. */
  refusalOf(
    client: GuardedClient,
    spec: CommandSpec,
    args: readonly Buffer[],
    database?: number,
  ): Failure | undefined {
    const { user } = client.connection;
    const denial = this.denialOf(client, spec, args, database);
    if (denial !== undefined) return denial;
    const { isLoading, move } = this.#dataset;
    if ((!isLoading && move === undefined) || user === SERVER) return undefined;
    const { flags } = specIn(spec, args);
    if (isLoading && !flags.includes('loading')) return loading;
    return move !== undefined && flags.includes('write') ? readOnlyDuring(move) : undefined;
  }

  /**
   * Rechecks a transaction's queued commands. As in Redis, a command that the user may no longer run fails
   * individually. Any other refusal aborts the whole transaction.
   */
  reviewQueued(client: GuardedClient): void {
    const { transaction } = client;
    const isRefused = ({ spec, args, database = 0 }: Queued): boolean =>
      this.refusalOf(client, spec, args, database) !== undefined;
    if (!transaction.queued.some(isRefused)) return;
    const { isLoading, move } = this.#dataset;
    if (isLoading || move !== undefined || client.connection.user === undefined) transaction.spoil();
    else transaction.hasDenied = true;
  }

  /** The error if the client's user may not run a command that Redis has and Piazza does not. */
  refusalOfAbsent(client: GuardedClient, args: readonly Buffer[]): Failure | undefined {
    const { user } = client.connection;
    return this.#errorFor(client, user && denialOfAbsent(user, args));
  }

  /** Whether `refusalOf` would refuse this connection nothing. */
  isUnrestricted({ user }: Session): boolean {
    return user?.mayDoAll === true && !this.#dataset.isLoading && this.#dataset.move === undefined;
  }

  /** The error if the client may not run `PIAZZA subcommand …`. */
  refusalOfOurs(client: GuardedClient, arg: Buffer, args: readonly Buffer[]): Failure | undefined {
    const { user } = client.connection;
    // Server handshakes are let through here; their handler verifies that the sender is a server.
    if (this.isUnrestricted(client.connection) || piazzaSubcommandOf(arg)?.isGreeting === true)
      return undefined;
    if (user === undefined) return this.#accounts.whyNobody();
    const carried = carriedBy(arg, args);
    if (carried === undefined)
      return this.#errorFor(
        client,
        denialOfOurs(user, `piazza|${arg.toString('latin1').toLowerCase()}`, this.#placeOf(client)),
      );
    const checked = checkCommand(carried);
    // An invalid wrapped command gets its error where it is run.
    return checked instanceof Failure ? undefined : this.refusalOf(client, checked.spec, carried);
  }

  #errorFor(
    { connection, transaction }: GuardedClient,
    denial: Denial | Failure | undefined,
    command?: string,
  ): Failure | undefined {
    if (denial === undefined || denial instanceof Failure) return denial;
    const nowMs = this.#clock.wall();
    return this.#accounts.refuse(denial, {
      context: transaction.isOpen ? 'multi' : 'toplevel',
      user: connection.user?.name ?? '',
      client: describe(connection, this.#server.standingOf(connection), nowMs, command ?? denial.object),
      nowMs,
    });
  }
}
