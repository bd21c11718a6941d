/**
 * The messages between slaves. Each item concerns one partition under one epoch, and many partitions share a frame.
 *
 * A partition's members are the slaves that hold it, and one of them is the owner. A learner is a slave that is
 * receiving a copy in order to become a member.
 *
 * `sentAt` is a request's send time by the requester's clock, and the reply returns it as `echo`. A lease granted by
 * the reply lasts for the lease duration from that time (P1). So no list of pending requests is needed, and clocks of
 * different hosts are never compared.
 *
 *     append ► ack          the writes of a turn, and "I hold them durably"
 *     renew  ► renewed      leases on all partitions that the two share
 *     ping   ► pong         leases on some of them, at once
 *     probe  ► position     "this is the configuration: where does your log end?"
 *     catch-up              the reply to a position: "the log ends here" (once for each position)
 *     fetch  ► fetched      a new owner asks the member with the best log for what it lacks
 *     query  ► version      "how far is the log committed?" (asked of the member that commits first)
 *     vote-request ► vote   "may there be writes?" (two-phase)
 *     candidacy ► support   "may I be the owner?" (raft)
 *     take-over             "be the owner in my place" (raft)
 *     elected               "I am the owner" (raft; told to every slave)
 *     round                 between the conductor and the owners (`redis/rounds/steps.ts`)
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
  /** The highest committed sequence number. */
  readonly committed: number;
  readonly entry: Entry;
}

export interface AckItem {
  readonly partition: Partition;
  readonly epoch: Epoch;
  /** The last durable sequence number in the sender's log. With `isGap`, the sender needs everything after it. */
  readonly seq: number;
  readonly echo: number;
  /** The append did not continue the sender's log. The sender must be probed. */
  readonly isGap: boolean;
}

export interface PingItem {
  readonly partition: Partition;
  readonly epoch: Epoch;
  /** The partition's clock, if the sender is the owner; otherwise 0. */
  readonly stamp: Stamp;
}

/** A partition for which the sender wants a lease from now on. */
export interface RenewItem extends EpochItem {
  /** How far the partition's clock is ahead of the sender's, in ms, if the sender is the owner; otherwise 0. */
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

/** A candidate's request for a vote in the election of an owner (R1). */
export interface CandidacyItem extends EpochItem {
  /** A pre-vote: the candidate only asks whether it would be supported (R4). */
  readonly isTrial: boolean;
  /** The epoch whose owner has stepped down for good, which voids that owner's leases (R10). 0 if there is none. */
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
  /** The serial number of this `position` message. The `catch-up` message that answers it repeats the number. */
  readonly round: number;
  readonly end: Position;
  /** The position just before each of the log's latest epoch changes, newest first. */
  readonly turns: readonly Position[];
  readonly committed: number;
}

/** The maximum length of `PositionItem.turns`. */
export const TURNS_MAX = 8;

export interface CatchUpItem extends EpochItem {
  /** The `round` of the `position` message being answered. Only the reply to the newest round counts. */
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
  /** Whether the requested entries have already been trimmed from the log. */
  readonly isTooOld: boolean;
}

export interface CopyPart extends EpochItem {
  readonly grow: Epoch;
  readonly number: number;
  /** The committed sequence number at which the records were read. */
  readonly committed: number;
  readonly records: readonly Effect[];
  /** The encoded dedup table as of `committed` (`log/dedup-table.ts`). */
  readonly dedupEntries: Buffer;
  /** The partition's clock when the records were read. */
  readonly stamp: Stamp;
  readonly isLast: boolean;
}

/**
 * How a copy to a learner (a new replica) begins. `ask`: the learner may offer a position to resume from. `onward`: a
 * partial resync from that position. `anew`: a full sync.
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
  | { readonly kind: 'round'; readonly bytes: Buffer }
  | ({ readonly kind: 'take-over'; readonly highest: Epoch } & EpochItem)
  | { readonly kind: 'probe'; readonly sentAt: number; readonly items: readonly ProbeItem[] }
  | { readonly kind: 'position'; readonly echo: number; readonly items: readonly PositionItem[] }
  | { readonly kind: 'catch-up'; readonly item: CatchUpItem }
  | ({ readonly kind: 'fetch'; readonly after: number } & EpochItem)
  | { readonly kind: 'fetched'; readonly item: FetchedItem }
  | ({
      readonly kind: 'copy-begin';
      readonly grow: Epoch;
      readonly mode: CopyMode;
      /** Where the learner's log begins. */
      readonly base: Position;
    } & EpochItem)
  /** The learner is a former member, and has all data up to position `has`. */
  | ({ readonly kind: 'copy-offer'; readonly grow: Epoch; readonly has: Position } & EpochItem)
  /**
   * The learner has durably stored all parts before `next`. `isOnward` says whether it actually began a partial resync,
   * and `base` at which position.
   */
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
