/**
 * The interface of replication protocols. A protocol defines the path of log entries from the owner to the other
 * members, which member first knows that an entry is committed, and which members may answer strong reads.
 *
 *     successor   owner ──► every follower             the owner knows first, and tells the followers
 *     chain       owner ──► replica ──► … ──► replica    the last replica knows first, and tells those before it
 *     two-phase   owner ──► every follower             as in successor; before each write, all members vote
 *     raft        owner ──► every follower             a majority is enough, and the members elect their owner
 *
 * The protocols share everything else. A new owner finds the best log, and a sender brings a member in sync before it
 * streams (`owner.ts`). A receiver stores the log durably (`follower.ts`). Fences, leases and growing are the same.
 *
 * The rest of the slave's state machine asks these methods, too. All other code goes by the traits in
 * `common/replication.ts`. `protocols.ts` lists the protocols.
 *
 * The types of a replica and its host refer to the protocol, so they are type parameters here.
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
  /** The member from which `slave` takes its log, or undefined if `slave` is the owner. */
  sourceOf(configuration: Configuration, slave: SlaveId): SlaveId | undefined;
  /** The members that take their log from this replica. */
  sinksOf(replica: Replica, host: Host): Iterable<Progress>;
  /** The last entry that may be sent to the sinks. */
  sendableOf(replica: Replica): number;
  /** The owner has appended an entry to its log. It is on its way to the disk. */
  onProposed(replica: Replica, item: AppendItem, host: Host): void;
  /** More of the log is durable here. `taken`, at a follower: the frame that brought the last of it. */
  onStored(replica: Replica, taken: Sent | undefined, host: Host): void;
  /** One of the sinks has acknowledged more. */
  onAcked(replica: Replica, sink: Progress, host: Host): void;
  /** Time has passed, or the partition was opened. */
  onTick(replica: Replica, host: Host): void;
  /** Whether this follower may answer a READONLY client's request that came at `since`. */
  mayReadFollower(replica: Replica, now: Instant, since: Instant): boolean;
  /**
   * Defined if followers answer reads as strongly as the owner does (`reads.ts`). Otherwise their answers may be a moment
   * old.
   */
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
  /** This slave is the owner under a new epoch, and is going to bring the others in sync. */
  onElected(replica: Replica, host: Host): void;
  /** Handles another slave's request for a vote. */
  onCandidacy(replica: Replica, from: SlaveId, item: CandidacyItem, host: Host): void;
  onSupport(replica: Replica, from: Member, item: SupportItem, host: Host): void;
  /** The owner of this epoch has closed for good, and this slave is to take its place. */
  onTakeOver(
    replica: Replica,
    from: SlaveId,
    item: EpochItem & { readonly highest: Epoch },
    host: Host,
  ): void;
  /** Rejects a message from an older epoch, and tells its sender the epoch known here (R12). */
  refuse(replica: Replica, to: SlaveId, epoch: Epoch, host: Host): void;
  /** The coordination server requests other members, or another owner. */
  onMembersRequest(replica: Replica, membersRequest: MembersRequest, host: Host): void;
  /** A learner has everything, and may become a member. */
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

/** How a member that answers strong reads learns what is committed when other members may know more. */
export interface StrongReads<Replica, Host> {
  /**
   * Whether nobody can have seen newer versions of these keys than those committed here. An empty list means all keys.
   */
  isCurrent(replica: Replica, keys: readonly Key[], host: Host): boolean;
  /** Queues a read for which `isCurrent` is false, and answers it once the commit position is known. */
  ask(replica: Replica, asked: Asked<Host>, host: Host): void;
  /** Another member asks how far the log is committed. */
  onQuery(replica: Replica, query: Sent, item: EpochItem, host: Host): void;
  /** Handles the reply to a commit query that was sent at `askedAt`, by our clock. */
  onVersion(replica: Replica, askedAt: number, item: CommitItem, host: Host): void;
}

/** A read that waits to hear what is committed. */
export interface Asked<Host> {
  readonly ticket: number;
  /** When the log is committed up to here, so is everything that this read may have to show. */
  readonly seq: number;
  readonly at: Instant;
  /**
   * Builds the reply from committed data. Returns `later` if the read must wait until the log is committed up to `seq`.
   */
  readonly read: (host: Host) => Reply | 'later';
}
