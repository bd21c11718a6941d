/**
 * The interface of replication protocols. A protocol defines the path of log entries from the owner to the other
 * members, which member first knows that an entry is committed, and which members may answer strong reads.
 *
 *     successor   owner ──► every follower             the owner knows first, and tells the followers
 *     chain       owner ──► replica ──► … ──► replica    the last replica knows first, and tells those before it
 *     two-phase   owner ──► every follower             as in successor; before each write, all members vote
 *     raft        owner ──► every follower             a majority is enough, and the members elect their owner
 *
 * The protocols share everything else. A new owner finds the most up-to-date log, and a sender syncs a member before
 * streaming to it (`owner.ts`). A receiver stores the log durably (`follower.ts`). Fences, leases and adding replicas
 * also work alike.
 *
 * Only the slave's state machine calls these methods. All other code uses the protocols' traits in
 * `common/replication.ts`. `protocols.ts` lists the protocols.
 *
 * `Replica` and `Host` are type parameters to avoid an import cycle: their types refer to the protocol.
 */
import type { Epoch, Key, SlaveId } from '../../common/ids.ts';
import type { Reply } from '../../common/reply.ts';
import type { Instant } from '../../common/time.ts';
import type { Configuration, Member } from '../../common/view.ts';
import type { MembersRequest } from '../../common/message/control.ts';
import type {
  AppendItem,
  CandidacyItem,
  CommitItem,
  EpochItem,
  SupportItem,
  VoteItem,
  VoteRequestItem,
} from '../peers/messages.ts';
import type { Ballot, Grow } from './role.ts';

/** Who sent a frame, and when, by the sender's clock. */
export interface Sent {
  readonly from: SlaveId;
  readonly sentAt: number;
}

export interface Protocol<Replica, Progress, Host> {
  /** The member from which `slave` receives the log, or undefined if `slave` is the owner. */
  sourceOf(configuration: Configuration, slave: SlaveId): SlaveId | undefined;
  /** The members to which this replica sends the log (its sinks). */
  sinksOf(replica: Replica, host: Host): Iterable<Progress>;
  /** The last entry that may be sent to the sinks. */
  sendableOf(replica: Replica): number;
  /** Called when the owner has appended an entry to its log, before the entry is durable. */
  onProposed(replica: Replica, item: AppendItem, host: Host): void;
  /** Called when more of the local log is durable. At a follower, `taken` is the frame with the last such entry. */
  onStored(replica: Replica, taken: Sent | undefined, host: Host): void;
  /** Called when a sink has acknowledged more entries. */
  onAcked(replica: Replica, sink: Progress, host: Host): void;
  /** Called on timer ticks, and when the partition opens to clients. */
  onTick(replica: Replica, host: Host): void;
  /** Whether this follower may answer a READONLY client's request that came at `since`. */
  mayReadFollower(replica: Replica, now: Instant, since: Instant): boolean;
  /** Defined if followers serve linearizable reads (`reads.ts`). Otherwise their replies may be slightly stale. */
  readonly strongReads?: StrongReads<Replica, Host>;
  /** Defined if all members vote on writes before these are evaluated. */
  readonly voting?: Voting<Replica, Host>;
  /** The number of members that must hold a write. The default is all of them. */
  quorumOf?(members: number): number;
  /** Defined if the members elect their owner. Otherwise the coordination server appoints it. */
  readonly elections?: Elections<Replica, Host>;
}

/** How members elect their owner, and how an owner changes the members. */
export interface Elections<Replica, Host> {
  /** When `look` must next be called, unless other input comes first. */
  dueAt(replica: Replica, host: Host): Instant;
  /** Checks election timeouts: a follower's for a silent owner, and an owner's for silent followers. */
  look(replica: Replica, host: Host): void;
  /** Called when this slave has become the owner under a new epoch, before it syncs the other members. */
  onElected(replica: Replica, host: Host): void;
  /** Handles another slave's request for a vote. */
  onCandidacy(replica: Replica, from: SlaveId, item: CandidacyItem, host: Host): void;
  onSupport(replica: Replica, from: Member, item: SupportItem, host: Host): void;
  /** Handles a leadership transfer: the owner of this epoch has stepped down, and asks this slave to campaign. */
  onTakeOver(
    replica: Replica,
    from: SlaveId,
    item: EpochItem & { readonly highest: Epoch },
    host: Host,
  ): void;
  /** Rejects a message from an older epoch, and tells its sender the epoch known here (R12). */
  refuse(replica: Replica, to: SlaveId, epoch: Epoch, host: Host): void;
  /** Handles the coordination server's request to change the members or the owner. */
  onMembersRequest(replica: Replica, membersRequest: MembersRequest, host: Host): void;
  /** Makes a caught-up learner a member, if possible. */
  admit(replica: Replica, grow: Grow, host: Host): void;
}

/** How the owner asks the members whether writes may be done. */
export interface Voting<Replica, Host> {
  /**
   * The members' vote on a write that arrived at `since`. Returns undefined while the vote is pending; the replica's
   * requests are released once all members have answered.
   */
  outcomeFor(replica: Replica, since: Instant, host: Host): Ballot | undefined;
  /** Whether a vote is not complete, or is void because the members have changed. */
  isUnderWay(replica: Replica): boolean;
  /** The owner asks for this slave's vote. */
  onRequest(replica: Replica, from: SlaveId, item: VoteRequestItem, host: Host): void;
  onVote(replica: Replica, from: SlaveId, item: VoteItem, host: Host): void;
}

/** Linearizable reads at a member whose commit position may lag behind that of other members. */
export interface StrongReads<Replica, Host> {
  /**
   * Whether nobody can have seen newer versions of these keys than those committed here. An empty list means all keys.
   */
  isCurrent(replica: Replica, keys: readonly Key[], host: Host): boolean;
  /** Queues a read for which `isCurrent` is false, and answers it once the commit position is known. */
  ask(replica: Replica, asked: PendingRead<Host>, host: Host): void;
  /** Another member asks how far the log is committed. */
  onQuery(replica: Replica, query: Sent, item: EpochItem, host: Host): void;
  /** Handles the reply to a commit query that was sent at `askedAt`, by our clock. */
  onVersion(replica: Replica, askedAt: number, item: CommitItem, host: Host): void;
}

/** A read that is waiting to learn the commit position. */
export interface PendingRead<Host> {
  readonly ticket: number;
  /** The read can be answered at the latest once the log is committed up to this sequence number. */
  readonly seq: number;
  readonly at: Instant;
  /**
   * Builds the reply from committed data. Returns `later` if the read must wait until the log is committed up to `seq`.
   */
  readonly read: (host: Host) => Reply | 'later';
}
