/**
 * What slaves say to each other. Everything is about one partition under one epoch, and many partitions share a frame.
 *
 * `sentAt` is the asker's own clock, and comes back as `echo`. The answer is a lease that holds until `T` after that
 * time (P1). So nobody keeps a list of open questions, and clocks of different machines are never compared.
 *
 *     append ► ack          the writes of a turn, and "I hold them durably"
 *     renew  ► renewed      leases on all partitions that the two share
 *     ping   ► pong         leases on some of them, at once
 *     probe  ► position     "this is the configuration: where does your log end?"
 *     level                 the answer to a position: "the log ends here" (once for each position)
 *     fetch  ► fetched      a new owner asks the member with the best log for what it lacks
 *     query  ► version      "how far is the log committed?" (asked of the member that is the first to know)
 *     vote-request ► vote   "may there be writes?" (two-phase)
 *     candidacy ► support   "may I be the owner?" (raft)
 *     take-over             "be the owner in my place" (raft)
 *     elected               "I am the owner" (raft; told to every slave)
 *     copy-begin ► copy-state ◄► copy-part      a snapshot for a learner
 *     copy-begin ► copy-offer ► copy-begin      or only what has changed, if it was a member before
 */
import type { Epoch, Partition } from '../../common/ids.ts';
import type { AdoptedConfiguration } from '../../common/message/control.ts';
import type { Stamp } from '../../common/time.ts';
import type { Configuration } from '../../common/view.ts';
import type { Effect } from '../../redis/keyspace/write-set.ts';
import type { Entry } from '../log/entry.ts';
import type { Position } from '../log/position.ts';

export interface AppendItem {
  readonly partition: Partition;
  readonly epoch: Epoch;
  /** Everything up to here is committed. */
  readonly committed: number;
  readonly entry: Entry;
}

export interface AckItem {
  readonly partition: Partition;
  readonly epoch: Epoch;
  /** The log is durable at the sender up to here. After a gap, that is all that the sender has. */
  readonly seq: number;
  readonly echo: number;
  /** The append did not continue the sender's log. The sender must be probed. */
  readonly isGap: boolean;
}

export interface PingItem {
  readonly partition: Partition;
  readonly epoch: Epoch;
  /** The partition's clock, if the asker is the owner; otherwise 0. */
  readonly stamp: Stamp;
}

/** A partition for which the asker wants a lease from now on. */
export interface RenewItem extends EpochItem {
  /** How far the partition's clock is ahead of the asker's, in ms, if the asker is the owner; otherwise 0. */
  readonly lead: number;
}

export interface EpochItem {
  readonly partition: Partition;
  readonly epoch: Epoch;
}

export interface CommitItem extends EpochItem {
  readonly committed: number;
}

export interface VoteRequestItem extends EpochItem {
  /** The vote that answers this request repeats its number. */
  readonly number: number;
}

export const VOTES = ['yes', 'no-space', 'veto'] as const;
export type Vote = (typeof VOTES)[number];

export interface VoteItem extends VoteRequestItem {
  readonly vote: Vote;
}

/** A member asks another one to support it as the next owner (R1). */
export interface CandidacyItem extends EpochItem {
  /** A pre-vote: the candidate only asks whether it would be supported (R4). */
  readonly isTrial: boolean;
  /** The epoch whose owner has closed for good (R10); 0: none. */
  readonly released: Epoch;
  /** The end of the candidate's log. */
  readonly end: Position;
}

export interface SupportItem extends EpochItem {
  readonly isTrial: boolean;
  readonly isGiven: boolean;
  /** The highest epoch at which the sender is fenced. */
  readonly highest: Epoch;
  /** The partition's clock at the sender. */
  readonly stamp: Stamp;
}

export interface ProbeItem {
  readonly partition: Partition;
  readonly configuration: Configuration;
  readonly stamp: Stamp;
}

export interface PositionItem extends EpochItem {
  /** The number of this position. The `level` that answers it repeats the number. */
  readonly round: number;
  readonly end: Position;
  /** The position just before each of the log's latest epoch changes, newest first. */
  readonly turns: readonly Position[];
  readonly committed: number;
}

/** The maximum length of `PositionItem.turns`. */
export const TURNS_MAX = 8;

export interface CatchUpItem extends EpochItem {
  /** The number of the position that this answers. Only the answer to the newest position counts. */
  readonly round: number;
  readonly sentAt: number;
  readonly entries: readonly Entry[];
  /**
   * Where the log ends, or undefined if more entries follow. What the receiver has beyond the end was never committed.
   */
  readonly end: Position | undefined;
}

export interface FetchedItem extends EpochItem {
  readonly after: number;
  readonly entries: readonly Entry[];
  /** The log no longer reaches back that far. */
  readonly isTooOld: boolean;
}

export interface CopyPart extends EpochItem {
  readonly grow: Epoch;
  readonly number: number;
  /** The committed point at which the records were read. */
  readonly committed: number;
  readonly records: readonly Effect[];
  /** The gateways' dedup entries at that point (`log/dedup-table.ts`). */
  readonly dedupEntries: Buffer;
  /** The partition's clock when the records were read. */
  readonly stamp: Stamp;
  readonly isLast: boolean;
}

/**
 * `ask`: the learner may offer what it has. `onward`: it continues from what it offered. `anew`: it begins with
 * nothing.
 */
export const COPY_MODES = ['ask', 'onward', 'anew'] as const;
export type CopyMode = (typeof COPY_MODES)[number];

export type PeerMessage =
  | { readonly kind: 'append'; readonly sentAt: number; readonly items: readonly AppendItem[] }
  | { readonly kind: 'ack'; readonly items: readonly AckItem[] }
  | { readonly kind: 'ping'; readonly sentAt: number; readonly items: readonly PingItem[] }
  | { readonly kind: 'pong'; readonly echo: number; readonly items: readonly EpochItem[] }
  | {
      readonly kind: 'renew';
      readonly sentAt: number;
      /**
       * The `sentAt` of an earlier renewal; `items` has the changes since then. With -1, `items` is the complete list.
       */
      readonly after: number;
      readonly items: readonly RenewItem[];
    }
  /** Grants all requested leases except those in `items`. */
  | { readonly kind: 'renewed'; readonly echo: number; readonly items: readonly EpochItem[] }
  | { readonly kind: 'commit'; readonly items: readonly CommitItem[] }
  | { readonly kind: 'query'; readonly sentAt: number; readonly items: readonly EpochItem[] }
  | { readonly kind: 'version'; readonly echo: number; readonly items: readonly CommitItem[] }
  | { readonly kind: 'vote-request'; readonly items: readonly VoteRequestItem[] }
  | { readonly kind: 'vote'; readonly items: readonly VoteItem[] }
  | { readonly kind: 'candidacy'; readonly items: readonly CandidacyItem[] }
  | { readonly kind: 'support'; readonly items: readonly SupportItem[] }
  | { readonly kind: 'elected'; readonly items: readonly AdoptedConfiguration[] }
  | ({ readonly kind: 'take-over'; readonly highest: Epoch } & EpochItem)
  | { readonly kind: 'probe'; readonly sentAt: number; readonly items: readonly ProbeItem[] }
  | { readonly kind: 'position'; readonly echo: number; readonly items: readonly PositionItem[] }
  | { readonly kind: 'level'; readonly item: CatchUpItem }
  | ({ readonly kind: 'fetch'; readonly after: number } & EpochItem)
  | { readonly kind: 'fetched'; readonly item: FetchedItem }
  | ({
      readonly kind: 'copy-begin';
      readonly grow: Epoch;
      readonly mode: CopyMode;
      /** Where the learner's log begins. */
      readonly base: Position;
    } & EpochItem)
  /** The learner was a member before, and holds everything up to here. */
  | ({ readonly kind: 'copy-offer'; readonly grow: Epoch; readonly has: Position } & EpochItem)
  /** The learner has everything before part `next` durably. `isOnward` and `base` say how it really began. */
  | ({
      readonly kind: 'copy-state';
      readonly grow: Epoch;
      readonly next: number;
      readonly isOnward: boolean;
      readonly base: Position;
    } & EpochItem)
  | { readonly kind: 'copy-part'; readonly part: CopyPart };

/** Whether a message concerns only leases. Such messages bypass the data on a second connection (W7). */
export const isAboutLeases = ({ kind }: PeerMessage): boolean =>
  kind === 'renew' || kind === 'renewed' || kind === 'ping' || kind === 'pong';
