/**
 * The messages between coordination servers. Each server opens a link to the peer port of every other, and sends a
 * hello (`attend`):
 *
 *              a standby ── attend, hears, request ─► the leader
 *                        ◄── attended, leads, view, lost, users, reply, and metadata log requests ──
 *
 * `hears` is a heartbeat. `request` and `reply` are the same as for slaves (`control.ts`). `leads`, `view`, `lost` and
 * `users` carry the cluster's state from the leader to the standbys, which use it to serve their own clients.
 */
import type { Address } from '../address.ts';
import type { EpochHistory } from '../journal/forced-quorum.ts';
import type { Partition, SlaveId, StoreId } from '../ids.ts';
import type { WireView } from '../view.ts';
import type { VoterClaim } from './control.ts';
import type { UsageReport } from './usage.ts';

/**
 * The interval between a server's heartbeats, and the silence after which it counts as down. Heartbeats are needed
 * because a failed host does not close its connections.
 */
export const SIGN_EVERY_MS = 2_000;
export const SILENCE_MS = 5_000;

/** Where clients and browsers reach a server. Its host is the address of the link. */
export interface ServerPorts {
  readonly port: number;
  readonly peerPort: number;
  readonly httpPort: number;
  readonly sentinelPort?: number | undefined;
  /** The host for clients, if it differs from the link's address. */
  readonly advertise?: string | undefined;
}

/** Where clients find a server: `port` is that of its gateway. */
export type ServerFront = Address & Pick<ServerPorts, 'sentinelPort'>;

export interface ServerHello extends ServerPorts {
  readonly kind: 'attend';
  /** Undefined if the sender's directory belongs to no cluster. */
  readonly clusterId: string | undefined;
  /** The epochs of the sender's metadata log. Omitted if it has no log. */
  readonly history?: EpochHistory | undefined;
  /** Identifies this run of the server. It changes with each restart. */
  readonly start: string;
  /** The version of Piazza, for people. */
  readonly version: string;
  /** The sender's replica of the metadata log. */
  readonly keeper: VoterClaim;
  /**
   * True if the sender is the leader or is in contact with one (J9). Also true if it abstains from elections (U6), or
   * knows of the cluster only through slaves (J12).
   */
  readonly isLed: boolean;
  /** The slave that runs in the same process, if there is one. */
  readonly beside?: SlaveId | undefined;
  /** Omitted if the sender has no zone, and by the previous release. */
  readonly zone?: string | undefined;
  /**
   * The name of the sender's gateway in the pub/sub mesh (`redis/mesh/mesh.ts`). Omitted if a slave runs in the same
   * process, since the sender then has no gateway.
   */
  readonly meshName?: string | undefined;
}

export interface DeclaredLines {
  readonly kind: 'replace';
  /**
   * The ACL lines without redundant rules. Servers of all versions compare these lines to detect a changed config file.
   */
  readonly lines: readonly string[];
  /** The ACL lines including redundant rules. Omitted if there are no such rules, and by the previous release. */
  readonly fullLines?: readonly string[] | undefined;
}

/**
 * The users that a server's options or config file declare: either the ACL lines of all users, or the ACL rules that
 * set the passwords of `default`.
 */
export type DeclaredUsers =
  | DeclaredLines
  | { readonly kind: 'set'; readonly name: string; readonly words: readonly string[] };

/** The last write of users into a server's file by Piazza itself, as by CONFIG REWRITE or ACL SAVE. */
export interface WrittenUsers {
  /** A number that rises with each such write at this server. */
  readonly id: number;
  /** What was written. Omitted if the file still has it. */
  readonly users?: DeclaredUsers | undefined;
  /**
   * The version of the settings record whose users were written. Omitted if the server only followed a command at
   * another server.
   */
  readonly savedAt?: number | undefined;
}

export type FromServer =
  | ServerHello
  /**
   * The sender's declared users. Sent after `attend`, and whenever they change (S4). `users` is omitted if the sender's
   * options and config file declare none.
   */
  | {
      readonly kind: 'declares';
      readonly users?: DeclaredUsers | undefined;
      /** Rises with each declaration since the sender's start. */
      readonly serial: number;
      /**
       * The ids of the sender's latest files, of which the last is `users`. A sender that lacks the id of its recorded
       * file was put back to a snapshot.
       */
      readonly revisions: readonly number[];
      readonly written?: WrittenUsers | undefined;
      /** Passwords, as `NAME HASH`, that Piazza was writing when it crashed. They are no edit if the file has them. */
      readonly unsure?: readonly string[] | undefined;
    }
  /**
   * A heartbeat. `isLed`: see `ServerHello.isLed`, which this message updates (J9). `users`: the version of the ACL
   * users that it has applied (S1).
   */
  | {
      readonly kind: 'hears';
      readonly isLed: boolean;
      readonly users: number;
      /** See `ServerHello.history`. */
      readonly history?: EpochHistory | undefined;
      /** How much an overloaded leader extends its timeouts (U9). A standby sends 0, so as not to delay a failover. */
      readonly slackMs?: number | undefined;
      /** Omitted if a slave in the same process reports the usage. */
      readonly report?: UsageReport | undefined;
      /** Set while the sender's machine is stopping, and still needs the cluster for its last dump (F8). */
      readonly isSaving?: boolean | undefined;
    };

/** A coordination server's address, passed on to servers that have not connected to it yet. */
export interface ServerPlace extends Address {
  readonly store: StoreId;
}

export interface InfoPart {
  readonly title: string;
  readonly lines: readonly { readonly name: string; readonly value: string }[];
}

export type ToServer =
  /**
   * The reply to `attend` and `hears`. `store` is the replying server's store id, and `others` lists the other servers
   * that are connected to it. `info` holds the cluster's INFO sections, and is sent only by the leader. `entry` is the
   * replying server's address in the configured server list, if known.
   */
  | {
      readonly kind: 'attended';
      readonly store: StoreId;
      readonly others: readonly ServerPlace[];
      readonly info?: readonly InfoPart[] | undefined;
      readonly entry?: string | undefined;
    }
  /** The sender leads under this term. Changes follow in `view` messages, as for slaves. */
  | ({
      readonly kind: 'leads';
      readonly term: number;
      readonly clusterId: string;
      readonly view: WireView;
    } & ServerPorts)
  /** The partitions without a living full replica. */
  | { readonly kind: 'lost'; readonly partitions: readonly Partition[] };
