/**
 * The messages between slaves and the coordination server, over the control link.
 *
 * Messages are values, encoded with MessagePack. Any of them may arrive twice, late, or from a link that has ended. So
 * everything that matters carries an epoch, and both sides answer a repetition in the same way as before.
 *
 * A slave that is to leave says so whenever it registers (`isLeaving`), until it hears `drained` or `drain-refused`. If it
 * has left the cluster already, it is sent `drained` at once.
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

/** The limit for the ACL lines of all users together, which are sent to each slave in one message. */
export const USERS_BYTES_MAX = 8 * 1024 * 1024;

/** A position in a log, as in `slave/log/position.ts`. */
export interface LogEnd {
  readonly epoch: Epoch;
  readonly seq: number;
}

/** What a server runs. */
export interface Program {
  /** The version of Piazza, for people. */
  readonly version: string;
  /** See `wire/protocol.ts`. */
  readonly protocol: number;
  /** The highest feature version that the server supports (`common/feature-version.ts`). */
  readonly level?: number;
  /** The format of the slave's store. Version 0.2.0 leaves it out, and does not answer `store-format`. */
  readonly format?: number | undefined;
}

/** A slave's tables are damaged, and its WAL can still be followed (K2). */
export interface DamageReport {
  /**
   * The partitions whose tables are known to be damaged. Even if the list is empty, the slave stores no more
   * checkpoints.
   */
  readonly partitions: readonly Partition[];
  /** The first damage that was found. */
  readonly why: string;
}

export interface Registration {
  readonly kind: 'register';
  /** Undefined if the store has never belonged to a cluster. */
  readonly clusterId: string | undefined;
  readonly slave: SlaveId;
  readonly store: string;
  readonly boot: Boot;
  /**
   * Identifies the start of the kernel. After a crash of the machine, a slave with `--durability os` may have lost
   * acknowledged writes (I4).
   */
  readonly kernelBoot: string;
  /** Whether the store was last open under the same start of the kernel. */
  readonly isSameKernelBoot: boolean;
  readonly durability: 'fsync' | 'os' | 'memory';
  readonly host: string;
  readonly port: number;
  readonly peerPort: number;
  /** Undefined if the slave has no read port, as in earlier versions. */
  readonly readPort?: number | undefined;
  readonly pid: number;
  /** Omitted by earlier versions. */
  readonly program?: Program | undefined;
  /** The slave is to leave the cluster and has not handed over everything yet. */
  readonly isLeaving: boolean;
  /**
   * The last leader found this slave to be losing packets. If it ran on the same machine, its verdict may not have
   * reached the other servers (U6).
   */
  readonly isLosingPackets?: boolean | undefined;
  /** The slave's machine is new, and has the files of a Redis, or waits for those of another (S3). */
  readonly expectsDump?: boolean | undefined;
  /** How long ago this start was first registered, with any leader. */
  readonly registeredForMs?: number | undefined;
  /** The store was opened with `--salvage`, and may lack acknowledged writes (K8). */
  readonly isSalvaged?: boolean | undefined;
  /** Undefined if no zone is set. */
  readonly zone?: string | undefined;
  /** The highest epoch recorded in this store (N4). */
  readonly epoch: Epoch;
  /** The configurations that the slave has adopted. They may reveal a grow that the journal has not heard of. */
  readonly adopted: readonly HeldPartition[];
  /** The configurations that the slave has left, as by stepping down, and whose data it still has (N6). */
  readonly former?: readonly HeldPartition[] | undefined;
  /** Undefined if the slave knows of no damage. */
  readonly damaged?: DamageReport | undefined;
  /** The slave's voter: a directory that holds a copy of the journal, or could. Undefined if it has none. */
  readonly keeper?: VoterClaim | undefined;
  /** Proves that the slave owns the store (I8), in base64. It is added when the message is sent. */
  readonly proof?: string | undefined;
}

/** A directory that keeps the journal, or could (`common/journal/voter.ts`). */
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
  /** After an election: how the owner began its epoch. Left out by earlier versions. */
  readonly opening?: Opening | undefined;
}

export interface StampedEntry extends LogEnd {
  /** No entry up to this one has a later stamp. */
  readonly stamp: number;
}

export interface Opening {
  /** Where the log ended before the first entry of the epoch. */
  readonly before: LogEnd;
  /** The stamp of that first entry. */
  readonly stamp: number;
}

export interface FenceAnswer {
  readonly partition: Partition;
  /** The durable end of the slave's log. */
  readonly end: LogEnd;
  /** The newest configuration that the slave has adopted; epoch 0 if there is none. */
  readonly adopted: Configuration;
  /** The slaves to which this slave has granted a lease under any epoch, and how long each lease still runs (F1). */
  readonly promised: readonly { readonly slave: SlaveId; readonly ms: number }[];
  /** The slave has forgotten which leases it gave before it started. Any slave may hold one, for this long. */
  readonly promisedAllMs: number;
  /** The slave has been in sync with an owner since it started, so its log lacks nothing that a reboot took (F10). */
  readonly hasCaughtUp?: boolean | undefined;
}

export interface Newcomer extends Member {
  /** The nonce of the newcomer's start. A slave that restarts may have lost what was copied to it. */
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
  /** This slave becomes a member. */
  readonly comes?: Newcomer | undefined;
  /** This member is removed. With `comes`, that happens only when the newcomer has all the data. */
  readonly goes?: Member | undefined;
  /** This member becomes the owner. */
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
  /** Totals since the slave started. */
  readonly writeTimes: WriteTimes;
  /** The UNCERTAIN errors since the slave started. Omitted by earlier versions. */
  readonly uncertain?: readonly UncertainCount[] | undefined;
}

/** What a table held when the entries up to a position were applied. All replicas must agree on it (K7). */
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
  | { readonly kind: 'fenced'; readonly epoch: Epoch; readonly answers: readonly FenceAnswer[] }
  /** A fence or a grow came too late: this slave has recorded a higher epoch. */
  | { readonly kind: 'outdated'; readonly partition: Partition; readonly epoch: Epoch }
  | {
      readonly kind: 'serving';
      readonly items: readonly { readonly partition: Partition; readonly epoch: Epoch }[];
    }
  /** The owner has durably adopted the larger list of members (G2). */
  | ({ readonly kind: 'grown' } & AdoptedConfiguration)
  /** The members of these partitions have elected this slave, and it has opened them. */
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
   * the answer (P7).
   */
  | { readonly kind: 'confirm'; readonly askedAt: Instant; readonly partitions: readonly Partition[] }
  /** No log can bring this member in sync. It must be left out, and everything copied to it again. */
  | { readonly kind: 'unfit'; readonly partition: Partition; readonly epoch: Epoch; readonly slave: SlaveId }
  | SlaveReport
  | HealthReport
  | ({ readonly kind: 'usage' } & UsageReport)
  /** Whether the slave votes against all writes from now on, as an operator has ordered. */
  | { readonly kind: 'vetoing'; readonly isOn: boolean }
  /** A client has tried to log in with a wrong password. Sent once a second at most. */
  | { readonly kind: 'login-refused'; readonly who: string }
  /** A client wants to change the libraries of functions. `change` is JSON. The previous release does not answer. */
  | { readonly kind: 'functions'; readonly number: number; readonly by: string; readonly change: string }
  /** A client wants to change `maxmemory`. The answer is `functions-done`, too. */
  | { readonly kind: 'maxmemory'; readonly number: number; readonly by: string; readonly change: string }
  | ({ readonly kind: 'cross-slot' } & CrossSlot)
  /** The slave has applied this version of the users and functions. */
  | { readonly kind: 'users-heard'; readonly version: number }
  /** The answer to `store-format`: the format is durable. */
  | { readonly kind: 'format-stored' }
  /** The slave is going to stop, and asks to hand over its partitions first. */
  | { readonly kind: 'hand-over' }
  /** The slave is going to stop for a while, and asks that its partitions go on without it (F8). It keeps its data. */
  | { readonly kind: 'step-down' }
  /** The slave stops now. */
  | { readonly kind: 'leaving' }
  | { readonly kind: 'digests'; readonly items: readonly PartitionDigests[] }
  /** Replaces the slave's earlier damage report. */
  | ({ readonly kind: 'damaged' } & DamageReport)
  /** The slave has committed entries that its owner lacks, and ends (N6). */
  | { readonly kind: 'other-history' }
  /** The slave's disk has failed, so the data in this store must not be trusted again (I3). */
  | { readonly kind: 'failed'; readonly why: string };

export interface Welcome {
  readonly kind: 'registered';
  readonly clusterId: string;
  readonly view: WireView;
  /** Whether the coordination server decides what becomes of damaged slaves. Earlier versions do not. */
  readonly tendsDamage?: boolean | undefined;
  /** The key that signs the heartbeats of this start of the slave, in hex. It is added when the message is sent. */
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
      /** Tells a coordination server to resign, because a forced quorum has given it up (J13). */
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
   * The time of the other slaves, which contradicts this slave's clock. Without `wallMs`, the slave uses its own clock
   * (U7).
   */
  | { readonly kind: 'clock'; readonly wallMs?: number | undefined }
  /** The feature version is about to rise, so the slave is to mark its directory with this format. */
  | { readonly kind: 'store-format'; readonly format: number }
  | ({ readonly kind: 'view' } & ViewChange)
  | { readonly kind: 'fence'; readonly epoch: Epoch; readonly partitions: readonly Partition[] }
  /**
   * To owners, before a leadership transfer: finish the writes that are in progress, hold new ones back, and then take the fence
   * (F7).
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
  /** The answer to `confirm`: the partitions that the slave still owns, among those it asked about. */
  | { readonly kind: 'confirmed'; readonly askedAt: Instant; readonly partitions: readonly Partition[] }
  /** An operator wants the slave to vote against all writes, or no longer to (two-phase). */
  | { readonly kind: 'veto'; readonly isOn: boolean }
  /**
   * All users, as lines of a users file, and the texts of all libraries of functions, if there are any. It comes before
   * `registered`, and whenever one of them changes.
   */
  | {
      readonly kind: 'users';
      readonly version: number;
      readonly lines: readonly string[];
      readonly libraries?: readonly string[] | undefined;
      readonly dump?: DumpLoad | undefined;
      readonly maxmemory?: Maxmemory | undefined;
      readonly move?: Move | undefined;
    }
  /** An operator wants the slave to leave the cluster. Until it has left, it says so whenever it registers. */
  | { readonly kind: 'drain' }
  /** The slave stays in the cluster. If it has to stop, it keeps what it holds. */
  | { readonly kind: 'drain-refused'; readonly why: string }
  /** The slave holds nothing any more and has left the cluster, so it may stop. */
  | { readonly kind: 'drained' }
  /** No partition waits for the slave any more, so it may stop. */
  | { readonly kind: 'stepped-down' }
  /** The listed slaves are alive, but will answer late (B2). The message is repeated as long as they are busy. */
  | { readonly kind: 'busy'; readonly slaves: readonly SlaveId[] }
  /** This slave has died of the command with this fingerprint. Nobody else is to run it (B4). */
  | { readonly kind: 'quarantine'; readonly slave: SlaveId; readonly command: number }
  /** The answer to `functions`. Without a refusal, the change is in force at every server. */
  | { readonly kind: 'functions-done'; readonly number: number; readonly refusal?: string | undefined }
  /** A majority of the members has other data at a position than this slave, so its table is damaged (K7). */
  | { readonly kind: 'diverged'; readonly partition: Partition }
  /**
   * No less damaged member can take over these partitions from this slave, so its clients need not wait for a failover
   * (K3).
   */
  | { readonly kind: 'irreplaceable'; readonly partitions: readonly Partition[] }
  /** Others have all that this damaged slave holds. It sets its data aside, and joins again as an empty store (K4). */
  | { readonly kind: 'rebuild' }
  /** The slave has been declared dead and others have taken its place. It must register again. */
  | { readonly kind: 'buried' };
