/** The gateway's interface: its options, its callbacks and its counters. */
import type { Message } from '../../common/pubsub.ts';
import type { Accounts } from '../../redis/acl/accounts.ts';
import type { UsersRequest } from '../../redis/acl/change.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import type { Uncertainty } from '../../common/fault.ts';
import type { CountingDispatcher } from '../../redis/frontend/info/client-usage.ts';
import type { HotKeys } from '../../redis/frontend/hot-keys/hot-keys.ts';
import type { InfoSection } from '../../redis/frontend/info/info.ts';
import type { ServersShare } from '../../redis/frontend/session/io/process-info.ts';
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import type {
  RespHandler,
  RespLimits,
  RespServerOptions,
} from '../../redis/frontend/connections/io/server.ts';
import type { Latencies } from '../../common/latencies.ts';
import type { Usage } from '../../common/message/usage.ts';
import type { Reply } from '../../common/reply.ts';
import type { PubSub } from '../../redis/frontend/pubsub/pubsub.ts';
import type { Interpreter } from '../../redis/frontend/scripting/interpreter.ts';
import type { LibrariesChange } from '../../redis/frontend/scripting/libraries.ts';
import type { Sentinel } from '../../redis/frontend/sentinel/sentinel.ts';
import type { LocalSlave } from '../../redis/frontend/session/local-slave.ts';
import type { Settings } from '../../redis/settings/settings.ts';
import type { Saving } from '../../redis/frontend/session/saving.ts';
import type { ClientPause } from '../../redis/frontend/client/client-pause.ts';
import type { Instant } from '../../common/time.ts';
import type { ClusterSettings, View } from '../../common/view.ts';
import type { GatewayName } from '../greeting.ts';
import type { Clock } from '../../common/runner.ts';
import type { DatasetState } from '../../redis/frontend/session/dataset-state.ts';
import type { RedisVersion } from '../../common/redis-version.ts';

export interface GatewayCallbacks {
  /**
   * Answers a `PIAZZA` admin command; `args[0]` is `PIAZZA`. `by` names the client's user and address. The result is
   * undefined for an unknown subcommand. A returned promise must not reject.
   */
  admin(args: readonly Buffer[], by: string): Reply | Promise<Reply | undefined> | undefined;
  /** Answers CLUSTER … and KEYRANGE, if the gateway is part of a slave. */
  readonly clusterReply?: (spec: CommandSpec, args: readonly Buffer[], database: number) => Reply;
  /** Changes the ACL users. Resolves with the reason if that fails. Omitted if this process cannot change users. */
  readonly changeUsers?: (request: UsersRequest, by: string) => Promise<string | undefined>;
  /** Like `changeUsers`, for the libraries of functions. */
  readonly changeLibraries?: (change: LibrariesChange, by: string) => Promise<string | undefined>;
  /** How many commands this process has answered without the gateway. INFO counts them, too. */
  commandsBeside?(): number;
  /** The load that other servers forward to this one. INFO excludes it, because those servers count it themselves. */
  ofServers?(): ServersShare | undefined;
  /** The sections of INFO that only this process has. */
  info(): readonly InfoSection[];
  /** How much longer than usual slaves may take to answer, because the hosts are overloaded. */
  slackMs?(): number;
  /** When a slave was last known to be busy with long work. */
  busyAt?(): Instant;
  /** Called for logging when a client gets an UNCERTAIN error (the outcome of its write is unknown). */
  uncertain?(what: Uncertainty): void;
  /** Called for logging when a connection to a slave has opened or closed. */
  linkChanged?(slave: SlaveId, open: boolean, why: string): void;
}

/** Cluster state that a coordination server has, but that is not part of the view sent to slaves. */
export interface ClusterFacts {
  readonly settings: ClusterSettings;
  readonly lost: readonly Partition[];
  /** The INFO sections about the cluster. */
  readonly info: readonly InfoSection[];
  readonly slackMs: number;
  /** The passwords that edits of this machine's file have replaced (`Accounts.superseded`). */
  readonly superseded: readonly string[];
}

/** A coordination server in the same process as a slave. It lets the slave's gateway handle admin commands too. */
export interface Coordination extends Required<
  Pick<GatewayCallbacks, 'admin' | 'changeUsers' | 'changeLibraries'>
> {
  /** The ACL users that the coordination server loaded at startup. Undefined if they were not available then. */
  readonly users: readonly string[] | undefined;
  /** The version of Redis in this machine's own metadata log, which counts until a leader is heard. */
  readonly redisVersion: RedisVersion;
  readonly facts: ClusterFacts;
  /** Called when `facts` has changed. */
  onFacts: () => void;
}

export interface GatewayOptions {
  readonly name: GatewayName;
  readonly host: string;
  /** The client port. If 0, the operating system picks one. */
  readonly port: number;
  /** Whether the topology names this gateway's port, which it does in a ring that has no other machine. */
  readonly isNode?: boolean;
  readonly settings: ClusterSettings;
  /**
   * Which slaves answer reads: the owner, or any member. This is ignored, and any member answers, if the replication
   * protocol makes follower reads as consistent as owner reads.
   */
  readonly readFrom: 'owner' | 'any';
  /** The slave in whose process the gateway runs. It answers the reads of the partitions that it holds. */
  readonly near?: SlaveId;
  /** Whether the gateway poses as a standalone Redis. */
  readonly isStandalone?: boolean;
  /** Whether gateways on other hosts also pose as this same standalone Redis. */
  readonly isOneOfSeveral?: boolean;
  /**
   * The in-process interface to the slave that `near` names. If set, commands bypass the network while that slave is
   * the owner.
   */
  readonly local?: LocalSlave | undefined;
  /** The clock for TIME and the like. Default: the system's. */
  readonly clock?: Clock;
  /** Implements SENTINEL. Omitted if this server does not support the command. */
  readonly sentinel?: Sentinel | undefined;
  /** Whether FLUSHALL may delete everything. If not, it is refused. */
  readonly allowFlush: boolean;
  readonly pipelineOrder: 'partition' | 'connection';
  /** Piazza's version. */
  readonly version: string;
  /** Implements SHUTDOWN. Omitted where clients cannot stop the process. */
  readonly shutDown?: ((why: string) => void) | undefined;
  /** Implements SAVE. Omitted where no dumps are written. */
  readonly saving?: Saving | undefined;
  /** The settings that CONFIG reads and changes. */
  readonly configuration: Settings;
  /** The ACL users, shared with the other dispatchers of the process. */
  readonly accounts: Accounts;
  /**
   * Whether a dump is being loaded or a live migration is under way. Shared with the other dispatchers of the process.
   */
  readonly dataset: DatasetState;
  /** The process's script interpreter, if other dispatchers share it. */
  readonly scripts?: Interpreter;
  /** The process's pub/sub. Without it, messages reach only the gateway's own clients. */
  readonly pubsub?: PubSub;
  /** The process's HOTKEYS, if another dispatcher has made it. */
  readonly hotKeys?: HotKeys;
  readonly callbacks: GatewayCallbacks;
  readonly limits?: Partial<RespLimits>;
  readonly sockets?: RespServerOptions['sockets'];
  readonly encryption?: RespServerOptions['encryption'];
  readonly log?: RespServerOptions['log'];
  /** If set, connections to slaves are encrypted. */
  readonly secret?: ClusterSecret | undefined;
}

export interface GatewayCounters {
  /** The number of commands that clients have sent. */
  readonly commands: number;
  /** The number of errors that forwarded commands were answered with, by `codeOf`. */
  readonly errors: ReadonlyMap<string, number>;
  /** Commands that wait until they can be sent. */
  readonly waiting: number;
  /** Commands that slaves have not answered yet. */
  readonly inFlight: number;
  readonly clients: number;
}

/** The statistics of the thread that serves the client port. In `piazza-server`, that is the main thread. */
export interface OwnStats {
  /** The id of the slave in this process. Undefined in a coordination server. */
  readonly slave: SlaveId | undefined;
  readonly usage: Usage;
  readonly gateway: GatewayCounters | undefined;
}

export interface Gateway {
  readonly port: number;
  /** Serves connections. */
  readonly handler: RespHandler;
  readonly counters: GatewayCounters;
  readonly usage: Pick<Usage, 'transactions'>;
  readonly dispatcher: CountingDispatcher & { readonly pause: ClientPause };
  /** The latencies of forwarded commands. Whoever samples them must reset them afterwards. */
  readonly latencies: Latencies;
  /** Delivers a message to the gateway's clients. */
  deliver(message: Message): void;
  /** Call this after `GatewayOptions.accounts` has changed. */
  usersChanged(): void;
  /** Refuses the queued commands that have never been sent to an owner. */
  withdraw(): void;
  updateView(view: View, unavailable: ReadonlySet<Partition>): void;
  /** Answers all open commands, within little more than a second, and closes all of its own connections. */
  close(): Promise<void>;
}

/**
 * Whether a running gateway can continue under new settings. A change to any setting compared here needs a new gateway.
 */
export const isServedAlike = (a: ClusterSettings, b: ClusterSettings): boolean =>
  a.partitions === b.partitions &&
  a.replication === b.replication &&
  a.requestTimeoutMs === b.requestTimeoutMs;
