/**
 * What the conductor and the owners say to each other (protocol, Y3 to Y8). A message has a step or an outcome for each
 * of several partitions. Each step is sent once, and a partition has one step under way at a time. Databases have the
 * numbers that clients select.
 */
import type { Key, Partition } from '../../common/ids.ts';
import type { KeyChange } from '../../common/key-change.ts';
import type { Mark } from '../../common/mark.ts';
import {
  bytes,
  f64,
  flag,
  latin1,
  type Layout,
  listOf,
  maybe,
  oneOf,
  partitionIndex,
  qualifiedKey,
  struct,
} from '../../common/wire/layout.ts';
import type { Effect } from '../keyspace/entry.ts';
import { INQUIRY_MESSAGE, type InquiryMessage } from '../keyspace/locks/inquiries.ts';
import type { PageId } from '../keyspace/pages/page.ts';
import { PIECE, type Piece } from './batches.ts';
import type { DatabaseChanges } from './databases.ts';
import { EFFECT } from './records.ts';

/** The watches of one EXEC in one partition. */
export interface WatchCheck {
  readonly gateway: string;
  readonly start: number;
  readonly numbers: readonly number[];
}

/** A command that the owner runs dry, to find the pages that it needs. `seed` repeats its random choices. */
export interface DryRun {
  readonly piece: Piece;
  readonly seed: number;
}

/** Holds these keys, and asks for their records. */
export interface Lend {
  readonly kind: 'lend';
  readonly keys: readonly Key[];
  /** Long strings are lent without their bytes, unless they are named here. */
  readonly strings: readonly Key[];
  readonly pages: readonly PageId[];
  readonly dryRuns: readonly DryRun[];
  readonly watches: readonly WatchCheck[];
}

/** Asks for the next keys of a database in the order of the store. All keys must be held. */
export interface List {
  readonly kind: 'list';
  readonly database: number;
  readonly slot: number;
  readonly after: Key | undefined;
  readonly match: string;
  readonly count: number;
}

/** Asks for the time series that match a label query. All keys must be held. */
export interface FindSeries {
  readonly kind: 'series';
  readonly database: number;
  readonly args: readonly Buffer[];
}

/** Stores pages of new trees, which no key uses yet (Y11). */
export interface Stage {
  readonly kind: 'stage';
  readonly roots: readonly PageId[];
  readonly pages: readonly Effect[];
  readonly isHeedful: boolean;
}

/** What the tangled jobs of a round have done in one partition. */
export interface TangledWork {
  /** The flushes and swaps, which come before the effects. */
  readonly databases: DatabaseChanges | undefined;
  readonly effects: readonly Effect[];
  readonly planted: readonly PageId[];
  /** The pages among the effects that must not exist yet. */
  readonly fresh: readonly PageId[];
  readonly changes: readonly KeyChange[];
  /** Whether the jobs have reckoned with a lack of space or replicas. */
  readonly isHeedful: boolean;
}

/** What eviction and OBJECT know of a key. */
export interface Usage {
  readonly idleMs: number;
  readonly frequency: number;
}

/** How tangled jobs have used a key. */
export interface KeyUse {
  readonly key: Key;
  /** The usage that the key has begun anew with, because it was created or restored. */
  readonly restored: Usage | undefined;
  /** Whether the key was accessed after that. */
  readonly isTouched: boolean;
}

/** The last work of a partition. It ends in a seal, or in a round that cannot write, in a hold. */
export interface Run {
  readonly kind: 'run';
  readonly isSealed: boolean;
  readonly tangled: TangledWork | undefined;
  readonly uses: readonly KeyUse[];
  readonly pieces: readonly Piece[];
}

export type Order =
  /** Only the header is meant, and there is no outcome. */
  | { readonly kind: 'header' }
  | Lend
  /** Holds all keys. With a name, a backup takes its snapshot. */
  | { readonly kind: 'cut'; readonly name: string | undefined }
  | List
  | FindSeries
  | Stage
  | Run
  /** Releases the hold of a round that cannot write, if it has stood. */
  | { readonly kind: 'confirm'; readonly uses: readonly KeyUse[] };

export interface Step {
  readonly partition: Partition;
  /** The partition's last decided round, or '' if there is none. Undefined while the conductor is unsure of its ledger. */
  readonly decided: string | undefined;
  /** How many steps of this round the partition has done. */
  readonly number: number;
  readonly order: Order;
}

/** A key as the conductor gets it. */
export interface Loan extends Usage {
  /** A deletion stands for an absent key. */
  readonly entry: Effect;
  /** The length of a string whose bytes are left out; otherwise 0. */
  readonly deferredBytes: number;
  /** Whether the key is absent, but a cut has counted its expired record. */
  readonly isCounted: boolean;
}

export interface PageLoan {
  readonly id: PageId;
  readonly bytes: Buffer;
}

/** A partition's time, which its first step has fixed. */
export interface HeldTime {
  readonly now: number;
  readonly aheadMs: number;
}

export interface Lent {
  readonly kind: 'lent';
  readonly time: HeldTime;
  /** Whether all that was read is committed. */
  readonly isCommitted: boolean;
  readonly loans: readonly Loan[];
  /** Each page follows the record or the page that leads to it. */
  readonly pages: readonly PageLoan[];
  /** For each check, the watched keys, or undefined if one has changed. */
  readonly watched: readonly (readonly Key[] | undefined)[];
}

export interface Counted {
  readonly kind: 'counted';
  readonly time: HeldTime;
  readonly epoch: number;
  readonly seq: number;
  readonly counts: readonly { readonly database: number; readonly keys: number }[];
}

export interface Listed {
  readonly kind: 'listed';
  /** `code` is the first byte of a collection's record. */
  readonly found: readonly { readonly key: Key; readonly code: number | undefined }[];
  /** The last key that was looked at, unless there are no more. */
  readonly last: Key | undefined;
}

export interface Matched {
  readonly kind: 'matched';
  readonly found: readonly { readonly name: Buffer; readonly labels: Buffer; readonly samples: Buffer }[];
  /** The names of candidates whose result depends on their rule's source, and which the conductor must borrow. */
  readonly deferred: readonly Buffer[];
}

export interface Ran {
  readonly kind: 'ran';
  /** The encoded reply to each piece. */
  readonly replies: readonly Buffer[];
  /** The pieces that Redis would have run, but that were refused here. */
  readonly refused: readonly number[];
  /** What each piece has changed. Empty if nobody listens. */
  readonly changes: readonly (readonly KeyChange[])[];
}

export type Outcome =
  | { readonly kind: 'ok' }
  | Lent
  | Counted
  | Listed
  | Matched
  | Ran
  /** The pieces at `places` need keys of other partitions, so no piece has had an effect. */
  | { readonly kind: 'strayed'; readonly places: readonly number[] }
  /** The partition has the seal of an earlier round, which the step's header could not end. */
  | { readonly kind: 'sealed' }
  /** The partition takes no more data now, and the tangled jobs must be run with this error in mind. */
  | { readonly kind: 'full'; readonly error: string }
  | { readonly kind: 'failed'; readonly error: string };

export interface PlacedOutcome {
  readonly partition: Partition;
  readonly round: string;
  /** The number of the answered step, so that a repeated outcome does not count for the next one. */
  readonly number: number;
  readonly outcome: Outcome;
}

export type RoundMessage =
  | { readonly kind: 'steps'; readonly round: string; readonly steps: readonly Step[] }
  | { readonly kind: 'outcomes'; readonly outcomes: readonly PlacedOutcome[] }
  /** An owner asks for the headers of partitions that have had a hold or a seal for some time. */
  | { readonly kind: 'ask'; readonly partitions: readonly Partition[] }
  /** Between owners, about the records of an earlier format. */
  | { readonly kind: 'former'; readonly message: InquiryMessage };

const partition = partitionIndex;
const keys = listOf(qualifiedKey);
const pageIds = listOf(latin1);
const effects = listOf(EFFECT);
const mark = latin1 as Layout<unknown> as Layout<Mark>; // Only marks are written there.
const changes = listOf(
  struct<Omit<KeyChange, 'isTold'>>({ key: qualifiedKey, events: listOf(latin1), by: maybe(mark) }),
);
const databases = maybe(
  struct<DatabaseChanges>({ flushed: maybe(listOf(f64)), swaps: bytes, dropsIndexes: flag }),
);
const usage = { idleMs: f64, frequency: f64 };
const uses = listOf(
  struct<KeyUse>({ key: qualifiedKey, restored: maybe(struct<Usage>(usage)), isTouched: flag }),
);
const time = struct<HeldTime>({ now: f64, aheadMs: f64 });

const order = oneOf<Order>({
  header: {},
  lend: {
    keys,
    strings: keys,
    pages: pageIds,
    dryRuns: listOf(struct<DryRun>({ piece: PIECE, seed: f64 })),
    watches: listOf(struct<WatchCheck>({ gateway: latin1, start: f64, numbers: listOf(f64) })),
  },
  cut: { name: maybe(latin1) },
  list: { database: f64, slot: f64, after: maybe(qualifiedKey), match: latin1, count: f64 },
  series: { database: f64, args: listOf(bytes) },
  stage: { roots: pageIds, pages: effects, isHeedful: flag },
  run: {
    isSealed: flag,
    tangled: maybe(
      struct<TangledWork>({ databases, effects, planted: pageIds, fresh: pageIds, changes, isHeedful: flag }),
    ),
    uses,
    pieces: listOf(PIECE),
  },
  confirm: { uses },
});

const outcome = oneOf<Outcome>({
  ok: {},
  lent: {
    time,
    isCommitted: flag,
    loans: listOf(struct<Loan>({ entry: EFFECT, deferredBytes: f64, isCounted: flag, ...usage })),
    pages: listOf(struct<PageLoan>({ id: latin1, bytes })),
    watched: listOf(maybe(keys)),
  },
  counted: { time, epoch: f64, seq: f64, counts: listOf(struct({ database: f64, keys: f64 })) },
  listed: { found: listOf(struct({ key: qualifiedKey, code: maybe(f64) })), last: maybe(qualifiedKey) },
  matched: { found: listOf(struct({ name: bytes, labels: bytes, samples: bytes })), deferred: listOf(bytes) },
  ran: { replies: listOf(bytes), refused: listOf(f64), changes: listOf(changes) },
  sealed: {},
  full: { error: latin1 },
  failed: { error: latin1 },
  strayed: { places: listOf(f64) },
});

export const ROUND_MESSAGE = oneOf<RoundMessage>({
  steps: {
    round: latin1,
    steps: listOf(struct<Step>({ partition, decided: maybe(latin1), number: f64, order })),
  },
  outcomes: { outcomes: listOf(struct<PlacedOutcome>({ partition, round: latin1, number: f64, outcome })) },
  ask: { partitions: listOf(partition) },
  former: { message: INQUIRY_MESSAGE },
});
