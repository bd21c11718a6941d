/**
 * The gateway's state: a record for each command under way, a lane for each partition, links to each slave.
 *
 *    clients ──► lane of partition 0 ──┐
 *            ──► lane of partition 1 ──┼──► link of slave s1 ──► socket
 *            ──► lane of partition 2 ──┘
 *            ──► lane of partition 3 ─────► its link for large commands ──► socket
 *
 * A *lane* keeps the order of one partition's commands, whichever slave they go to. A *link* keeps the order of
 * everything that was sent to one slave, since the replies come in that order. A *reader* stands for one client's reads
 * of one partition where followers may answer them; these reads use links of their own. A `Forward` is the record of
 * one command. The state machine emits that same object as its output (effect) when the command is answered, which
 * saves an allocation.
 *
 * This file only defines the state. It is changed by `lane.ts`, `readers.ts`, `merge.ts` and `gateway.ts`.
 */
import { Deque } from '../common/util/deque.ts';
import { type Brand, type Partition, partition, type SlaveId } from '../common/ids.ts';
import type { Reply } from '../common/reply.ts';
import { type Instant, LONG_AGO } from '../common/time.ts';
import type { View } from '../common/view.ts';
import type { NamedText } from '../redis/frontend/scripting/script-cache.ts';
import type { Join, Subreply } from './split-commands.ts';

export interface Config {
  readonly partitions: number;
  /** How long a command may wait for a failover, and how long a slave may take to answer. */
  readonly requestTimeoutMs: number;
  /** The limit on unanswered commands of all clients together. Further commands are refused with TRYAGAIN. */
  readonly commandsMax: number;
  /**
   * Which slaves answer reads: the owner, or any member. With `any`, a client's reads of a partition all go to one
   * member.
   */
  readonly readFrom: 'owner' | 'any';
  /**
   * The slave in the gateway's own process. With `readFrom: 'any'`, it answers all reads of the partitions it holds.
   */
  readonly near?: SlaveId | undefined;
  /**
   * Whether follower reads are as consistent as owner reads. If so, a client may return to a follower after a write.
   */
  readonly areFollowersStrong: boolean;
  /** The size above which a command is sent on the slave's separate link for large commands. */
  readonly largeBytes: number;
  /** The maximum number of `Reader` records. Clients that would exceed it read only from owners. */
  readonly readersMax: number;
}

/**
 * The limit on unanswered commands. There are also limits per connection (1,000 commands) and per process (64 MiB).
 * This one covers what they miss: many connections with tiny commands, and commands that are split into thousands of
 * parts.
 */
export const COMMANDS_MAX = 500_000;

/**
 * The size above which a command uses the link for large commands. A value of this size takes some milliseconds, and
 * delays everything behind it on its link.
 */
export const LARGE_BYTES = 256 * 1_024;

/** The name of a slave's link for large commands. */
export type LargeLink = Brand<string, 'LargeLink'>;

/** The name of a slave's link for batches, which is used while that slave is the conductor. */
export type BatchLink = Brand<string, 'BatchLink'>;

/** The name of a command link. A slave's normal link is named by the slave's id. */
export type LinkName = SlaveId | LargeLink | BatchLink;

/** The suffix of a `LargeLink`. It cannot collide with a slave id, since ids contain no spaces. */
const LARGE = ' large';

export const largeLinkOf = (slave: SlaveId): LargeLink => `${slave}${LARGE}` as LargeLink; // Made only here.

export const isLargeLink = (name: LinkName): name is LargeLink => name.endsWith(LARGE);

const BATCHES = ' batches';

export const batchLinkOf = (slave: SlaveId): BatchLink => `${slave}${BATCHES}` as BatchLink; // Made only here.

export const isBatchLink = (name: LinkName): name is BatchLink => name.endsWith(BATCHES);

export function slaveOf(link: LinkName): SlaveId {
  const end = link.indexOf(' ');
  return (end === -1 ? link : link.slice(0, end)) as SlaveId; // Made from an id.
}

/**
 * The limit on `Reader` records, which take about 100 bytes each. It allows 2,000 clients that each read from 256
 * partitions.
 */
export const READERS_MAX = 500_000;

/**
 * How a connection's wave keeps track of a command in the lanes (Y1). A `counted` one is only counted. A `kept` one is given
 * back if it strays, or follows one of its client that has.
 */
export type InWave = 'counted' | 'kept' | undefined;

/**
 * A pending command: a client's command, a part of a split command, or the gateway's own. Once it is answered, the same
 * object serves as the `answer` effect.
 */
export interface Forward {
  readonly kind: 'answer';
  /** The dispatcher's number for the client's request. */
  readonly request: number;
  readonly client: number;
  readonly write: boolean;
  /** True for a WATCH, an EXEC or a blocking command. These never use the link for large commands. */
  readonly isTransaction: boolean;
  /** No follower may answer this command. */
  readonly isForOwner: boolean;
  /**
   * A write's sequence number in its lane, by which the slave recognizes a retry (E1); 0 until the write is first sent.
   * Reads have NOT_NUMBERED, and so has a WATCH, which must not be resent if it may have reached the slave.
   */
  number: number;
  /** Undefined for commands that belong to no partition. */
  readonly lane: Lane | undefined;
  /** The split command that this command is a part of, if any. */
  readonly merge: Merge | undefined;
  /**
   * The client's `Reader` for this partition. Its reads must go to the owner, not to a follower, until this command is
   * answered.
   */
  reader: Reader | undefined;
  readonly deadline: Instant;
  /** The encoded command. It is cleared once the command is answered, to free the memory. */
  bytes: Buffer;
  /** The scripts that the command refers to. */
  scripts: readonly NamedText[];
  readonly inWave: InWave;
  /** The reply on a timeout: the last refusal, or UNCERTAIN once the command may have taken effect (E9). */
  refusal: Buffer | undefined;
  /** The first slave whose link broke while this command was in flight. */
  lostAt: SlaveId | undefined;
  /**
   * True if the client has given the command up, or has left while it blocked. The command is not resent, or it would
   * overwrite a later write, or pop an element that nobody gets.
   */
  isAbandoned: boolean;
  /**
   * An answered command is never answered again. If still in a link's queue, it is a tombstone, and the late reply is
   * ignored.
   */
  answered: boolean;
  /** The reply as RESP2 bytes. If undefined, `reply` is the reply. */
  raw: Buffer | undefined;
  reply: Reply;
}

/** How the replies of the parts are combined. */
export type Form =
  | { readonly kind: Join }
  | { readonly kind: 'page'; readonly partition: number; readonly partitions: number };

/** Whether the command is part of a scan of all partitions. Such a scan must not miss any key. */
export const isOfRing = ({ kind }: Form): boolean => kind === 'page';

/** A command that is sent in parts. */
export interface Merge {
  /** The client's command. It is never sent itself. */
  readonly whole: Forward;
  readonly form: Form;
  /** The number of parts without a reply. */
  pending: number;
  /** For the form `values` (MGET): the positions of each part's values in the combined reply. */
  readonly places: Map<Forward, readonly number[]>;
  readonly replies: Subreply[];
  /** The size of the replies so far. */
  bytes: number;
  /** The error of the first part that failed. */
  failed: Buffer | undefined;
}

/** The commands of one partition from all clients, in the order in which they arrived. */
export interface Lane {
  readonly partition: Partition;
  /**
   * If true, commands go straight to `link`. If false, the lane is blocked: commands are queued until nothing is in
   * flight and a retry is triggered (by a timer, an opened link or a new view).
   */
  open: boolean;
  /** The link in use, or the last one. Everything in flight is on this link. */
  link: Link | undefined;
  /** Whether the lane uses the link for large commands. It changes links only when nothing is in flight. */
  isLarge: boolean;
  /** Commands in flight on `link`, including tombstones. */
  sent: number;
  /** The next write sequence number, higher than any used so far. */
  nextNumber: number;
  /** The sequence number up to which all writes are known to be answered (`reply-acks.ts`). */
  heard: number;
  /** The number that was last acknowledged to the partition with `PIAZZA HEARD`. */
  told: number;
  /** The highest sequence number whose reply the partition may be caching until the gateway acknowledges it. */
  kept: number;
  /**
   * A new write's sequence number is its position among all commands sent on the link (`Link.places`), plus this
   * offset.
   */
  offset: number;
  /** Commands to resend after a refusal or a broken link, in order. They are sent before `waiting`. */
  readonly returned: Deque<Forward>;
  /** Commands that were never sent. */
  readonly waiting: Deque<Forward>;
  /** The partition's epoch when the lane was last opened. */
  epoch: number;
  /** No live slave has all data of the partition, so waiting is useless. */
  lost: boolean;
  /** Whether blocked clients have ever waited at the partition's owner. */
  hasWaits: boolean;
  /** A command was refused since the lane was last opened. */
  refused: boolean;
  /** Whether the lane's last refusal was for a command that has strayed, so that the others need no pause. */
  hasDiverted: boolean;
  /** The clients with a read that was overtaken at the owner, and is sent again. */
  rereading: Set<number> | undefined;
  /** The time and the epoch at which the lane's writes began to get NOREPLICAS. */
  shortage: { readonly since: Instant; readonly epoch: number } | undefined;
  /** The number of pauses in a row, which sets the length of the pause after the next refusal. */
  pauses: number;
  /** The time of the slave's last reply while the lane was draining its commands in flight before switching links. */
  drainingAt: Instant;
  /** When the retry pause ends. Until then, only a new epoch of the partition triggers a retry. */
  retryAt: Instant | undefined;
}

/** One client's reads of one partition. */
export interface Reader {
  readonly lane: Lane;
  /** The client's number among those with readers. Its id would not do: a server's ids are all even, or all odd. */
  readonly turn: number;
  /** The link to the follower that answers the reads. Undefined if the owner does. */
  link: ReadLink | undefined;
  /** The number of the client's unanswered commands in the lane. */
  atOwner: number;
  /** The earliest time to go back to a follower. Only used with `areFollowersStrong`. */
  backAt: Instant;
  /** The number of reads sent to the follower that are neither answered nor rerouted to the owner. */
  sent: number;
}

/** A read that was sent to a follower. */
export interface FollowerRead {
  readonly reader: Reader;
  /** The read. Undefined once it has been rerouted to the owner; the follower's reply is then ignored. */
  forward: Forward | undefined;
  /** The deadline for the follower's reply. */
  readonly until: Instant;
}

/** Marks a client whose readers are not tracked, and which therefore reads only at the owners. */
export const AT_OWNERS = 'at the owners';

/** The state machine's record of a connection to a slave. */
export interface Link<Sent = Forward, Name = LinkName> {
  readonly slave: Name;
  open: boolean;
  /** When the slave last answered, and whether it was found to be silent since. */
  heardAt: Instant;
  isDoubted: boolean;
  /** Commands handed to the I/O layer and not answered, in the order of sending. */
  readonly inflight: Deque<Sent>;
  /** How many commands were ever sent on this link. */
  places: number;
  /** The SHA-1s of the scripts that the slave keeps for this link, and the size of their texts (`sent-scripts.ts`). */
  readonly scripts: Set<string>;
  scriptBytes: number;
  /** The bytes that this step sends, and the number of commands in them. */
  outgoing: Buffer[];
  outgoingCommands: number;
}

/** A link for reads only, on which the slave also serves the partitions that it follows. */
export type ReadLink = Link<FollowerRead, SlaveId>;

export type Effect =
  /** The reply to a client's request. Each request gets exactly one. */
  | Forward
  /** Write these bytes to this slave, in order. They contain `commands` commands, with one reply each. */
  | {
      readonly kind: 'send';
      readonly slave: LinkName;
      readonly parts: readonly Buffer[];
      readonly commands: number;
    }
  /** Like `send`, for the read link. */
  | {
      readonly kind: 'ask';
      readonly slave: SlaveId;
      readonly parts: readonly Buffer[];
      readonly commands: number;
    }
  /** An owner's notice about blocked clients (`redis/frontend/blocking/link-messages.ts`). */
  | { readonly kind: 'notice'; readonly raw: Buffer }
  /**
   * These partitions have a new owner, or the link to the owner has broken. The waits of blocked clients may be lost.
   */
  | { readonly kind: 'waits-lost'; readonly partitions: readonly Partition[] }
  /** Close the slave's read link. The reads in flight on it have already been rerouted to the owners. */
  | { readonly kind: 'hang-up'; readonly slave: SlaveId }
  /** Close the slave's link. It was silent for too long, or sent a reply that belongs to no command. */
  | { readonly kind: 'drop'; readonly slave: LinkName };

export interface State {
  readonly config: Config;
  view: View | undefined;
  unavailable: ReadonlySet<Partition>;
  /** Indexed by partition. */
  readonly lanes: readonly Lane[];
  readonly links: Map<LinkName, Link>;
  /** The open read links. */
  readonly readLinks: Map<SlaveId, ReadLink>;
  /** The readers, by client id and partition. */
  readonly readers: Map<number, Map<Partition, Reader> | typeof AT_OWNERS>;
  readersCount: number;
  /** How many clients have had readers. */
  readerTurns: number;
  /** Blocked lanes with commands in flight or queued. An idle lane may stay here until the next tick. */
  readonly troubled: Set<Lane>;
  /** The clients whose commands are given back, because one of them has strayed (Y1). */
  readonly diverted: Set<number>;
  /** Each client's unanswered blocking command, by client id. */
  readonly waits: Map<number, Forward>;
  /**
   * The lanes with unacknowledged replies, the size of those replies, and when to acknowledge them (`reply-acks.ts`).
   */
  readonly untold: Set<Lane>;
  untoldBytes: number;
  tellAt: Instant | undefined;
  /** The number of unanswered commands. Each part counts as one. */
  live: number;
  /** The earliest time at which a command, or a read at a follower, may be overdue. */
  deadlineAt: Instant | undefined;
  /** How much longer than usual slaves may take to answer. */
  slackMs: number;
  /** When a slave was last known to be busy with long work. */
  busyAt: Instant;
  isStopping: boolean;
  /** The earliest time at which a lane may try again. */
  retryAt: Instant | undefined;
  /** Collected by the current step: its effects, and the command links and read links that it has written to. */
  effects: Effect[];
  touched: Link[];
  touchedReads: ReadLink[];
}

/**
 * The retry pause after a refusal starts at 10 ms and doubles up to 100 ms. This adds little delay to a short failover,
 * and avoids a flood of retries during a long one.
 */
export const PAUSE = { firstMs: 10, maxMs: 100 };

export function newState(config: Config): State {
  const lanes = Array.from({ length: config.partitions }, (_, index) => newLane(partition(index)));
  return {
    config,
    view: undefined,
    unavailable: new Set(),
    lanes,
    links: new Map(),
    readLinks: new Map(),
    readers: new Map(),
    readersCount: 0,
    readerTurns: 0,
    troubled: new Set(),
    diverted: new Set(),
    waits: new Map(),
    untold: new Set(),
    untoldBytes: 0,
    tellAt: undefined,
    live: 0,
    deadlineAt: undefined,
    slackMs: 0,
    busyAt: LONG_AGO,
    isStopping: false,
    retryAt: undefined,
    effects: [],
    touched: [],
    touchedReads: [],
  };
}

const newLane = (place: Partition): Lane => ({
  partition: place,
  open: false,
  link: undefined,
  isLarge: false,
  sent: 0,
  nextNumber: 1,
  heard: 0,
  told: 0,
  kept: 0,
  offset: 0,
  returned: new Deque(),
  waiting: new Deque(),
  epoch: 0,
  lost: false,
  hasWaits: false,
  refused: false,
  hasDiverted: false,
  rereading: undefined,
  shortage: undefined,
  pauses: 0,
  drainingAt: LONG_AGO,
  retryAt: undefined,
});

export const newLink = <Sent, Name>(slave: Name): Link<Sent, Name> => ({
  slave,
  open: false,
  inflight: new Deque(),
  places: 0,
  scripts: new Set(),
  scriptBytes: 0,
  outgoing: [],
  outgoingCommands: 0,
  heardAt: LONG_AGO,
  isDoubted: false,
});

/** The client id of the batches and checks that serve all clients. */
export const OWN_REQUESTS = -3;

/** The `Forward.number` of a read or a WATCH. */
export const NOT_NUMBERED = -1;

interface ForwardSpec {
  readonly request: number;
  readonly client: number;
  readonly write: boolean;
  readonly isWatch?: boolean | undefined;
  readonly isTransaction?: boolean | undefined;
  /**
   * Set if only the owner may answer, because a follower's data might be too old. This applies to scans of all keys,
   * and to reads of blocked clients.
   */
  readonly isForOwner?: boolean | undefined;
  readonly deadline: Instant;
  readonly bytes: Buffer;
  readonly scripts?: readonly NamedText[] | undefined;
  readonly inWave?: InWave;
}

export const NO_SCRIPTS: readonly NamedText[] = [];

/** Every `Forward` is made here, so that all have the same hidden class, which keeps V8 fast. */
export function newForward(spec: ForwardSpec, lane: Lane | undefined, merge: Merge | undefined): Forward {
  return {
    kind: 'answer',
    request: spec.request,
    client: spec.client,
    write: spec.write,
    isTransaction: spec.isTransaction === true,
    isForOwner: spec.write || spec.isForOwner === true,
    number: spec.write && spec.isWatch !== true ? 0 : NOT_NUMBERED,
    lane,
    merge,
    reader: undefined,
    deadline: spec.deadline,
    bytes: spec.bytes,
    scripts: spec.scripts ?? NO_SCRIPTS,
    inWave: spec.inWave,
    refusal: undefined,
    lostAt: undefined,
    isAbandoned: false,
    answered: false,
    raw: undefined,
    reply: undefined,
  };
}

export const queuedOf = (lane: Lane): number => lane.returned.length + lane.waiting.length;

/** The earlier of two times. The first may be undefined. */
export const earlier = (a: Instant | undefined, b: Instant): Instant => (a === undefined || b < a ? b : a);
