/**
 * The role that a replica has in its partition. Each role has only the fields that mean something in it.
 *
 *     absent ──── copied to ────► learner ──── adopted ───► follower ◄──── configured ────► owner
 *       ▲                                                     │                            │
 *       └───────────── a configuration without this slave ────┴────────────────────────────┘
 *
 * Only `hard-state.ts` gives a replica another role. A fence leaves the role as it is, and stops what the replica does in it
 * (`atRest`).
 */
import type { Throttle } from '../migration/throttle.ts';
import type { ColdRanges } from '../tables/cold-ranges.ts';
import type { Epoch, SlaveId } from '../../common/ids.ts';
import { unreachable } from '../../common/invariant.ts';
import type { Opening } from '../../common/message/control.ts';
import { type Instant, NEVER } from '../../common/time.ts';
import type { Member } from '../../common/view.ts';
import type { KeyUses } from '../eviction/key-uses.ts';
import { DedupTable } from '../log/dedup-table.ts';
import type { Position } from '../log/position.ts';
import type { CopyMode, Vote } from '../peers/messages.ts';
import type { Progress } from './progress.ts';
import type { Waiters } from '../serving/blocking/waiters.ts';
import type { DumpedKeys } from '../../redis/migrate/dumped-keys.ts';
import type { WatchedKeys } from '../serving/watched-keys.ts';
import type { TableScrub } from '../tables/table-scrub.ts';

export type Role = Absent | Learner | Follower | Owner;

/** Not a member. It may still hold what it had as one, so that it lacks only the changes if it returns. */
export interface Absent {
  readonly kind: 'absent';
  /** When it stopped being a member. */
  readonly retiredAt: Instant;
}

/** The partition is being copied to it, and it will be a member. */
export interface Learner {
  readonly kind: 'learner';
  /** The grow for which the data was copied. */
  readonly learns: Epoch;
  /** It began from what it held before, so its data is whole at every entry. */
  readonly isOnward: boolean;
  /** Undefined after a fence or a restart: it takes nothing more, and keeps what it has. */
  readonly learning: Learning | undefined;
}

export interface Follower {
  readonly kind: 'follower';
  /** Its source has told it where the log ends. Before that it takes no entries and answers no reads. */
  isInSync: boolean;
  /** How many positions it has sent. Each has its own number, even if a probe came twice. */
  rounds: number;
  /** The position that its source has not answered yet. */
  catchUpRound: number | undefined;
  /** Since when it has waited for that answer, or for its next part. */
  waitingSince: Instant;
  /** Where the log ended when it was last brought in sync. Other members may know that more of it is committed. */
  caughtUpTo: number;
}

export interface Owner {
  readonly kind: 'owner';
  /**
   * `closed` until a configuration names this start of the process, `catching-up` while all members are brought in sync
   * with the best log.
   */
  phase: 'closed' | 'catching-up' | 'open';
  /** Everything that clients were told is committed here, and no configuration with another owner is known (P7). */
  isEstablished: boolean;
  /** When the last question was sent that the coordination server answered with "you are still the owner" (P7). */
  confirmedAt: Instant;
  /** The member whose log is better, while it is fetched. */
  fetchingFrom: SlaveId | undefined;
  grow: Grow | undefined;
  /**
   * It will be handed over under this number (F7). It takes no new writes, and is fenced when the open ones are done.
   */
  quiesce: { readonly number: Epoch; readonly until: Instant } | undefined;
  /** The member to which it hands the partition over as soon as nothing is under way (`raft/members.ts`). */
  heir: { readonly slave: SlaveId; readonly until: Instant } | undefined;
  /** How it began the epoch for which it was last elected (N6). */
  elected?: { readonly epoch: Epoch; readonly opening: Opening };
  /** Requests wait until less of the log is on its way to the followers. */
  isCongested: boolean;
  /** What gateways' writes were answered since it opened and before, including what is not committed yet (E2). */
  dedupTable: DedupTable;
  /** The latest vote of the members on writes (`two-phase/voting.ts`). */
  ballot: Ballot | undefined;
  /** Undefined until it first opens. */
  uses: KeyUses | undefined;
  clearing?: Clearing | undefined;
  /** Undefined until a client watches a key, and again when the log has changed other than by its own writes (W12). */
  watchedKeys: WatchedKeys | undefined;
  /** Undefined until a client migrates a key, and again when `watchedKeys` is. */
  dumpedKeys: DumpedKeys | undefined;
  /** Undefined until a client blocks. */
  waiters: Waiters | undefined;
}

/** A pass over the keys of a discarded database (`slave/discarded.ts`). */
export interface Clearing {
  readonly database: number;
  /** The place in the store where it goes on. */
  after: Buffer | undefined;
  hasFound: boolean;
  readonly cold: ColdRanges;
}

export interface Ballot {
  readonly epoch: Epoch;
  readonly number: number;
  /** When the members were first asked. The vote is on the writes that had come by then. */
  readonly askedAt: Instant;
  /** When those that have not voted were last asked. */
  remindedAt: Instant;
  readonly votes: Map<SlaveId, Vote>;
}

/** The owner's side of copying a partition to a learner (`migration/sender.ts`). */
export interface Grow {
  readonly epoch: Epoch;
  readonly base: Epoch;
  readonly learner: Progress;
  /** The nonce of the learner's start, if the coordination server named it. */
  readonly start: string | undefined;
  /** A dead member that the learner replaces (`raft/members.ts`). */
  instead: Member | undefined;
  mode: CopyMode;
  /** Where the learner's log begins. */
  begin: Position;
  /**
   * Up to here the log was sent. Until the learner has caught up, new entries are not sent to it as they are written.
   */
  sent: number;
  stage: 'copying' | 'catching-up' | 'adopting';
  /** The number of the part that is under way; -1: the learner has not begun. */
  part: number;
  from: Buffer | undefined;
  next: Buffer | undefined;
  isLastPart: boolean;
  /** The pass over the owner's table that began behind the last part. Undefined: none is needed, or not yet. */
  check: TableScrub | undefined;
  /** When it last came further. */
  checkedAt: Instant;
  /** How much longer than usual that part may take, because it is large. */
  partMs: number;
  /** Its next part waits for its turn. */
  isWaiting: boolean;
  askedAt: Instant;
  /** When the log began to be sent. Acknowledgements of anything earlier belong to another attempt. */
  streamedAt: Instant;
  /** When the learner last had more than before. */
  progressAt: Instant;
  /** When the learner last said that it withholds its acknowledgement. */
  withheldAt: Instant;
  /** New writes are held back until then, so that a steady stream of them cannot keep the learner behind (G1). */
  heldBackUntil: Instant | undefined;
  /** If holding writes back for a moment was not enough, they go on undisturbed until then. */
  restUntil: Instant;
  readonly throttle: Throttle;
}

/** The learner's side (`migration/receiver.ts`). */
export interface Learning {
  readonly grow: Epoch;
  readonly base: Epoch;
  readonly owner: Member;
  /** It continues from what it held before, rather than from nothing. */
  readonly isOnward: boolean;
  readonly begin: Position;
  /** The next part to take in. `saved`: everything before this part is durable; -1: not even what was here before. */
  next: number;
  saved: number;
  /** The echo of the acknowledgement that it owes the owner (`migration/flow-control.ts`). */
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

/** `before`: the role before, if this start of the slave was the owner already. */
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

/** The same role, with everything stopped that was under way in it. */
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
