/**
 * The messages between coordination servers. Each server opens a link to the peer port of every other, and sends a
 * `server-hello`:
 *
 *              a standby ── server-hello, hears, request ─► the leader
 *                        ◄── server-welcome, leads, view, lost, users, reply, and metadata log requests ──
 *
 * `hears` is a heartbeat. `request` and `reply` are the same as for slaves (`control.ts`). `leads`, `view`, `lost` and
 * `users` carry the cluster's state from the leader to the standbys, which use it to serve their own clients.
 */
import type { Address } from '../address.ts';
import { MEMBERS_MAX } from '../wire/configuration-check.ts';
import { U48_MAX } from '../wire/fields.ts';
import { flag, integer, list, optional, record, type RecordOf, type TypeOf, union } from '../wire/shape.ts';
import {
  count,
  lines,
  ms,
  name,
  partition,
  perPartition,
  phrase,
  port,
  slave,
  store,
  zone,
} from './control-fields.ts';
import { voter } from './control.ts';
import { usageReport } from './usage.ts';
import { epochHistory } from './value-shapes.ts';
import { view } from './view-shapes.ts';

/**
 * The interval between a server's heartbeats, and the silence after which it counts as down. Heartbeats are needed
 * because a failed host does not close its connections.
 */
export const SIGN_EVERY_MS = 2_000;
export const SILENCE_MS = 5_000;

/** How many files a server remembers. If it reads more while no leader hears it, it counts as joining anew. */
export const REVISIONS_MAX = 64;

/** The most sections of INFO, and the most lines in each. */
const INFO_MAX = 100;

const declaredLines = {
  /**
   * The ACL lines without redundant rules. Servers of all versions compare these lines to detect a changed config file.
   */
  lines,
  /** The ACL lines including redundant rules. Omitted if there are no such rules. */
  fullLines: optional(lines),
};

/**
 * The users that a server's options or config file declare: either the ACL lines of all users, or the ACL rules that
 * set the passwords of `default`.
 */
const declaredUsers = union({
  replace: declaredLines,
  set: { name, words: lines },
});
export type DeclaredUsers = TypeOf<typeof declaredUsers>;
export type DeclaredLines = Extract<DeclaredUsers, { kind: 'replace' }>;

/** Where clients and browsers reach a server. Its host is the address of the link. */
const serverPorts = {
  port,
  peerPort: port,
  httpPort: port,
  sentinelPort: optional(port),
  /** The host for clients, if it differs from the link's address. */
  advertise: optional(phrase),
};
export type ServerPorts = RecordOf<typeof serverPorts>;

/** Where clients find a server: `port` is that of its gateway. */
export type ServerFront = Address & Pick<ServerPorts, 'sentinelPort'>;

/** The last write of users into a server's file by Piazza itself, as by CONFIG REWRITE or ACL SAVE. */
const writtenUsers = record({
  /** A number that rises with each such write at this server. */
  id: count,
  /** What was written. Omitted if the file still has it. */
  users: optional(declaredUsers),
  /**
   * The version of the settings record whose users were written. Omitted if the server only followed a command at
   * another server.
   */
  savedAt: optional(count),
});
export type WrittenUsers = TypeOf<typeof writtenUsers>;

const serverHello = {
  ...serverPorts,
  /** Undefined if the sender's directory belongs to no cluster. */
  clusterId: optional(name),
  /** The epochs of the sender's metadata log. Omitted if it has no log. */
  history: optional(epochHistory),
  /** Identifies this run of the server. It changes with each restart. */
  start: name,
  /** The version of Piazza, for people. */
  version: phrase,
  /** The sender's replica of the metadata log. */
  voter,
  /**
   * True if the sender is the leader or is in contact with one (J9). Also true if it abstains from elections (U6), or
   * knows of the cluster only through slaves (J12).
   */
  isLed: flag,
  /** The slave that runs in the same process, if there is one. */
  beside: optional(slave),
  /** Omitted if the sender has no zone. */
  zone,
  /**
   * The name of the sender's gateway in the pub/sub mesh (`redis/mesh/mesh.ts`). Omitted if a slave runs in the same
   * process, since the sender then has no gateway.
   */
  meshName: optional(phrase),
  /** True if the sender is only a gateway: it has no vote, never leads, and declares no users (J16). */
  isGatewayOnly: optional(flag),
};

export const fromServer = union({
  'server-hello': serverHello,
  /**
   * The sender's declared users. Sent after `server-hello`, and whenever they change (S4). `users` is omitted if the
   * sender's options and config file declare none.
   */
  declares: {
    users: optional(declaredUsers),
    /** Rises with each declaration since the sender's start. */
    serial: count,
    /**
     * The ids of the sender's latest files, of which the last is `users`. A sender that lacks the id of its recorded
     * file was put back to a snapshot.
     */
    revisions: list(count, REVISIONS_MAX),
    written: optional(writtenUsers),
    /** Passwords, as `NAME HASH`, that Piazza was writing when it crashed. They are no edit if the file has them. */
    unsure: optional(lines),
  },
  /**
   * A heartbeat. `isLed`: see `ServerHello.isLed`, which this message updates (J9). `users`: the version of the ACL
   * users that it has applied (S1).
   */
  hears: {
    isLed: flag,
    users: count,
    /** See `ServerHello.history`. */
    history: optional(epochHistory),
    /** How much an overloaded leader extends its timeouts (U9). A standby sends 0, so as not to delay a failover. */
    slackMs: ms,
    /** Omitted if a slave in the same process reports the usage. */
    report: optional(record(usageReport)),
    /** Set while the sender's machine is stopping, and still needs the cluster for its last dump (F8). */
    isSaving: optional(flag),
    /** Set in the last heartbeat of a gateway that is being stopped, so that it is not taken for dead. */
    isStopping: optional(flag),
  },
});
export type FromServer = TypeOf<typeof fromServer>;
export type ServerHello = Extract<FromServer, { kind: 'server-hello' }>;

const infoPart = record({
  title: phrase,
  lines: list(record({ name: phrase, value: phrase }), INFO_MAX),
});
export type InfoPart = TypeOf<typeof infoPart>;

/** A coordination server's address, passed on to servers that have not connected to it yet. */
const serverPlace = record({ host: phrase, port, store });
export type ServerPlace = TypeOf<typeof serverPlace>;

export const toServer = union({
  /**
   * The reply to `server-hello` and `hears`. `store` is the replying server's store id, and `others` lists the other
   * servers that are connected to it. `info` holds the cluster's INFO sections, and is sent only by the leader. `entry`
   * is the replying server's address in the configured server list, if known.
   */
  'server-welcome': {
    store,
    others: list(serverPlace, MEMBERS_MAX),
    info: optional(list(infoPart, INFO_MAX)),
    entry: optional(phrase),
    /** See `ServerHello.isGatewayOnly`. */
    isGatewayOnly: optional(flag),
  },
  /** The sender leads under this term. Changes follow in `view` messages, as for slaves. */
  leads: { ...serverPorts, term: integer(0, U48_MAX), clusterId: name, view },
  /** The partitions without a living full replica. */
  lost: { partitions: perPartition(partition) },
});
export type ToServer = TypeOf<typeof toServer>;
