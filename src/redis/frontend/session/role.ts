/**
 * The interfaces that the dispatcher (`dispatcher.ts`) depends on: its clients, its options, and its "role", which is
 * the slave or gateway that it serves.
 */
import type { Slot, Key } from '../../../common/ids.ts';
import type { Failure, Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import type { CommitGroupLimits } from '../../../common/commit-group.ts';
import type { View } from '../../../common/view.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import type { Migrating } from '../migrate/migrations.ts';
import type { ReplyCapture } from '../connections/reply-capture.ts';
import type { Request } from '../../resp/request.ts';
import type { AcceptedLink, LinkConnection } from '../pubsub/accepted-link.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { Interpreter } from '../scripting/interpreter.ts';
import type { Sentinel } from '../sentinel/sentinel.ts';
import type { Accounts } from '../../acl/accounts.ts';
import type { Spectator } from '../pubsub/subscribers.ts';
import type { BlockingClient, Router } from '../blocking/blocking-command.ts';
import type { Sharding } from '../../../common/slot.ts';
import type { CommandContext } from '../../commands/context.ts';
import type { HotKeys } from '../hot-keys/hot-keys.ts';
import type { CommandStats } from '../info/command-stats.ts';
import type { InfoSection } from '../info/info.ts';
import type { Settings } from '../../settings/settings.ts';
import type { Stoppable, StoppingClient } from './shutdown.ts';
import type { Standalone } from './standalone.ts';
import type { OwnerStep, Transaction, WatchStep } from '../transactions/transaction.ts';
import type { DatasetState } from './dataset-state.ts';

export interface DispatcherConnection extends Spectator, BlockingClient, LinkConnection, StoppingClient {
  readonly context: CommandContext;
  /** Whether the next command may be handled now: the connection has not ended and is not held back. */
  readonly isOpen: boolean;
  /** The memory that the client's state takes between commands. A client that exceeds its limit is disconnected. */
  keptBytes: number;
  /** Set while the commands of a transaction run one by one. */
  replyCapture?: ReplyCapture | undefined;
  /** Called before a large reply to a read. Returns true if the command is held back instead, to run again later. */
  awaitsRoom?(bytes: number): boolean;
  /** From now on, the other end is told which errors a user has worded. */
  tellOrigins?(): void;
  /** Where the client's commands are counted when they are answered. */
  stats?: CommandStats | undefined;
  /** Called for a command that is refused before it gets here, because it is too large. */
  onOversized?: (() => void) | undefined;
}

export interface Client {
  readonly connection: DispatcherConnection;
  readonly transaction: Transaction;
  /** Whether the client is another server of the cluster. Such a client is never paused, listed or killed. */
  isServer: boolean;
  /**
   * Set if a server opened the connection on behalf of an HTTP client, such as the dashboard. The connection then lacks
   * a server's privileges.
   */
  isVisitor?: boolean;
  /** Set if the connection is a link of the pub/sub mesh, which carries frames instead of commands. */
  link?: AcceptedLink | undefined;
}

/** Whether the client may send the commands that are reserved for servers of the cluster. */
export const isFromServer = ({ connection, isVisitor }: Pick<Client, 'connection' | 'isVisitor'>): boolean =>
  connection.isFromServer && isVisitor !== true;

/**
 * Completes a transaction's reply: merges the partition owner's replies with those of the keyless commands, which run
 * locally. Called exactly once, even if the transaction is refused.
 */
export type Finish = (theirs: Reply) => Reply;

/** A client, or a script, that asks about the cluster. */
export interface Asking {
  readonly connection: Pick<DispatcherConnection, 'isForReads' | 'database'>;
}

/** A command that runs in the place of the one that the client has sent. */
export interface Restated {
  readonly spec: CommandSpec;
  readonly request: Request;
}

/**
 * What the slave and the gateway do differently. A command handler that returns nothing must itself reply, defer the
 * reply, or hold the client back, that is, pause its connection and retry the command later.
 */
export interface RoleCommands<C extends Client> extends Router<C> {
  /** Undefined until the first view arrives. */
  readonly view?: View | undefined;
  clientOf(connection: C['connection']): C;
  /** How many databases there are (`keyspace/database.ts`); undefined if that is not known yet. */
  databases(): number | undefined;
  /** How many partitions the cluster has; undefined if that is not known yet. */
  partitions?(): number | undefined;
  /** How the cluster divides its keys; undefined if that is not known yet. */
  sharding?(): Sharding | undefined;
  /** Whether clients can search here although there are several partitions. */
  searchesRing?(): boolean;
  /** The master and replicas, if this server acts as a standalone Redis. Undefined or absent at a cluster node. */
  standalone?(): Standalone | undefined;
  /** Holds the client back and returns true if keys of this batch must first come from the disk. */
  awaitsDisk?(client: C, requests: readonly Request[]): boolean;
  /** Called after each batch of commands. */
  batchTaken(client: C): void;
  closed(client: C): void;

  /** The command to run instead of this one; undefined if no rewriting is needed. */
  restated?(client: C, spec: CommandSpec, request: Request): Restated | undefined;
  /** Holds the client back and returns true if something else must happen before this command. */
  mustWait?(client: C, spec: CommandSpec, args: readonly Buffer[]): boolean;
  /** An error if this client may not send this command here. */
  refusalOf?(client: C, spec: CommandSpec, args: readonly Buffer[]): Failure | undefined;
  /** An error if commands on this slot cannot be queued for a transaction here. */
  refusalToQueue?(slot: Slot, keys: readonly Key[]): Failure | undefined;

  /** Commands on keys. */
  onKeys(client: C, spec: CommandSpec, request: Request): void;
  /** Returns true if the role runs this search command itself, as a ring's gateway does. */
  takesSearch?(client: C, spec: CommandSpec, args: readonly Buffer[]): boolean;
  /** Commands on all keys, such as SCAN and FLUSHALL. */
  onAllKeys(client: C, spec: CommandSpec, args: readonly Buffer[]): void;
  onTransaction(client: C, step: OwnerStep, finish: Finish | undefined): void;
  /** A WATCH of several partitions. Absent at servers whose transactions stay within one. */
  onWatches?(client: C, parts: readonly WatchStep[]): void;
  /** `PIAZZA subcommand …` */
  onPiazza(client: C, arg: Buffer, args: readonly Buffer[]): void;
  clusterReply(client: Asking, spec: CommandSpec, args: readonly Buffer[]): Reply;
  /** `ACL SETUSER`, `DELUSER`, `LOAD` or `SAVE` */
  onUsersChange(client: C, args: readonly Buffer[]): void;
  /** `FUNCTION LOAD`, `DELETE`, `FLUSH` or `RESTORE`. Absent on servers that cannot change libraries. */
  onLibrariesChange?(client: C, args: readonly Buffer[]): void;
}

export interface DispatcherOptions extends Pick<Stoppable, 'shutDown' | 'saving'> {
  /** The version of Piazza. */
  readonly version: string;
  /** Shared by all dispatchers of the process. */
  readonly configuration: Settings;
  readonly clock: Clock;
  /** The limits for batching concurrent writes (`common/commit-group.ts`). Defaults to the production limits. */
  readonly groupLimits?: CommitGroupLimits | undefined;
  /** How many commands have run inside others, which the dispatcher sees as one command each. */
  readonly batchedCommands?: () => number;
  /** Shared by all dispatchers of the process. */
  readonly accounts: Accounts;
  /** Shared by all dispatchers of the process. */
  readonly dataset: DatasetState;
  /** Shared by all dispatchers of the process. */
  readonly scripts: Interpreter;
  /** Shared by all dispatchers of the process. Absent if there are no other servers. */
  readonly pubsub?: PubSub | undefined;
  /** That of the process' first dispatcher, if this is a further one. */
  readonly hotKeys?: HotKeys | undefined;
  /** Whether CLIENT covers the clients of all servers, as it does at a gateway (`client/other-clients.ts`). */
  readonly coversAllClients?: boolean | undefined;
  /** Whether this server is one of several that act as a single Redis, which also add up their statistics and logs. */
  readonly isOneOfSeveral?: boolean | undefined;
  /** Whether the topology names this dispatcher's ports, so that each answers only for itself. */
  readonly isNode?: boolean | undefined;
  /** Answers SENTINEL commands. Absent on servers that do not support them. */
  readonly sentinel?: Sentinel | undefined;
  /** Answers the SYNC of `redis-cli --rdb`. Absent on servers that cannot make a backup. */
  readonly sendRdb?: ((connection: DispatcherConnection) => void) | undefined;
  /** The dependencies of MIGRATE. Absent if this server cannot connect to other servers. */
  readonly migrating?: Migrating | undefined;
  /** Returns a random number, 0 ≤ x < 1. */
  readonly random: () => number;
  /**
   * The sections for INFO. `commands` is the number of commands since the start, and `own` the sections of the
   * dispatcher.
   */
  info(commands: number, own: readonly InfoSection[]): readonly InfoSection[];
}
