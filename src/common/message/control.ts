/**
 * The messages between slaves and the coordination server, over the control link.
 *
 * Messages are plain values, encoded with MessagePack. Any message may arrive twice, late, or from a link that has
 * closed. So messages about configurations carry an epoch, and both sides answer a duplicate as they did the
 * original.
 *
 * A partition's "configuration" is its list of replicas, owner first. A "fence" makes a replica durably reject all
 * older epochs. A "grow" adds a replica. The "journal" is the coordination servers' metadata log.
 *
 * A slave that is being drained sets `isLeaving` in each registration, until it receives `drained` or `drain-refused`.
 * If it has already left the cluster, it gets `drained` at once.
 */
import type { DumpLoad } from '../dump-load.ts';
import type { Epoch, Partition, SlaveId, StoreId } from '../ids.ts';
import type { VoterState } from '../journal/votes.ts';
import type { Maxmemory } from '../maxmemory.ts';
import type { Instant } from '../time.ts';
import type { Boot, Configuration, Member, ViewChange, WireView } from '../view.ts';
import type { Move } from '../move.ts';
import type { WriteTimes } from './trace.ts';
import type { CrossSlot } from './cross-slot.ts';
import type { DatabaseCount } from './database-count.ts';
import type { UncertainCount } from './uncertain-count.ts';
import type { UsageReport } from './usage.ts';
import type { HealthReport } from './health.ts';
import type { IndexSummary } from './index-summary.ts';
import type { RedisVersion } from '../redis-version.ts';

/** The longest argument of a `request`. Valid function libraries normally fit, even as JSON. */
export const REQUEST_ARG_BYTES_MAX = 32 * 1024 * 1024;

/** The limit for the ACL lines of all users together, which are sent to each slave in one message. */
export const USERS_BYTES_MAX = 8 * 1024 * 1024;

/** A position in a log, as in `slave/log/position.ts`. */
export interface LogEnd {
  readonly epoch: Epoch;
  readonly seq: number;
}

/** Reports that a slave's tables are corrupt, while its write-ahead log is still readable (K2). */
export interface DamageReport {
  /**
   * The partitions whose tables are known to be damaged. Even if none is known yet, the slave has stopped writing to
   * all its tables.
   */
  readonly partitions: readonly Partition[];
  /** The first damage that was found. */
  readonly why: string;
}

/** The fingerprint of a command that a slave may be about to die of (B4). */
export interface Suspect {
  readonly slave: SlaveId;
  readonly command: number;
}

export interface Registration {
  readonly kind: 'register';
  /** Undefined if the store has never belonged to a cluster. */
  readonly clusterId: string | undefined;
  readonly slave: SlaveId;
  readonly store: string;
  readonly boot: Boot;
  /**
   * The kernel's boot id, which reveals a reboot. After a host crash, a slave with `--durability os` may have lost
   * acknowledged writes (I4).
   */
  readonly kernelBoot: string;
  /** Whether the host has not rebooted since the store was last open. */
  readonly isSameKernelBoot: boolean;
  readonly durability: 'fsync' | 'os' | 'memory';
  readonly host: string;
  readonly port: number;
  readonly peerPort: number;
  /** Undefined if the slave has no read port, as in earlier versions. */
  readonly readPort?: number | undefined;
  readonly pid: number;
  /** The version of Piazza, for people. */
  readonly version: string;
  /** The slave is to leave the cluster and has not handed over everything yet. */
  readonly isLeaving: boolean;
  /**
   * Set if the previous leader found that this slave loses packets. The slave repeats this finding because a leader on
   * the same faulty host may have failed to pass it to the other servers (U6).
   */
  readonly isLosingPackets?: boolean | undefined;
  /** Set on a new host that has Redis data files to load, or is waiting for another host to load its files (S3). */
  readonly expectsDump?: boolean | undefined;
  /** How long ago this run of the slave first registered, with any leader. */
  readonly registeredForMs?: number | undefined;
  /** The store was opened with `--salvage`, and may lack acknowledged writes (K8). */
  readonly isSalvaged?: boolean | undefined;
  /** Undefined if no zone is set. */
  readonly zone?: string | undefined;
  /** The highest epoch recorded in this store (N4). */
  readonly epoch: Epoch;
  /** The configurations that the slave has adopted. They may reveal a grow that the journal has not recorded yet. */
  readonly adopted: readonly HeldPartition[];
  /** The partitions that the slave has left, for example by stepping down, but whose data it still has (N6). */
  readonly former?: readonly HeldPartition[] | undefined;
  /** Undefined if the slave knows of no damage. */
  readonly damaged?: DamageReport | undefined;
  /** The slave's replica of the journal (see `VoterClaim`). Undefined if it has none. */
  readonly keeper?: VoterClaim | undefined;
  /** Proves that the slave owns the store (I8), in base64. It is added when the message is sent. */
  readonly proof?: string | undefined;
}

/** Describes a voter: a store that holds a replica of the journal, or is able to (`common/journal/voter.ts`). */
export interface VoterClaim {
  readonly store: StoreId;
  readonly mark: VoterState;
  /** Proves that the sender owns the store, in base64. */
  readonly proof: string;
}

export interface AdoptedConfiguration {
  readonly partition: Partition;
  readonly configuration: Configuration;
}

export interface HeldPartition extends AdoptedConfiguration {
  /**
   * How far the slave knows the log to be committed; after an election, the end of the log (N6). Left out by earlier
   * versions.
   */
  readonly committed?: number | undefined;
  /** In a registration: the last entry that the slave knows to be committed. Left out by earlier versions. */
  readonly last?: StampedEntry | undefined;
  /** After an election: where in the log the new owner's epoch begins. Omitted by earlier versions. */
  readonly opening?: Opening | undefined;
}

export interface StampedEntry extends LogEnd {
  /** An upper bound for the timestamps of all entries up to this one. */
  readonly stamp: number;
}

export interface Opening {
  /** Where the log ended before the first entry of the epoch. */
  readonly before: LogEnd;
  /** The timestamp of the epoch's first entry. */
  readonly stamp: number;
}

export interface FenceReply {
  readonly partition: Partition;
  /** The durable end of the slave's log. */
  readonly end: LogEnd;
  /** The newest configuration that the slave has adopted; epoch 0 if there is none. */
  readonly adopted: Configuration;
  /** The slaves to which this slave has granted a lease under any epoch, and how long each lease still runs (F1). */
  readonly promised: readonly { readonly slave: SlaveId; readonly ms: number }[];
  /** How much longer any slave might hold a lease that this slave granted before its restart, and so has forgotten. */
  readonly promisedAllMs: number;
  /**
   * Set if the slave has caught up with an owner since it started, and so regained any entries lost in a reboot (F10).
   */
  readonly hasCaughtUp?: boolean | undefined;
}

export interface Newcomer extends Member {
  /** The nonce of the new member's current run. A slave that restarts may have lost what was copied to it. */
  readonly start: string;
}

/**
 * A change that the coordination server requests of a partition whose members elect their owner. Without `comes`,
 * `goes` and `leads` nothing is requested, and a copy in progress is abandoned.
 */
export interface MembersRequest {
  readonly partition: Partition;
  /** The configuration for which the request was planned. Under any other configuration it is ignored (R15). */
  readonly epoch: Epoch;
  /** The slave to add as a member. */
  readonly comes?: Newcomer | undefined;
  /** The member to remove. If `comes` is set too, the removal waits until the new member has all the data. */
  readonly goes?: Member | undefined;
  /** The member that is to become the owner. */
  readonly leads?: SlaveId | undefined;
}

export interface SlaveReport {
  readonly kind: 'report';
  readonly ownKeys: number;
  /** The counts of owned keys in databases other than 0. Omitted if there are none. */
  readonly ownElsewhere?: readonly DatabaseCount[] | undefined;
  readonly previousKeys: number;
  readonly ownPartitions: number;
  /** The approximate size of the owned partitions. Omitted by earlier versions. */
  readonly ownBytes?: number | undefined;
  readonly previousPartitions: number;
  /** The approximate size of the followed partitions. Omitted by earlier versions. */
  readonly previousBytes?: number | undefined;
  /** How many of the slave's replicas are not in sync with their owners. Omitted if there are none. */
  readonly outOfSync?: number | undefined;
  /** Set if the slave's process has been told to stop. */
  readonly isStopping?: boolean | undefined;
  readonly isLowOnSpace: boolean;
  /** When the slave last finished a scrub pass, by its wall clock. Omitted before the first pass. */
  readonly scrubbedAt?: number | undefined;
  /** Omitted if the slave has no search index. */
  readonly indexes?: IndexSummary | undefined;
  readonly commands: number;
  /** The bytes of keys and values that the slave has sent to learners since it started, repetitions included. */
  readonly copiedBytes: number;
  /** The durations of the slave's writes since it started. */
  readonly writeTimes: WriteTimes;
  /** The UNCERTAIN errors since the slave started. Omitted by earlier versions. */
  readonly uncertain?: readonly UncertainCount[] | undefined;
}

/** The key count and checksum of a partition's data at a log position. All replicas must agree on them (K7). */
export interface TableDigest extends LogEnd {
  readonly count: number;
  readonly digest: number;
}

export interface PartitionDigests {
  readonly partition: Partition;
  /** The digests of one or two checkpoints. */
  readonly digests: readonly TableDigest[];
}

export type FromSlave =
  | Registration
  | { readonly kind: 'fenced'; readonly epoch: Epoch; readonly answers: readonly FenceReply[] }
  /** A fence or a grow came too late: this slave has recorded a higher epoch. */
  | { readonly kind: 'outdated'; readonly partition: Partition; readonly epoch: Epoch }
  | {
      readonly kind: 'serving';
      readonly items: readonly { readonly partition: Partition; readonly epoch: Epoch }[];
    }
  /** The owner has durably adopted the larger list of members (G2). */
  | ({ readonly kind: 'grown' } & AdoptedConfiguration)
  /** The members of these partitions have elected this slave as their owner, and it now serves them. */
  | { readonly kind: 'elected'; readonly items: readonly HeldPartition[] }
  /** The grow of this epoch was never adopted, and never will be. */
  | {
      readonly kind: 'grow-dropped';
      readonly partition: Partition;
      readonly epoch: Epoch;
      readonly why: string;
    }
  /**
   * Asks whether the slave is still the owner of these partitions. `askedAt` is by its own clock, and is returned in
   * the reply (P7).
   */
  | { readonly kind: 'confirm'; readonly askedAt: Instant; readonly partitions: readonly Partition[] }
  /** The named member cannot catch up from the log. It must be removed, and then rebuilt by a full sync. */
  | { readonly kind: 'unfit'; readonly partition: Partition; readonly epoch: Epoch; readonly slave: SlaveId }
  | SlaveReport
  | HealthReport
  | ({ readonly kind: 'usage' } & UsageReport)
  /** The reply to `veto`: whether the slave now votes against all writes. */
  | { readonly kind: 'vetoing'; readonly isOn: boolean }
  /** A client has tried to log in with a wrong password. Sent once a second at most. */
  | { readonly kind: 'login-refused'; readonly who: string }
  /**
   * A request for the leader, with one character per byte (`gateway/io/leader-requests.ts`). `by` names the client.
   * Standbys send this message, too.
   */
  | {
      readonly kind: 'request';
      readonly number: number;
      readonly by: string;
      readonly words: readonly string[];
    }
  | ({ readonly kind: 'cross-slot' } & CrossSlot)
  /** The slave has applied this version of the users and functions. */
  | { readonly kind: 'users-heard'; readonly version: number }
  /** The slave's last process has died of the command with this fingerprint (B4). */
  | { readonly kind: 'fatal-command'; readonly command: number }
  /** The slave is going to stop, and asks to hand over its partitions first. */
  | { readonly kind: 'hand-over' }
  /** The slave is about to stop temporarily, and asks to be removed from its partitions (F8). It keeps its data. */
  | { readonly kind: 'step-down' }
  /** The slave stops now. */
  | { readonly kind: 'leaving' }
  | { readonly kind: 'digests'; readonly items: readonly PartitionDigests[] }
  /** Replaces the slave's earlier damage report. */
  | ({ readonly kind: 'damaged' } & DamageReport)
  /** The slave has committed entries that the partition's owner lacks, and is exiting (N6). */
  | { readonly kind: 'other-history' }
  /** The slave's disk has failed, so the data in this store must not be trusted again (I3). */
  | { readonly kind: 'failed'; readonly why: string };

export interface Welcome {
  readonly kind: 'registered';
  readonly clusterId: string;
  readonly view: WireView;
  /** The key, in hex, that signs the slave's heartbeats until it restarts. It is added when the message is sent. */
  readonly heartbeatKey?: string | undefined;
}

export type ToSlave =
  | Welcome
  /**
   * The registration is refused. With `isFinal`, asking again will not help, so the slave logs the reason and exits.
   * `leader` is the HOST:PEER_PORT of the server that would accept the slave.
   */
  | {
      readonly kind: 'refused';
      /**
       * Tells a coordination server to resign as leader, because an operator's `force-quorum` has left it out (J13).
       */
      readonly mustResign?: boolean | undefined;
      readonly why: string;
      readonly isFinal: boolean;
      readonly leader?: string | undefined;
      /** The slave's directory is an old or a second copy of a store, and must never be used (I2). */
      readonly isStale?: boolean | undefined;
      /** The slave's directory has writes that the cluster lacks, and must be kept as it is (N6). */
      readonly hasOtherHistory?: boolean | undefined;
    }
  /**
   * Tells a slave whose clock disagrees with the other slaves to use their time, `wallMs`. Without `wallMs`, the slave
   * returns to its own clock (U7).
   */
  | { readonly kind: 'clock'; readonly wallMs?: number | undefined }
  | ({ readonly kind: 'view' } & ViewChange)
  | { readonly kind: 'fence'; readonly epoch: Epoch; readonly partitions: readonly Partition[] }
  /**
   * Tells an owner to quiesce before a leadership transfer: finish the writes in progress, hold back new ones, and then
   * apply the fence (F7).
   */
  | { readonly kind: 'calm'; readonly epoch: Epoch; readonly partitions: readonly Partition[] }
  | {
      readonly kind: 'grow';
      readonly epoch: Epoch;
      readonly partition: Partition;
      /** The epoch of the configuration on which the grow was planned (G2). */
      readonly base: Epoch;
      readonly members: Configuration['members'];
      readonly ownerNonce: string;
    }
  | { readonly kind: 'drop-grow'; readonly partition: Partition; readonly epoch: Epoch }
  | { readonly kind: 'wish'; readonly partitions: readonly MembersRequest[] }
  /** The reply to `confirm`: the partitions that the slave still owns, among those it asked about. */
  | { readonly kind: 'confirmed'; readonly askedAt: Instant; readonly partitions: readonly Partition[] }
  /** An admin command for two-phase commit: makes the slave start or stop voting against all writes. */
  | { readonly kind: 'veto'; readonly isOn: boolean }
  /**
   * The cluster-wide settings, including all ACL users (as ACL file lines) and the source of all function libraries.
   * Sent before `registered`, and after each change.
   */
  | {
      readonly kind: 'users';
      readonly version: number;
      readonly lines: readonly string[];
      readonly libraries?: readonly string[] | undefined;
      readonly dump?: DumpLoad | undefined;
      readonly maxmemory?: Maxmemory | undefined;
      readonly move?: Move | undefined;
      readonly redisVersion?: RedisVersion | undefined;
    }
  /** An operator wants the slave to leave the cluster. Until it has left, it says so whenever it registers. */
  | { readonly kind: 'drain' }
  /** The drain is refused, so the slave stays in the cluster. If the slave has to stop anyway, it keeps its data. */
  | { readonly kind: 'drain-refused'; readonly why: string }
  /** The slave holds nothing any more and has left the cluster, so it may stop. */
  | { readonly kind: 'drained' }
  /** No partition waits for the slave any more, so it may stop. */
  | { readonly kind: 'stepped-down' }
  /**
   * The listed slaves are alive, but will answer late (B2). The message is repeated as long as they are busy. Its
   * `suspects` replace those of the last one.
   */
  | {
      readonly kind: 'busy';
      readonly slaves: readonly SlaveId[];
      readonly suspects?: readonly Suspect[] | undefined;
    }
  /**
   * The named slave crashed while running the command with this fingerprint. No other slave may run the command (B4).
   */
  | { readonly kind: 'quarantine'; readonly slave: SlaveId; readonly command: number }
  /** The reply to `request`, in RESP with one character per byte. It is undefined if there is no such request. */
  | { readonly kind: 'reply'; readonly number: number; readonly reply?: string | undefined }
  /** The slave's digest differs from the majority's at the same log position, so its data is corrupt (K7). */
  | { readonly kind: 'diverged'; readonly partition: Partition }
  /**
   * Tells a damaged slave that no healthier replica can take over these partitions, so clients need not wait for a
   * failover (K3).
   */
  | { readonly kind: 'irreplaceable'; readonly partitions: readonly Partition[] }
  /** Tells a damaged slave to set its data aside and rejoin empty, since other slaves have all of that data (K4). */
  | { readonly kind: 'rebuild' }
  /** The slave has been declared dead and others have taken its place. It must register again. */
  | { readonly kind: 'buried' };
