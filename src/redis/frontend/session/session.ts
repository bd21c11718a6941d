/**
 * The context of connection and server commands such as CLIENT and INFO: the connection (`Session`) and its process
 * (`SessionDeps`).
 *
 * Both are interfaces, so that the gateway and the slaves can share the command handlers, and tests can pass plain
 * objects. Nothing here depends on sockets.
 */
import type { Accounts, AclClient } from '../../acl/accounts.ts';
import type { Reply } from '../../../common/reply.ts';
import type { Libraries } from '../scripting/libraries.ts';
import type { ScriptCache } from '../scripting/script-cache.ts';
import type { Sentinel } from '../sentinel/sentinel.ts';
import type { Client as InvalidationClient } from '../tracking/invalidation-queue.ts';
import type { ClientPause } from '../client/client-pause.ts';
import type { CommandStats } from '../info/command-stats.ts';
import type { HotKeys } from '../hot-keys/hot-keys.ts';
import type { InfoSection, Traffic } from '../info/info.ts';
import type { Settings } from '../../settings/settings.ts';
import type { LatencyMonitor } from '../info/latency-monitor.ts';
import type { OtherReports } from '../info/other-reports.ts';
import type { SlowLog } from '../info/slow-log.ts';
import type { Saving } from './saving.ts';
import type { Standalone } from './standalone.ts';
import type { Tracking } from '../tracking/tracking.ts';
import type { BlockedClients } from '../blocking/blocked-clients.ts';

/** The connection of a client, as far as commands can see and change it. */
export interface Session extends InvalidationClient, AclClient {
  readonly id: number;
  /** The version of RESP for the client's replies. */
  protocol: 2 | 3;
  /** The selected database. */
  database: number;
  /** Empty if the client has no name. */
  name: string;
  libName: string;
  libVersion: string;
  /** When the client connected, by the clock of `SessionDeps.nowMs`. */
  readonly openedAtMs: number;
  /** When the client's last command was handled, or when it connected if there was none. */
  readonly lastActiveAtMs: number;
  /** The bytes of unprocessed input, plus the memory of the client's transaction and subscriptions. */
  readonly inputBytes: number;
  /** The bytes of replies that have not been sent yet. */
  readonly outputBytes: number;
  /** The canonical name of the client's last command; empty before the first command. */
  lastCommand: string;
  commandCount: number;
  /** How many of the client's commands have no reply yet. */
  readonly pending: number;
  /** The bytes read from the client and written to it. */
  readonly traffic: Traffic;
  /** Whether the client connected to a read-only port. If so, it starts as READONLY, and its writes are refused. */
  readonly isForReads: boolean;
  /** The client accepts reads from replicas (READONLY). */
  readOnly: boolean;
  /** `CLIENT NO-EVICT` and `CLIENT NO-TOUCH` */
  isNoEvict: boolean;
  isNoTouch: boolean;
  /** Whether the client has sent `CLIENT CAPA redirect`, and whether it has sent READONLY explicitly. */
  takesRedirects?: boolean;
  hasSaidReadOnly?: boolean;
  /** The number of channels and patterns to which the client has subscribed. */
  subscriptions: number;
  /** How many of the next replies are not to be sent (CLIENT REPLY). */
  muted: number;
  /** Whether the connection takes no more commands, and will end once its replies are sent. */
  readonly isClosing: boolean;
  /** Closes the connection after all replies so far have been sent. */
  closeAfterReplies(): void;
  /** Closes the connection after the reply to the current command has been sent. */
  closeAfterThis(): void;
}

/** A client's transaction, subscription and tracking state, as shown by CLIENT LIST. */
export interface Standing {
  /** The numbers of channels, patterns and shard channels to which the client has subscribed. */
  readonly channels: number;
  readonly patterns: number;
  readonly shardChannels: number;
  /** How many commands are queued; undefined outside a transaction. */
  readonly queued: number | undefined;
  /** The size of the queued commands. `keptBytes` also includes the client's subscriptions. */
  readonly queuedBytes: number;
  readonly keptBytes: number;
  /** How many keys the client watches. */
  readonly watched: number;
  readonly isMonitor: boolean;
  /** Whether the client waits for an element, such as with BLPOP, or for the end of a pause. */
  readonly isWaiting: boolean;
  /** The flags of Redis for CLIENT TRACKING: `t`, `R` and `B`. */
  readonly tracking: string;
  /** The id of the client that receives this client's invalidations; 0 if not redirected, -1 if tracking is off. */
  readonly redirect: number;
}

/** The process that the client is connected to. */
export interface SessionDeps {
  /** The version of Piazza. */
  readonly version: string;
  readonly nowMs: number;
  /** How many databases there are; undefined if that is not known yet. */
  readonly databases: number | undefined;
  /** Whether the search commands are available. They need a cluster with a single partition. */
  readonly hasSearch?: boolean;
  /** Undefined until the server has joined its cluster. */
  readonly clusterId?: string | undefined;
  /** Set if the server acts as a standalone Redis; undefined at a cluster node. */
  readonly standalone: Standalone | undefined;
  /** The sections of INFO, in order, as this process sees them. They are only computed when a client asks. */
  info(): readonly InfoSection[];
  /** The other servers' statistics. Present only if several servers act as one Redis. */
  readonly otherReports?: OtherReports | undefined;
  /** All client connections of this process. */
  sessions(): Iterable<Session>;
  /** The client connection with this id. */
  sessionOf(id: number): Session | undefined;
  standingOf(session: Session): Standing;
  /** Undefined if this port does not act as a Sentinel. */
  readonly sentinel: Sentinel | undefined;
  /** Absent on servers that do not write dumps. */
  readonly saving?: Saving | undefined;
  readonly settings: Settings;
  readonly stats: CommandStats;
  readonly slowLog: SlowLog;
  readonly hotKeys: HotKeys;
  readonly latencyMonitor: LatencyMonitor;
  readonly pause: ClientPause;
  readonly tracking: Tracking;
  readonly blocked: BlockedClients;
  readonly accounts: Accounts;
  readonly scripts: ScriptCache;
  readonly libraries: Libraries;
}

/** The part of `SessionDeps` that a login needs. */
export type Entrance = Pick<SessionDeps, 'accounts' | 'nowMs' | 'standingOf'>;

/** `args` begins with the command's name and has passed `checkCommand`. */
export type SessionCommand = (args: readonly Buffer[], session: Session, deps: SessionDeps) => Reply;
