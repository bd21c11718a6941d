/**
 * The messages between slaves and the coordination server, over the control link.
 *
 * Messages are plain values, encoded with MessagePack. Any message may arrive twice, late, or from a link that has
 * closed. So messages about configurations carry an epoch, and both sides answer a duplicate as they did the
 * original.
 *
 * A partition's "configuration" is its list of replicas, owner first. A "fence" makes a replica durably reject all
 * older epochs. A "grow" adds a replica.
 *
 * A slave that is being drained sets `isLeaving` in each registration, until it receives `drained` or `drain-refused`.
 * If it has already left the cluster, it gets `drained` at once.
 */
import { dumpLoad } from '../dump-load.ts';
import { maxmemory } from '../maxmemory.ts';
import { REDIS_VERSIONS } from '../redis-version.ts';
import { savedSettings } from '../saved-settings.ts';
import { instant } from '../time.ts';
import {
  flag,
  list,
  named,
  oneOf,
  optional,
  record,
  type RecordOf,
  text,
  type TypeOf,
  union,
} from '../wire/shape.ts';
import {
  args,
  count,
  epoch,
  lines,
  mark,
  ms,
  name,
  partition,
  perPartition,
  perSlave,
  phrase,
  port,
  seq,
  slave,
  store,
  wallMs,
  zone,
} from './control-fields.ts';
import { databaseCounts } from './database-count.ts';
import { indexSummary } from './index-summary.ts';
import { writeTimes } from './trace.ts';
import { uncertainCounts } from './uncertain-count.ts';
import { usageReport } from './usage.ts';
import { move } from './value-shapes.ts';
import { boot, configuration, member, members, ownerNonce, view, viewChange } from './view-shapes.ts';

/** The longest reply to an operator. The status of a thousand slaves is smaller. */
const REPLY_MAX = 16 * 1024 * 1024;

const askedAt = named(ms, instant);

/** A position in a log, as in `slave/log/position.ts`. */
const logEnd = record({ epoch, seq });
export type LogEnd = TypeOf<typeof logEnd>;

const stampedEntry = record({
  epoch,
  seq,
  /** An upper bound for the timestamps of all entries up to this one. */
  stamp: ms,
});
export type StampedEntry = TypeOf<typeof stampedEntry>;

const opening = record({
  /** Where the log ended before the first entry of the epoch. */
  before: logEnd,
  /** The timestamp of the epoch's first entry. */
  stamp: ms,
});
export type Opening = TypeOf<typeof opening>;

const adopted = { partition, configuration };
export type AdoptedConfiguration = RecordOf<typeof adopted>;

const held = record({
  ...adopted,
  /** How far the slave knows the log to be committed; after an election, the end of the log (N6). */
  committed: optional(seq),
  /** In a registration: the last entry that the slave knows to be committed, if there is one. */
  last: optional(stampedEntry),
  /** After an election: where in the log the new owner's epoch begins. */
  opening: optional(opening),
});
export type HeldPartition = TypeOf<typeof held>;

const fenceReply = record({
  partition,
  /** The durable end of the slave's log. */
  end: logEnd,
  /** The newest configuration that the slave has adopted; epoch 0 if there is none. */
  adopted: configuration,
  /** The slaves to which this slave has granted a lease under any epoch, and how long each lease still runs (F1). */
  leases: perSlave(record({ slave, ms })),
  /** How much longer any slave might hold a lease that this slave granted before its restart, and so has forgotten. */
  unknownLeasesMs: ms,
  /**
   * Set if the slave has caught up with an owner since it started, and so regained any entries lost in a reboot (F10).
   */
  hasCaughtUp: optional(flag),
});
export type FenceReply = TypeOf<typeof fenceReply>;

const newcomer = record({
  slave,
  store,
  /** The nonce of the new member's current run. A slave that restarts may have lost what was copied to it. */
  start: name,
});
export type Newcomer = TypeOf<typeof newcomer>;

/**
 * A change that the coordination server requests of a partition whose members elect their owner. Without `comes`,
 * `goes` and `leads` nothing is requested, and a copy in progress is abandoned.
 */
const membersRequest = record({
  partition,
  /** The configuration for which the request was planned. Under any other configuration it is ignored (R15). */
  epoch,
  /** The slave to add as a member. */
  comes: optional(newcomer),
  /** The member to remove. If `comes` is set too, the removal waits until the new member has all the data. */
  goes: optional(member),
  /** The member that is to become the owner. */
  leads: optional(slave),
});
export type MembersRequest = TypeOf<typeof membersRequest>;

/**
 * Describes a voter: a store that holds a replica of the metadata log, or is able to (`common/metadata-log/voter.ts`).
 */
export const voter = record({
  store,
  mark,
  /** Proves that the sender owns the store, in base64. */
  proof: phrase,
});
export type VoterClaim = TypeOf<typeof voter>;

/** The most digests of one partition in a message. */
const DIGESTS_MAX = 4;

/** The key count and checksum of a partition's data at a log position. All replicas must agree on them (K7). */
const tableDigest = record({ epoch, seq, count, digest: count });
export type TableDigest = TypeOf<typeof tableDigest>;

const digests = list(tableDigest, DIGESTS_MAX);

/** Reports that a slave's tables are corrupt, while its write-ahead log is still readable (K2). */
const damage = {
  /**
   * The partitions whose tables are known to be damaged. Even if none is known yet, the slave has stopped writing to
   * all its tables.
   */
  partitions: perPartition(partition),
  /** The first damage that was found. */
  why: phrase,
};
export type DamageReport = RecordOf<typeof damage>;

const partitionDigests = record({
  partition,
  /** The digests of one or two checkpoints. */
  digests,
});
export type PartitionDigests = TypeOf<typeof partitionDigests>;

const linkDelay = record({
  slave,
  /** How much longer the last round trips took than the link's fastest. */
  delayMs: ms,
});
export type LinkDelay = TypeOf<typeof linkDelay>;

const registration = {
  /** Undefined if the store has never belonged to a cluster. */
  clusterId: optional(name),
  slave,
  store,
  boot,
  /**
   * The kernel's boot id, which reveals a reboot. After a host crash, a slave with `--durability os` may have lost
   * acknowledged writes (I4).
   */
  kernelBoot: phrase,
  /** Whether the host has not rebooted since the store was last open. */
  isSameKernelBoot: flag,
  durability: oneOf('fsync', 'os', 'memory'),
  host: phrase,
  port,
  peerPort: port,
  /** The port for reads from replicas. */
  readPort: port,
  /** The port that the slave opens for cluster clients if the cluster's settings give it a ring's gateway. */
  nodePort: optional(port),
  /** The port at which cluster clients reach the slave through NAT. */
  announcedPort: optional(port),
  /** Whether the slave is part of a `piazza-server`. */
  isBesideCoordination: optional(flag),
  pid: count,
  /** The version of Piazza, for people. */
  version: phrase,
  /** The slave is to leave the cluster and has not handed over everything yet. */
  isLeaving: flag,
  /**
   * Set if the previous leader found that this slave loses packets. The slave repeats this finding because a leader on
   * the same faulty host may have failed to pass it to the other servers (U6).
   */
  isLosingPackets: optional(flag),
  /** Set on a new host that has Redis data files to load, or is waiting for another host to load its files (S3). */
  expectsDump: optional(flag),
  /** How long ago this run of the slave first registered, with any leader. */
  registeredForMs: count,
  /** The store was opened with `--salvage`, and may lack acknowledged writes (K8). */
  isSalvaged: optional(flag),
  /** Undefined if no zone is set. */
  zone,
  /** The highest epoch recorded in this store (N4). */
  epoch,
  /**
   * The configurations that the slave has adopted. They may reveal a grow that the metadata log has not recorded yet.
   */
  adopted: perPartition(held),
  /** The partitions that the slave has left, for example by stepping down, but whose data it still has (N6). */
  former: optional(perPartition(held)),
  /** Undefined if the slave knows of no damage. */
  damaged: optional(record(damage)),
  /** The slave's replica of the metadata log (see `VoterClaim`). Undefined if it has none. */
  voter: optional(voter),
  /** Proves that the slave owns the store (I8), in base64. It is added when the message is sent. */
  proof: optional(phrase),
};

const slaveReport = {
  ownKeys: count,
  /** The counts of owned keys in databases other than 0. Omitted if there are none. */
  ownElsewhere: optional(databaseCounts),
  previousKeys: count,
  ownPartitions: count,
  /** The approximate size of the owned partitions. */
  ownBytes: count,
  previousPartitions: count,
  /** The approximate size of the followed partitions. */
  previousBytes: count,
  /** How many of the slave's replicas are not in sync with their owners. Omitted if there are none. */
  outOfSync: optional(count),
  /** Set if the slave's process has been told to stop. */
  isStopping: optional(flag),
  isLowOnSpace: flag,
  /** When the slave last finished a scrub pass, by its wall clock. Omitted before the first pass. */
  scrubbedAt: optional(ms),
  /** Omitted if the slave has no search index. */
  indexes: optional(indexSummary),
  commands: count,
  /** The bytes of keys and values that the slave has sent to learners since it started, repetitions included. */
  copiedBytes: count,
  /** The durations of the slave's writes since it started. */
  writeTimes,
  /** The UNCERTAIN errors since the slave started. They are added when the message is sent. */
  uncertain: optional(uncertainCounts),
};

const healthReport = {
  /** When the report was made, by the slave's monotonic clock. */
  atMs: ms,
  /** `wallMs` is the slave's wall time, ignoring brief forward jumps (W4). `systemWallMs` is its raw system clock. */
  wallMs,
  systemWallMs: wallMs,
  /** The time that the slave uses instead, if the coordination server has overruled its clock. */
  toldWallMs: optional(wallMs),
  /** How long the last commits took. Left out if none was measured lately. */
  diskMs: optional(ms),
  /** The next report is due within this time. */
  nextMs: count,
  /** The links that were measured lately. */
  links: perSlave(linkDelay),
  /** The longest stall of the slave's event loop since the last report. */
  lagMs: optional(ms),
  /** The slave gets no replies to its heartbeats. */
  isUnanswered: optional(flag),
};

export const fromSlave = union({
  register: registration,
  fenced: { epoch, answers: perPartition(fenceReply) },
  /** A fence or a grow came too late: this slave has recorded a higher epoch. */
  outdated: { partition, epoch },
  serving: { items: perPartition(record({ partition, epoch })) },
  /** The owner has durably adopted the larger list of members (G2). */
  grown: adopted,
  /** The members of these partitions have elected this slave as their owner, and it now serves them. */
  elected: { items: perPartition(held) },
  /** The grow of this epoch was never adopted, and never will be. */
  'grow-dropped': { partition, epoch, why: phrase },
  /**
   * Asks whether the slave is still the owner of these partitions. `askedAt` is by its own clock, and is returned in
   * the reply (P7).
   */
  confirm: { askedAt, partitions: perPartition(partition) },
  /** The named member cannot catch up from the log. It must be removed, and then rebuilt by a full sync. */
  unfit: { partition, epoch, slave },
  report: slaveReport,
  health: healthReport,
  usage: usageReport,
  /** The reply to `veto`: whether the slave now votes against all writes. */
  vetoing: { isOn: flag },
  /** A client has tried to log in with a wrong password. Sent once a second at most. */
  'login-refused': { who: phrase },
  /**
   * A request for the leader, with one character per byte (`gateway/io/leader-requests.ts`). `by` names the client.
   * Standbys send this message, too.
   */
  request: { number: count, by: phrase, words: args },
  /** The slave has applied this version of the users and functions. */
  'users-heard': { version: count },
  /** The slave's last process has died of the command with this fingerprint (B4). */
  'fatal-command': { command: count },
  /** The slave is going to stop, and asks to hand over its partitions first. */
  'hand-over': {},
  /** The slave is about to stop temporarily, and asks to be removed from its partitions (F8). It keeps its data. */
  'step-down': {},
  /** The slave stops now. */
  leaving: {},
  digests: { items: perPartition(partitionDigests) },
  /** Replaces the slave's earlier damage report. */
  damaged: damage,
  /** The slave has committed entries that the partition's owner lacks, and is exiting (N6). */
  'other-history': {},
  /** The slave's disk has failed, so the data in this store must not be trusted again (I3). */
  failed: { why: phrase },
});
export type FromSlave = TypeOf<typeof fromSlave>;
export type Registration = Extract<FromSlave, { kind: 'register' }>;
export type SlaveReport = Extract<FromSlave, { kind: 'report' }>;
export type HealthReport = Extract<FromSlave, { kind: 'health' }>;

/** The fingerprint of a command that a slave may be about to die of (B4). */
const suspect = record({ slave, command: count });
export type Suspect = TypeOf<typeof suspect>;

const welcome = {
  clusterId: name,
  view,
  /** The key, in hex, that signs the slave's heartbeats until it restarts. It is added when the message is sent. */
  heartbeatKey: optional(phrase),
};

export const toSlave = union({
  registered: welcome,
  /**
   * The registration is refused. With `isFinal`, asking again will not help, so the slave logs the reason and exits.
   * `leader` is the HOST:PEER_PORT of the server that would accept the slave.
   */
  refused: {
    /**
     * Tells a coordination server to resign as leader, because an operator's `force-quorum` has left it out (J13).
     */
    mustResign: optional(flag),
    why: phrase,
    isFinal: flag,
    leader: optional(phrase),
    /** The slave's directory is an old or a second copy of a store, and must never be used (I2). */
    isStale: optional(flag),
    /** The slave's directory has writes that the cluster lacks, and must be kept as it is (N6). */
    hasOtherHistory: optional(flag),
  },
  /**
   * Tells a slave whose clock disagrees with the other slaves to use their time, `wallMs`. Without `wallMs`, the slave
   * returns to its own clock (U7).
   */
  clock: { wallMs: optional(wallMs) },
  view: viewChange,
  fence: { epoch, partitions: perPartition(partition) },
  /**
   * Tells an owner to quiesce before a leadership transfer: finish the writes in progress, hold back new ones, and then
   * apply the fence (F7).
   */
  calm: { epoch, partitions: perPartition(partition) },
  grow: {
    epoch,
    partition,
    /** The epoch of the configuration on which the grow was planned (G2). */
    base: epoch,
    members,
    ownerNonce,
  },
  'drop-grow': { partition, epoch },
  wish: { partitions: perPartition(membersRequest) },
  /** The reply to `confirm`: the partitions that the slave still owns, among those it asked about. */
  confirmed: { askedAt, partitions: perPartition(partition) },
  /** An admin command for two-phase commit: makes the slave start or stop voting against all writes. */
  veto: { isOn: flag },
  /**
   * The cluster-wide settings, including all ACL users (as ACL file lines) and the source of all function libraries.
   * Sent before `registered`, and after each change.
   */
  users: {
    version: count,
    lines,
    libraries: optional(lines),
    dump: optional(dumpLoad),
    maxmemory: optional(maxmemory),
    move: optional(move),
    redisVersion: optional(oneOf(...REDIS_VERSIONS)),
    settings: optional(savedSettings),
  },
  /** An operator wants the slave to leave the cluster. Until it has left, it says so whenever it registers. */
  drain: {},
  /** The drain is refused, so the slave stays in the cluster. If the slave has to stop anyway, it keeps its data. */
  'drain-refused': { why: phrase },
  /** The slave holds nothing any more and has left the cluster, so it may stop. */
  drained: {},
  /** No partition waits for the slave any more, so it may stop. */
  'stepped-down': {},
  /**
   * The listed slaves are alive, but will answer late (B2). The message is repeated as long as they are busy. Its
   * `suspects` replace those of the last one.
   */
  busy: { slaves: perSlave(slave), suspects: optional(perSlave(suspect)) },
  /**
   * The named slave crashed while running the command with this fingerprint. No other slave may run the command (B4).
   */
  quarantine: { slave, command: count },
  /** The reply to `request`, in RESP with one character per byte. It is undefined if there is no such request. */
  reply: { number: count, reply: optional(text(REPLY_MAX)) },
  /** The slave's digest differs from the majority's at the same log position, so its data is corrupt (K7). */
  diverged: { partition },
  /**
   * Tells a damaged slave that no healthier replica can take over these partitions, so clients need not wait for a
   * failover (K3).
   */
  irreplaceable: { partitions: perPartition(partition) },
  /** Tells a damaged slave to set its data aside and rejoin empty, since other slaves have all of that data (K4). */
  rebuild: {},
  /** The slave has been declared dead and others have taken its place. It must register again. */
  buried: {},
});
export type ToSlave = TypeOf<typeof toSlave>;
export type Welcome = Extract<ToSlave, { kind: 'registered' }>;
