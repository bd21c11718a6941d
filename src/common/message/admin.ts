/**
 * The `PIAZZA` commands for observers and operators of a cluster, and the exact form of the replies.
 *
 * They are sent over RESP. These return a bulk string with JSON:
 *
 *   PIAZZA STATUS           → Status          the gateway only
 *   PIAZZA WHERE key        → Where           any process that knows the view
 *   PIAZZA KEYRANGE         → KeyRange[]      neighbours with the same owner are merged; no replicas
 *   PIAZZA KEYRANGE_READ    → KeyRange[]      neighbours with the same members are merged
 *                                             (for people there are KEYRANGE and KEYRANGE_READ, at slaves too)
 *   PIAZZA RING             → RingPicture     the gateway only
 *   PIAZZA EVENTS [since]   → ClusterEvent[]  the gateway only; events with a number above `since`, oldest first
 *
 * One command does not return JSON, because values are bytes:
 *
 *   PIAZZA SCAN cursor count → [cursor, [key, value, expiresAtMs, key, value, expiresAtMs, …]]
 *
 * A cursor is an opaque string. The scan begins with "0", and ends when the reply has the cursor "0". Keys are ordered
 * by partition. A page has about `count` keys and may be empty. It exceeds 16 MiB by one value at most. `expiresAtMs`
 * is in milliseconds since 1970; 0 means that the key never expires. While a partition is lost, the scan fails: an
 * export must not leave out keys silently.
 *
 * A backup reads snapshots of the slaves with `PIAZZA SNAPSHOT`, an internal command that may change between versions
 * (`slave/serving/backup/snapshots.ts`). A finished backup is reported to the leader with `PIAZZA SNAPSHOT DONE`.
 *
 * Only the gateway accepts the following admin commands. `+OK` means that the work has been accepted and continues in
 * the background; the status and the events show its progress. `-ERR` gives the reason why nothing was done:
 *
 *   PIAZZA DRAIN id         the slave hands over everything that it holds, leaves the cluster and exits
 *   PIAZZA FORGET id        removes a dead slave that will not return
 *   PIAZZA FORFEIT partition [partition …] YES-LOSE-DATA
 *                           lost partitions start again, empty
 *
 * The decoders accept any text, and return undefined if it is not valid. They keep fields that they do not know, so
 * older clients can read the replies of newer servers. The types that the library exports are written out as
 * interfaces, since users read them; the others follow from their shapes.
 */
import { type Hold, holds } from './holds.ts';
import type { Waiting } from '../text/waiting-text.ts';
import {
  flag,
  list,
  number,
  oneOf,
  optional,
  record,
  REFUSED,
  type Shape,
  text,
  type TypeOf,
} from '../wire/shape.ts';
import { type Maxmemory, maxmemory } from '../maxmemory.ts';
import type { Move } from '../move.ts';
import { move } from './value-shapes.ts';
import { type ArchiveStatus, archiveStatusShape } from './archive.ts';
import { decoderOf } from './json.ts';
import { type WriteTimes, writeTimes } from './trace.ts';
import { type DatabaseCount, databaseCounts } from './database-count.ts';
import { type IndexSummary, indexSummary } from './index-summary.ts';
import { type UncertainCount, uncertainCounts } from './uncertain-count.ts';
import { type Usage, usage } from './usage.ts';
import { type Sickness, SICKNESSES } from './health.ts';
import type { PhrasePart } from '../text/phrase.ts';
import type { SlotRules } from '../slot-rules.ts';
import { together } from './slot-rules.ts';

export type ClusterState = 'healthy' | 'healing' | 'degraded' | 'unavailable';

export type SlaveState = 'joining' | 'alive' | 'suspect' | 'dead' | 'draining';

/** The partition and key counts of either the partitions that a slave owns, or those that it follows. */
export interface TableCount {
  readonly partitions: number;
  readonly keys: number;
}

export interface SlaveStatus {
  readonly id: string;
  readonly pid: number;
  /** The host:port for clients. */
  readonly address: string;
  /** The host:port for other slaves. */
  readonly peerAddress: string;
  readonly state: SlaveState;
  /**
   * What is left of `--rejoin-grace`. Set only while the slave is dead and its replicas are not yet rebuilt elsewhere.
   */
  readonly graceLeftMs?: number;
  /** Set after the slave was refused because it has writes that the cluster lacks. */
  readonly hasOtherHistory?: boolean;
  /** What is wrong with the slave's machine. Omitted if no problem is known. */
  readonly sick?: Sickness;
  /** Set while a write to the slave's disk hangs. */
  readonly isHung?: boolean;
  /** Left out if the slave has no zone. */
  readonly zone?: string;
  /** The slave's version of Piazza. Omitted until it has registered with this coordination server. */
  readonly version?: string;
  /** The partitions that the slave owns. */
  readonly own: TableCount;
  /** The counts of owned keys in databases other than 0. Omitted if there are none. */
  readonly ownElsewhere?: readonly DatabaseCount[];
  /** The partitions that the slave follows, as a replica that is not the owner. */
  readonly previous: TableCount;
  /** How late the slave's event loop was, in ms, when it last reported. */
  readonly lag?: number;
  /** The commands that the slave has answered since it started. */
  readonly commands?: number;
  readonly durability?: 'fsync' | 'os';
  /** `low`: the disk is almost full, and the slave refuses writes that need more space. */
  readonly space?: 'ok' | 'low';
  /** Set while the slave's data is damaged: the first finding, and the partitions known to be affected. */
  readonly damage?: { readonly why: string; readonly partitions: readonly number[] };
  /**
   * When the slave last finished a full scrub, in milliseconds since 1970 by its clock. Omitted before the first pass.
   */
  readonly scrubbedAt?: number;
  /** The slave's copies of the search indexes. Omitted if it has none. */
  readonly indexes?: IndexSummary;
  /** The durations of the writes that the slave has handled as owner, since it started. */
  readonly writeTimes?: WriteTimes;
  /** How often the slave has answered its own clients with UNCERTAIN, since it started. */
  readonly uncertain?: readonly UncertainCount[];
  /** The resource usage of the slave's process. Omitted without a recent report. */
  readonly usage?: Usage;
}

/** A partition without a live member that has all of its data, and the slaves that could bring it back. */
export interface LostPartition {
  readonly partition: number;
  readonly slaves: readonly string[];
}

export interface Healing {
  /** The number of partitions that are being copied or are changing owner at this moment. */
  readonly partitions: number;
  /** The bytes of keys and values copied to new replicas since this recovery began, as last reported by the slaves. */
  readonly copiedBytes: number;
  /** The rate over the last few seconds. */
  readonly bytesPerSecond: number;
}

/** The reply to `PIAZZA STATUS` and HTTP `/status`, and the output of `piazza-client status --json`. */
export interface Status {
  readonly epoch: number;
  readonly replication: string;
  /** How many slaves should hold each key, the owner included. */
  readonly replicas: number | 'all';
  readonly partitions: number;
  /** The slot rules. Omitted if there are none. */
  readonly together?: SlotRules | undefined;
  readonly state: ClusterState;
  readonly slaves: readonly SlaveStatus[];
  readonly healing: Healing;
  /** How many partitions are unavailable or read-only now. */
  readonly waiting: Waiting;
  /** The failovers that are waiting for missing replicas. Omitted if there are none. */
  readonly holds?: readonly Hold[];
  /**
   * How many partitions have a serving owner, but too few replicas to acknowledge a write. Omitted if there are none.
   */
  readonly withoutWrites?: number;
  /** Present and not empty if `state` is `unavailable`, unless no partition has been created yet. */
  readonly lost?: readonly LostPartition[];
  /** Partitions whose replicas hold different data, without a majority. Left out if there are none. */
  readonly diverged?: readonly DivergedPartition[];
  /**
   * With several partitions: the pairs of slaves whose link loses packets, although neither slave is marked `sick`.
   * Omitted if there are none.
   */
  readonly lossyLinks?: readonly (readonly string[])[];
  readonly coordination: Coordination;
  /** The state of the metadata log's voters. */
  readonly journal: QuorumStatus;
  /** The format in which the slaves store their data (docs/internals/formats.md). */
  readonly level?: number;
  readonly machines: readonly MachineStatus[];
  /** The servers of `--gateway-only` that were lost within the last day, and not stopped. Omitted if there are none. */
  readonly deadGateways?: readonly DeadGateway[];
  readonly safety: Safety;
  /** Like `safety`, for the loss of a zone. Omitted unless a server or a slave has a zone. */
  readonly zoneSafety?: Safety;
  /**
   * The number of keys in all databases, not counting replicas. Omitted until the owner of every partition has
   * reported.
   */
  readonly keys?: number | undefined;
  /** When the last complete backup finished, in milliseconds since 1970 by the leader's clock; 0: never. */
  readonly lastBackupAt: number;
  /** The state of continuous archiving. Omitted unless `piazza-archive` has reported. */
  readonly archive?: ArchiveStatus;
  /** The memory limit and eviction policy. Omitted if there is no limit. */
  readonly maxmemory?: Maxmemory;
  /**
   * Set while a new cluster is choosing which host's Redis data files to load, or loading them. Clients get LOADING.
   */
  readonly dump?: 'choosing' | 'loading';
  /** The live migration from or to a Redis, if one is in progress. Clients may not write during it. */
  readonly move?: Move;
  /** Omitted while the active users match what every server's options and config files declare. */
  readonly users?: UsersStatus;
}

/** Where a key is stored: the reply to `PIAZZA WHERE key`. */
export interface Where {
  /** The key, as UTF-8 text. */
  readonly key: string;
  readonly slot: number;
  readonly partition: number;
  /** The epoch of the partition's configuration. */
  readonly epoch: number;
  /** The id of the owning slave. Omitted while the partition has no serving owner. */
  readonly owner?: string;
  /** The other members, in ring order. */
  readonly copies: readonly string[];
}

export interface DeadGateway {
  /** The host:port for clients. */
  readonly address: string;
  /** How long ago its link ended. */
  readonly sinceMs: number;
}

export interface DivergedPartition {
  readonly partition: number;
  /** The members that were compared, the owner first. */
  readonly slaves: readonly string[];
}

export interface Place {
  readonly id: string;
  /** The host:port for clients. */
  readonly address: string;
}

/** A range of slots with the same owner: an element of the replies to `PIAZZA KEYRANGE` and `KEYRANGE_READ`. */
export interface KeyRange {
  readonly firstSlot: number;
  /** Inclusive. */
  readonly lastSlot: number;
  /** The number of partitions in the range. */
  readonly partitions: number;
  /** `owner` and `address` are omitted if no slave may answer for the range. */
  readonly owner?: string;
  readonly address?: string;
  /** For KEYRANGE_READ, the other slaves that can be read after READONLY, in ring order. Empty for KEYRANGE. */
  readonly copies: readonly Place[];
}

export interface RingSeat {
  /** A point on the ring where a slave has a token, 0 ≤ token < 2³². */
  readonly token: number;
  readonly slave: string;
}

export interface RingSlave extends Place {
  readonly state: SlaveState;
}

/** The data for a picture of the ring: the reply to `PIAZZA RING`. */
export interface RingPicture {
  readonly epoch: number;
  readonly partitions: number;
  readonly replicas: number | 'all';
  /** Sorted by id. */
  readonly slaves: readonly RingSlave[];
  /** Sorted by token. */
  readonly tokens: readonly RingSeat[];
  /** For each partition, in order, the index of its owner in `slaves`; -1 if no slave may answer for it. */
  readonly owners: readonly number[];
}

/** Something that happened in the cluster, and why. */
export interface ClusterEvent {
  /** Events are numbered from 1 without gaps, and no number is ever used again. */
  readonly number: number;
  /** Milliseconds since 1970, by the clock of the coordination server. */
  readonly at: number;
  readonly level: 'info' | 'warn';
  /** An `EventKind`. Newer servers may send others. */
  readonly kind: string;
  /** A sentence for people. */
  readonly text: string;
  /** The fields from which `text` is rendered. Left out for a plain text, and in events that old releases stored. */
  readonly parts?: readonly PhrasePart[];
  /** Why a slave was refused, in short, for diagnostics. */
  readonly brief?: string;
  /** Left out if the event does not concern a particular slave. */
  readonly slave?: string;
  /** The client HOST:PORT of a refused slave, which the status may not list. Events that old releases stored lack it. */
  readonly address?: string;
  /** The reason, for a slave that was declared dead. */
  readonly why?: string;
  /** The `EventCause` of a slave's death or refusal, if any applies. Events that old releases stored lack it. */
  readonly cause?: string;
  /** When an event with a duration began and ended, in milliseconds since 1970. */
  readonly since?: number;
  readonly until?: number;
  /** For an event about partitions, the number of affected partitions per slave. */
  readonly shares?: Shares;
  /** The previous owner, if a single partition has changed owner. Events that old releases stored lack it. */
  readonly previousOwner?: string;
}

/** The causes of events. Programs rely on these words, so they must not change. */
export type EventCause = 'exited' | 'udp' | 'disk' | 'other-cluster' | 'clone' | 'other-history';

export type Shares = Readonly<Record<string, number>>;

/** The kinds of events. Programs rely on these words, so they must not change. */
export type EventKind =
  | 'started'
  | 'founded'
  | 'registered'
  | 'returned'
  | 'refused'
  | 'suspected'
  | 'heard'
  | 'declared-dead'
  | 'disk-failed'
  | 'damaged'
  | 'rebuilding'
  | 'sick'
  | 'well'
  | 'diverged'
  | 'fenced'
  | 'promoted'
  | 'handed-over'
  | 'copying'
  | 'copied'
  | 'not-copied'
  | ClusterState
  | 'lost'
  | 'found-again'
  | 'draining'
  | 'drained'
  | 'stepped-down'
  | 'forgotten'
  | 'veto'
  | 'forfeited'
  | 'slot-rules'
  | 'server-down'
  | 'server-up'
  | 'login-refused'
  // Only events that old releases stored have these two kinds.
  | 'upgraded'
  | 'cross-slot'
  | 'archive-gap'
  | 'ordered';

const phrase = text(Number.MAX_SAFE_INTEGER);
const count = number(-Number.MAX_VALUE, Number.MAX_VALUE);
const shares: Shape<Shares> = (value) =>
  typeof value === 'object' && value !== null && Object.values(value).every((one) => typeof one === 'number')
    ? (value as Shares) // Each value was just checked.
    : REFUSED;
const all = <T>(shape: Shape<T>): Shape<readonly T[]> => list(shape, Number.MAX_SAFE_INTEGER);
const replicas: Shape<number | 'all'> = (value) => (value === 'all' ? value : count(value));
const slaveState = oneOf('joining', 'alive', 'suspect', 'dead', 'draining');
const table = record<TableCount>({ partitions: count, keys: count });
const place = record<Place>({ id: phrase, address: phrase });

const slaveStatus = record<SlaveStatus>({
  id: phrase,
  pid: count,
  address: phrase,
  peerAddress: phrase,
  state: slaveState,
  sick: optional(oneOf(...SICKNESSES)),
  isHung: optional(flag),
  graceLeftMs: optional(count),
  hasOtherHistory: optional(flag),
  zone: optional(phrase),
  version: optional(phrase),
  own: table,
  ownElsewhere: optional(databaseCounts),
  previous: table,
  lag: optional(count),
  commands: optional(count),
  durability: optional(oneOf('fsync', 'os')),
  space: optional(oneOf('ok', 'low')),
  damage: optional(record<NonNullable<SlaveStatus['damage']>>({ why: phrase, partitions: all(count) })),
  scrubbedAt: optional(count),
  indexes: optional(indexSummary),
  writeTimes: optional(writeTimes),
  uncertain: optional(uncertainCounts),
  usage: optional(usage),
});

/** A coordination server. */
const server = record({
  /** The host:port for slaves and other coordination servers. */
  address: phrase,
  state: oneOf('leads', 'standby', 'gateway', 'down'),
  /** The server's version of Piazza. Omitted while the server is down. */
  version: optional(phrase),
  /** In a `piazza-server`, the id of the slave in the same process. That slave's `usage` covers the whole process. */
  slave: optional(phrase),
  /** Omitted if the server has no zone. */
  zone: optional(phrase),
  usage: optional(usage),
});
export type ServerStatus = TypeOf<typeof server>;
export type ServerState = ServerStatus['state'];

const parts = optional(
  all(record<PhrasePart>({ text: phrase, isName: optional(flag), oneRedis: optional(phrase) })),
);

/** Whether the cluster would stay available, without data loss, if any one machine (or zone) failed now. */
const safety = record({
  isSafe: flag,
  /** Why the cluster is not safe. */
  why: optional(phrase),
  /** The fields from which `why` is rendered. */
  parts,
});
export type Safety = TypeOf<typeof safety>;

/** The programs on one machine, which fail together. */
const machine = record({
  /** For a `piazza-server`, its client host:port. If slaves and coordination servers run separately, just the host. */
  address: phrase,
  servers: all(server),
  /** The ids of the slaves. */
  slaves: all(phrase),
});
export type MachineStatus = TypeOf<typeof machine>;

const coordination = record({
  pid: count,
  uptimeMs: count,
  /** The server's version of Piazza. */
  version: phrase,
});
export type Coordination = TypeOf<typeof coordination>;

/** The state of the voters: the replicas of the coordination servers' metadata log. */
const quorum = record({
  /** The coordination server that leads, if there are several. */
  leader: optional(phrase),
  /** The reachable voters: slaves and coordination servers. */
  keepers: all(phrase),
  /** The number of unreachable voters. */
  away: count,
  /**
   * The voters without which there would be no quorum. If such a voter's directory is lost now (or its host, in a
   * cluster of several hosts), the cluster cannot be reconfigured until other voters return.
   */
  critical: all(phrase),
  hasMachines: optional(flag),
  /** Why the cluster cannot be reconfigured at present. Omitted if it can. */
  trouble: optional(phrase),
  /**
   * When this server last had contact with a leader, in milliseconds since 1970. Set only with `trouble`, and only if
   * known.
   */
  lastContactAt: optional(count),
});
export type QuorumStatus = TypeOf<typeof quorum>;

/** How the active ACL users compare with those that the coordination servers' options and config files declare. */
const users = record({
  /** The servers, grouped so that all servers in a group declare the same users. */
  groups: all(all(phrase)),
  /** Whether the users were changed at runtime, so that they differ from the declared users. */
  isOverridden: flag,
  /** Whether all servers declare the same users, but a later save or edit has others. Left out if not. */
  areFilesOutdated: optional(flag),
});
export type UsersStatus = TypeOf<typeof users>;

const status = record<Status>({
  epoch: count,
  replication: phrase,
  replicas,
  partitions: count,
  together,
  state: oneOf('healthy', 'healing', 'degraded', 'unavailable'),
  slaves: all(slaveStatus),
  healing: record<Healing>({
    partitions: count,
    copiedBytes: count,
    bytesPerSecond: count,
  }),
  holds: optional(holds),
  waiting: record<Waiting>({ partitions: count, readOnly: count, sinceMs: count, isPlanned: optional(flag) }),
  withoutWrites: optional(count),
  lost: optional(all(record<LostPartition>({ partition: count, slaves: all(phrase) }))),
  diverged: optional(all(record<DivergedPartition>({ partition: count, slaves: all(phrase) }))),
  lossyLinks: optional(all(all(phrase))),
  coordination,
  journal: quorum,
  level: optional(count),
  machines: all(machine),
  deadGateways: optional(all(record<DeadGateway>({ address: phrase, sinceMs: count }))),
  safety,
  zoneSafety: optional(safety),
  keys: optional(count),
  lastBackupAt: count,
  archive: optional(archiveStatusShape),
  maxmemory: optional(maxmemory),
  dump: optional(oneOf('choosing', 'loading')),
  move: optional(move),
  users: optional(users),
});
const where = record<Where>({
  key: phrase,
  slot: count,
  partition: count,
  epoch: count,
  owner: optional(phrase),
  copies: all(phrase),
});
const keyRange = record<KeyRange>({
  firstSlot: count,
  lastSlot: count,
  partitions: count,
  owner: optional(phrase),
  address: optional(phrase),
  copies: all(place),
});
const ring = record<RingPicture>({
  epoch: count,
  partitions: count,
  replicas,
  slaves: all(record<RingSlave>({ id: phrase, address: phrase, state: slaveState })),
  tokens: all(record<RingSeat>({ token: count, slave: phrase })),
  owners: all(count),
});
const event = record<ClusterEvent>({
  number: count,
  at: count,
  level: oneOf('info', 'warn'),
  kind: phrase,
  text: phrase,
  parts,
  brief: optional(phrase),
  slave: optional(phrase),
  address: optional(phrase),
  why: optional(phrase),
  cause: optional(phrase),
  since: optional(count),
  until: optional(count),
  shares: optional(shares),
  previousOwner: optional(phrase),
});

export const decodeStatus = decoderOf(status);
export const decodeWhere = decoderOf(where);
export const decodeKeyRanges = decoderOf(all(keyRange));
export const decodeRing = decoderOf(ring);
export const decodeEvents = decoderOf(all(event));

/** The keywords of the admin commands. */
export const admin = {
  word: 'PIAZZA',
  status: 'STATUS',
  where: 'WHERE',
  keyRange: 'KEYRANGE',
  keyRangeRead: 'KEYRANGE_READ',
  ring: 'RING',
  events: 'EVENTS',
  drain: 'DRAIN',
  veto: 'VETO',
  forget: 'FORGET',
  forfeit: 'FORFEIT',
  yesLoseData: 'YES-LOSE-DATA',
  rescue: 'RESCUE',
  yesGone: 'YES-THE-OTHERS-ARE-GONE',
  scan: 'SCAN',
  snapshot: 'SNAPSHOT',
  archive: 'ARCHIVE',
  done: 'DONE',
  once: 'ONCE',
} as const;
