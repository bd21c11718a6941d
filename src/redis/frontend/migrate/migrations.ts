/** Runs the MIGRATE commands of a dispatcher's clients (`migration.ts`). A migration blocks only its own client. */
import { Failure, type Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import type { BlockingClient, Router } from '../blocking/blocking-command.ts';
import { inDatabase } from '../../keyspace/database.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { sha1 } from '../../../common/util/sha1.ts';
import { requestOf } from '../../resp/request.ts';
import { decodeReply } from '../../resp/scanner.ts';
import {
  inBothPlaces,
  type MigrationReplies,
  migration,
  type MigrationRequest,
  type Args,
} from './migration.ts';
import { type MigrateOptions, migrateOptionsOf } from '../../commands/migrate/options.ts';
import { keptArgs } from '../../resp/kept-args.ts';
import { SuspendedCommand } from '../../resp/suspension/suspended-command.ts';
import { RetryQueue } from '../../resp/suspension/retry-queue.ts';

/** A connection to the target of a MIGRATE. */
export interface TargetConnection {
  /**
   * Sends commands. `hear` is called once, in a later turn. After a failure the connection is closed, and every further
   * call fails.
   */
  ask(commands: readonly Args[], timeoutMs: number, hear: (heard: MigrationReplies) => void): void;
  close(): void;
}

export type Dial = (host: string, port: number) => TargetConnection;

/** What MIGRATE needs of the process. */
export interface Migrating {
  readonly dial: Dial;
  /** The cluster's id; undefined until the server has joined its cluster. */
  readonly clusterId: () => string | undefined;
}

interface MigrationsDeps<C> extends Migrating {
  readonly clock: Clock;
  /** Whether CLIENT PAUSE is in force. */
  isPaused(): boolean;
  denialOf(client: C, spec: CommandSpec, args: readonly Buffer[]): Failure | undefined;
}

/** A step waits for as long as CLIENT PAUSE lasts, unless its connection ends. */
const PAUSE_DEADLINE = {
  ms: Infinity,
  error: new Failure('ERR the connection was closed during CLIENT PAUSE'),
};

/**
 * How long a connection is kept for the client's next MIGRATE, as in Redis. A new connection per key would exhaust the
 * ports.
 */
const KEPT_MS = 10_000;

interface Link {
  /** Identifies the target's address and the login. */
  readonly name: string;
  readonly target: TargetConnection;
  cancelClosing?: () => void;
}

type Hear = (heard: MigrationReplies) => void;

const linkNameOf = ({ host, port, login }: MigrateOptions): string =>
  [port, ...[Buffer.from(host), ...login].map((arg) => sha1(arg))].join(' ');

export class Migrations<C extends { readonly connection: BlockingClient; readonly isServer: boolean }> {
  readonly #router: Pick<Router<C>, 'ask'>;
  readonly #deps: MigrationsDeps<C>;
  readonly #paused: RetryQueue;
  /** Each client's connection to a target, if it has one. */
  readonly #links = new Map<BlockingClient, Link>();

  constructor(router: Pick<Router<C>, 'ask'>, deps: MigrationsDeps<C>) {
    this.#router = router;
    this.#deps = deps;
    this.#paused = new RetryQueue(deps.clock, PAUSE_DEADLINE);
  }

  /**
   * Starts a client's MIGRATE. Returns false for any other command. It also does so for a MIGRATE sent by a gateway:
   * the gateway runs that migration itself, and only asks the keys' owner for one of its steps.
   */
  takes(client: C, spec: CommandSpec, args: readonly Buffer[]): boolean {
    const isTaken = spec.name === 'migrate' && !client.isServer;
    if (isTaken) this.#begin(client, spec, keptArgs(args));
    return isTaken;
  }

  #begin(client: C, spec: CommandSpec, args: readonly Buffer[]): void {
    const { connection } = client;
    const { database } = connection;
    const options = migrateOptionsOf(args);
    if (options instanceof Failure) return connection.reply(options);
    const steps = migration(options, { database, clusterId: this.#deps.clusterId() });
    const ticket = connection.defer();
    const command = new SuspendedCommand(connection).guard(() => this.#deps.denialOf(client, spec, args));
    let hasSentKeys = false;
    const ask = (question: MigrationRequest): void => {
      if (question.to !== 'owner') {
        const { denial } = command;
        if (denial !== undefined)
          return go({ replies: [], failure: hasSentKeys ? inBothPlaces(denial) : denial });
        hasSentKeys ||= question.to === 'target';
        return this.#askTarget(connection, options, question, go);
      }
      const answer = (reply: Reply): void => go({ replies: [reply] });
      const own = { answer, answerRaw: (raw: Buffer) => answer(decodeReply(raw)) };
      this.#whenAllowed(connection, command, (error) => {
        if (error !== undefined) return answer(error);
        inDatabase(connection, database, () => this.#router.ask(client, spec, requestOf(question.args), own));
      });
    };
    const go = (heard: MigrationReplies): void => {
      if (command.isClosed) return;
      const next = steps.next(heard);
      if (next.done !== true) return ask(next.value);
      ticket.answer(next.value);
      this.#closeLater(connection);
      command.resume();
    };
    this.#links.get(connection)?.cancelClosing?.();
    go({ replies: [] });
    command.suspend();
  }

  /** Calls `then` when a step may dump or delete keys, or with the reason why it may not. */
  #whenAllowed(
    client: BlockingClient,
    command: SuspendedCommand,
    then: (error: Failure | undefined) => void,
  ): void {
    const isPaused = (): boolean => this.#deps.isPaused();
    if (!isPaused()) return then(command.denial);
    const since = this.#deps.clock.now();
    this.#paused.add({ client, since, isPaused, outlastsPause: true, denial: () => command.denial }, then);
  }

  /** Closes the connection to the target of a client that has disconnected. */
  forget(connection: BlockingClient): void {
    this.#close(connection);
  }

  #askTarget(
    connection: BlockingClient,
    options: MigrateOptions,
    { to, commands }: Exclude<MigrationRequest, { to: 'owner' }>,
    hear: Hear,
  ): void {
    const name = linkNameOf(options);
    const old = this.#links.get(connection);
    // Reuse the connection even if it has failed: a new one would not be logged in, or in the right database.
    const link = old?.name === name ? old : this.#open(connection, name, options);
    link.target.ask(commands, options.timeoutMs, (heard) => {
      // The target may have closed a cached connection while it was idle, so retry the handshake on a new one.
      const wasStale = heard.failure !== undefined && to === 'opening' && link === old;
      if (!wasStale || this.#links.get(connection) !== link) return hear(heard);
      this.#open(connection, name, options).target.ask(commands, options.timeoutMs, hear);
    });
  }

  #open(connection: BlockingClient, name: string, { host, port }: MigrateOptions): Link {
    this.#close(connection);
    const link = { name, target: this.#deps.dial(host, port) };
    this.#links.set(connection, link);
    return link;
  }

  #closeLater(connection: BlockingClient): void {
    const link = this.#links.get(connection);
    if (link !== undefined)
      link.cancelClosing = this.#deps.clock.after(KEPT_MS, () => this.#close(connection));
  }

  #close(connection: BlockingClient): void {
    const link = this.#links.get(connection);
    this.#links.delete(connection);
    link?.cancelClosing?.();
    link?.target.close();
  }
}
