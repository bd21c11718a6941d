/** The gateway's interface: its options, its callbacks and its counters. */
import type { Accounts } from '../../redis/users/accounts.ts';
import type { UsersRequest } from '../../redis/users/change.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import type { Uncertainty } from '../../common/fault.ts';
import type { CountingDispatcher } from '../../redis/session/info/client-usage.ts';
import type { InfoSection } from '../../redis/session/info/info.ts';
import type { ServersShare } from '../../redis/session/io/process-info.ts';
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import type { RespHandler, RespLimits, RespServerOptions } from '../../redis/protocol/io/server.ts';
import type { Latencies } from '../../common/latencies.ts';
import type { CrossSlot } from '../../common/message/cross-slot.ts';
import type { Usage } from '../../common/message/usage.ts';
import type { Reply } from '../../common/reply.ts';
import type { PubSub } from '../../redis/pubsub/pubsub.ts';
import type { Interpreter } from '../../redis/scripting/interpreter.ts';
import type { LibrariesChange } from '../../redis/scripting/libraries.ts';
import type { Sentinel } from '../../redis/sentinel/sentinel.ts';
import type { Message } from '../../redis/pubsub/channels.ts';
import type { LocalSlave } from '../../redis/session/local-slave.ts';
import type { Settings } from '../../redis/session/config/settings.ts';
import type { Saving } from '../../redis/session/saving.ts';
import type { ClientPause } from '../../redis/session/client/client-pause.ts';
import type { Instant } from '../../common/time.ts';
import type { ClusterSettings, View } from '../../common/view.ts';
import type { GatewayName } from '../greeting.ts';
import type { Clock } from '../../common/runner.ts';
import type { DatasetState } from '../../redis/session/dataset-state.ts';

export interface GatewayCallbacks {
  /**
   * Answers `PIAZZA …`; `args` begin with that word. `by`: the user and the address of the client. Undefined if there is
   * no such command. A promise must not reject.
   */
  admin(args: readonly Buffer[], by: string): Reply | Promise<Reply | undefined> | undefined;
  /** Answers CLUSTER … and KEYRANGE, if the gateway is part of a slave. */
  readonly clusterReply?: (spec: CommandSpec, args: readonly Buffer[], database: number) => Reply;
  /** Changes the users. Resolves with the reason if that fails. Left out where they cannot be changed. */
  readonly changeUsers?: (request: UsersRequest, by: string) => Promise<string | undefined>;
  /** Like `changeUsers`, for the libraries of functions. */
  readonly changeLibraries?: (change: LibrariesChange, by: string) => Promise<string | undefined>;
  /** How many commands this process has answered without the gateway. INFO counts them, too. */
  commandsBeside?(): number;
  /** The load from other machines' clients. INFO leaves it out, because those machines count it. */
  ofServers?(): ServersShare | undefined;
  /** The sections of INFO that only this process has. */
  info(): readonly InfoSection[];
  /** How much longer than usual slaves may take to answer, because the machines are busy. */
  slackMs?(): number;
  /** When a slave was last known to be busy with long work. */
  busyAt?(): Instant;
  /** For the log: a client is told that the outcome of a write is not known. */
  uncertain?(what: Uncertainty): void;
  /** For the events: a client needs keys of several partitions together. */
  crossSlot?(news: CrossSlot): void;
  /** For the log: a connection to a slave has opened or closed. */
  linkChanged?(slave: SlaveId, open: boolean, why: string): void;
}

/** What a coordination server knows beyond the view. */
export interface ClusterFacts {
  readonly settings: ClusterSettings;
  readonly lost: readonly Partition[];
  /** What INFO says of the cluster. */
  readonly info: readonly InfoSection[];
  readonly slackMs: number;
}

/** A coordination server in the same process as a slave. With it, the slave's gateway takes every command. */
export interface Coordination extends Required<
  Pick<GatewayCallbacks, 'admin' | 'changeUsers' | 'changeLibraries'>
> {
  /** The users that the coordination server knew at its start. Undefined if it could not know them. */
  readonly users: readonly string[] | undefined;
  readonly facts: ClusterFacts;
  /** Called when `facts` has changed. */
  onFacts: () => void;
}

export interface GatewayOptions {
  readonly name: GatewayName;
  readonly host: string;
  /** 0: the system picks one. */
  readonly port: number;
  /** The peer port that CLUSTER NODES shows. */
  readonly peerPort: number;
  readonly settings: ClusterSettings;
  /**
   * Which slaves answer reads: the owner, or any member. This is ignored, and any member answers, if the replication
   * protocol makes follower reads as consistent as owner reads.
   */
  readonly readFrom: 'owner' | 'any';
  /** The slave in whose process the gateway runs. It answers the reads of the partitions that it holds. */
  readonly near?: SlaveId;
  /** Whether the gateway acts as one Redis, provided that the cluster has one partition. */
  readonly isStandalone?: boolean;
  /** Whether other machines also serve clients as the same standalone Redis. */
  readonly isOneOfSeveral?: boolean;
  /** If set, commands are passed to the slave `near` in-process while it is the owner. */
  readonly local?: LocalSlave | undefined;
  /** The clock for TIME and the like. Default: the system's. */
  readonly clock?: Clock;
  /** Left out where SENTINEL is not answered. */
  readonly sentinel?: Sentinel | undefined;
  /** Whether FLUSHALL may delete everything. If not, it is refused. */
  readonly allowFlush: boolean;
  /** Piazza's version. */
  readonly version: string;
  /** Implements SHUTDOWN. Omitted where clients cannot stop the process. */
  readonly shutDown?: ((why: string) => void) | undefined;
  /** Implements SAVE. Omitted where no dumps are written. */
  readonly saving?: Saving | undefined;
  /** The settings that CONFIG reads and changes. */
  readonly configuration: Settings;
  /** Shared with other dispatchers of the process. */
  readonly accounts: Accounts;
  /** Shared with other dispatchers of the process. */
  readonly dataset: DatasetState;
  /** The process's script interpreter, if other dispatchers share it. */
  readonly scripts?: Interpreter;
  /** The process's pub/sub. Without it, messages reach only the gateway's own clients. */
  readonly pubsub?: PubSub;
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
  /** Published messages that were dropped because a slave's backlog was full. */
  readonly messagesMissed: number;
}

/** The statistics of whichever part serves the client port: in `piazza-server`, that is the main thread. */
export interface OwnFigures {
  /** Undefined in a coordination server. */
  readonly slave: SlaveId | undefined;
  readonly usage: Usage;
  readonly gateway: GatewayCounters | undefined;
}

export interface Gateway {
  readonly port: number;
  /** Serves connections. */
  readonly handler: RespHandler;
  readonly counters: GatewayCounters;
  readonly dispatcher: CountingDispatcher & { readonly pause: ClientPause };
  /** The latencies of forwarded commands. The reader resets them after each sample. */
  readonly latencies: Latencies;
  /** Delivers a message to the gateway's clients. */
  deliver(message: Message): void;
  /** The `accounts` have changed. */
  usersChanged(): void;
  /** Refuses the queued commands that have never been sent to an owner. */
  withdraw(): void;
  updateView(view: View, unavailable: ReadonlySet<Partition>): void;
  /** Answers all open commands, within little more than a second, and closes all of its own connections. */
  close(): Promise<void>;
}

/** Whether a running gateway can go on under new settings. Those compared here are fixed for its lifetime. */
export const isServedAlike = (a: ClusterSettings, b: ClusterSettings): boolean =>
  a.partitions === b.partitions &&
  a.replication === b.replication &&
  a.requestTimeoutMs === b.requestTimeoutMs;
