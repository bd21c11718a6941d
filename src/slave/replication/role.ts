/**
 * The roles of a replica in its partition, each with its own state.
 *
 *     absent ──── copied to ────► learner ──── adopted ───► follower ◄──── configured ────► owner
 *       ▲                                                     │                            │
 *       └───────────── a configuration without this slave ────┴────────────────────────────┘
 *
 * A *configuration* is the partition's epoch and member list. A learner becomes a follower by adopting a configuration
 * that includes it. Only `hard-state.ts` changes a replica's role. A *fence*, which ends the current epoch, keeps the
 * role but stops all its activity (`atRest`).
 */
import type { WriteThrottle } from './throttle.ts';
import type { ColdRanges } from '../tables/cold-ranges.ts';
import type { Epoch, SlaveId } from '../../common/ids.ts';
import { unreachable } from '../../common/invariant.ts';
import type { Opening } from '../../common/message/control.ts';
import { type Instant, NEVER } from '../../common/time.ts';
import type { Member } from '../../common/view.ts';
import type { KeyUses } from '../owner-state/key-uses.ts';
import { DedupTable } from '../log/dedup-table.ts';
import type { Position } from '../log/position.ts';
import type { CopyMode, Vote } from '../peers/messages.ts';
import type { Progress } from './progress.ts';
import type { Waiters } from '../owner-state/waiters.ts';
import type { DumpedKeys } from '../../redis/keyspace/dumped-keys.ts';
import type { WatchedKeys } from '../owner-state/watched-keys.ts';
import type { TableScrub } from '../tables/table-scrub.ts';
import type { Drain } from './drain.ts';

export type Role = Absent | Learner | Follower | Owner;

/** Not a member. A former member may still hold its data, so that it needs only the changes if it returns. */
export interface Absent {
  readonly kind: 'absent';
  /** When the replica stopped being a member. */
  readonly retiredAt: Instant;
}

/** A replica that is receiving a copy of the partition, and will become a member. */
export interface Learner {
  readonly kind: 'learner';
  /** The epoch of the replica addition (`Grow`) for which the data was copied. */
  readonly learns: Epoch;
  /**
   * Whether this is a partial resync on top of the learner's old data. The data is then consistent after every entry.
   */
  readonly isOnward: boolean;
  /** The copy in progress. Undefined after a fence or a restart: the learner keeps its data, but accepts no more. */
  readonly learning: Learning | undefined;
}

export interface Follower {
  readonly kind: 'follower';
  /**
   * Whether the follower's source (the member that sends it the log) has confirmed where the follower's log must end.
   * Until then the follower accepts no entries or reads.
   */
  isInSync: boolean;
  /**
   * The number of `position` messages sent. Such a message answers a probe by saying where this log ends. Each has its
   * own round number, even if a probe came twice.
   */
  rounds: number;
  /** The round of the `position` that the source has not answered yet. */
  catchUpRound: number | undefined;
  /** Since when the follower has waited for the reply to `catchUpRound`, or for its next part. */
  waitingSince: Instant;
  /** The log's end at the last catch-up. Other members may already treat entries up to there as committed. */
  caughtUpTo: number;
}

export interface Owner {
  readonly kind: 'owner';
  /**
   * `closed` until a configuration names this run of the process; `catching-up` while the members are synced to the
   * most up-to-date log; `open` while clients are served.
   */
  phase: 'closed' | 'catching-up' | 'open';
  /** Whether every acknowledged write is committed here, and no configuration with another owner is known (P7). */
  isEstablished: boolean;
  /** The send time of the last request for which the coordination server confirmed this owner (P7). */
  confirmedAt: Instant;
  /** The member with a more advanced log, while the owner is fetching entries from it. */
  fetchingFrom: SlaveId | undefined;
  grow: Grow | undefined;
  /**
   * A pending handover under the epoch `number` (F7). The owner takes no new writes, and is fenced when those in flight
   * are done.
   */
  quiesce: (Drain & { readonly number: Epoch }) | undefined;
  /** The target of a leadership transfer, which happens once no writes are in flight (`raft/members.ts`). */
  heir: (Drain & { readonly slave: SlaveId }) | undefined;
  /** The epoch of this owner's last election, and the log position and time at which that epoch began (N6). */
  elected?: { readonly epoch: Epoch; readonly opening: Opening };
  /** Whether requests are waiting because too many log bytes are unacknowledged. */
  isCongested: boolean;
  /** The replies to gateways' writes, including those of earlier owners and those not committed yet (E2). */
  dedupTable: DedupTable;
  /** The latest vote of the members on writes (`two-phase/voting.ts`). */
  ballot: Ballot | undefined;
  /** Key usage statistics. Undefined until the partition first opens. */
  uses: KeyUses | undefined;
  clearing?: Clearing | undefined;
  /** Created by the first WATCH, and dropped when the log changes other than by this owner's writes (W12). */
  watchedKeys: WatchedKeys | undefined;
  /** The keys that were dumped for MIGRATE. Created on first use, and dropped together with `watchedKeys`. */
  dumpedKeys: DumpedKeys | undefined;
  /** Undefined until a client blocks. */
  waiters: Waiters | undefined;
}

/** A background pass that deletes the keys of a database after FLUSHDB (`slave/serving/writes/discarded.ts`). */
export interface Clearing {
  readonly database: number;
  /** The store key at which the pass continues. */
  after: Buffer | undefined;
  hasFound: boolean;
  readonly cold: ColdRanges;
}

export interface Ballot {
  readonly epoch: Epoch;
  readonly number: number;
  /** When votes were first requested. The ballot covers the writes that had arrived by then. */
  readonly askedAt: Instant;
  /** When the members that have not voted were last asked. */
  remindedAt: Instant;
  readonly votes: Map<SlaveId, Vote>;
}

/** The owner's side of copying a partition to a learner (`migration/sender.ts`). */
export interface Grow {
  readonly epoch: Epoch;
  readonly base: Epoch;
  readonly learner: Progress;
  /** Identifies the run of the learner's process, if the coordination server named it. */
  readonly start: string | undefined;
  /** A dead member that the learner replaces (`raft/members.ts`). */
  instead: Member | undefined;
  mode: CopyMode;
  /** Where the learner's log begins. */
  begin: Position;
  /** The last sequence number sent to the learner. New entries are streamed to it only once it has caught up. */
  sent: number;
  stage: 'copying' | 'catching-up' | 'adopting';
  /** The table is copied in parts. This is the number of the part in flight, or -1 if the learner has not begun. */
  part: number;
  from: Buffer | undefined;
  next: Buffer | undefined;
  isLastPart: boolean;
  /**
   * The check of the owner's table for corruption, which begins after the last part is copied. Undefined before that,
   * or if no check is needed.
   */
  check: TableScrub | undefined;
  /** When `check` last made progress. */
  checkedAt: Instant;
  /** The extra time that the current part may take because of its size. */
  partMs: number;
  /** Whether the next part is waiting for its turn (`migration/pace.ts`). */
  isWaiting: boolean;
  askedAt: Instant;
  /** When sending of the log began. Acknowledgements of earlier frames belong to a previous attempt. */
  streamedAt: Instant;
  /** When the learner last made progress. */
  progressAt: Instant;
  /**
   * When the learner last said that it is withholding its acknowledgement, so that the owner waits for the learner's
   * disk.
   */
  withheldAt: Instant;
  /** New writes are held back until then, so that a steady stream of them cannot keep the learner behind (G1). */
  heldBackUntil: Instant | undefined;
  /** After holding back writes has failed to let the learner catch up, writes run freely until this time. */
  restUntil: Instant;
  readonly throttle: WriteThrottle;
}

/** The learner's side of copying a partition (`migration/receiver.ts`). */
export interface Learning {
  readonly grow: Epoch;
  readonly base: Epoch;
  readonly owner: Member;
  /** Whether the learner continues from its old data (a partial resync) rather than from nothing. */
  readonly isOnward: boolean;
  readonly begin: Position;
  /**
   * `next` is the next part to receive. All parts before `saved` are durable; -1 means that not even the learner's
   * initial state is durable yet.
   */
  next: number;
  saved: number;
  /**
   * Set while the learner withholds an acknowledgement to slow the owner down: the owner's send time, which that
   * acknowledgement will echo (`replication/flow-control.ts`).
   */
  withheldEcho?: number | undefined;
}

export const NEVER_MEMBER: Absent = { kind: 'absent', retiredAt: NEVER };

export const newFollower = (): Follower => ({
  kind: 'follower',
  isInSync: false,
  rounds: 0,
  catchUpRound: undefined,
  waitingSince: NEVER,
  caughtUpTo: 0,
});

/** `before` is the previous role, if this process was already the owner. */
export const newOwner = (
  before?: Pick<Owner, 'isEstablished' | 'confirmedAt' | 'uses' | 'watchedKeys' | 'dumpedKeys'>,
): Owner => ({
  kind: 'owner',
  phase: 'closed',
  isEstablished: before?.isEstablished ?? false,
  confirmedAt: before?.confirmedAt ?? NEVER,
  fetchingFrom: undefined,
  grow: undefined,
  quiesce: undefined,
  heir: undefined,
  isCongested: false,
  dedupTable: new DedupTable(),
  ballot: undefined,
  uses: before?.uses,
  watchedKeys: before?.watchedKeys,
  dumpedKeys: before?.dumpedKeys,
  waiters: undefined,
});

/** Undefined if no client is blocked here. */
export const waitersOf = ({ role }: { readonly role: Role }): Waiters | undefined =>
  role.kind === 'owner' && role.waiters !== undefined && role.waiters.all.size > 0 ? role.waiters : undefined;

/** Undefined if no client watches a key here. */
export const watchedKeysOf = ({ role }: { readonly role: Role }): WatchedKeys | undefined =>
  role.kind === 'owner' && role.watchedKeys?.isEmpty === false ? role.watchedKeys : undefined;

/** Returns the role with all its activity in progress cancelled. */
export function atRest(role: Role): Role {
  switch (role.kind) {
    case 'absent':
      return role;
    case 'learner':
      return { ...role, learning: undefined };
    case 'follower':
      return newFollower();
    case 'owner':
      return newOwner(role);
    default:
      return unreachable(role);
  }
}
