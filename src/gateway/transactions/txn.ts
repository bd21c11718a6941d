/** What a gateway knows about one cross-partition transaction, from attempt to attempt. */
import { hasRoom, MEASURED_BYTES, memoryFailure, usableBytes } from '../../common/memory/drawing.ts';
import { encodeSpans, type Mark, rounded } from '../../common/message/trace.ts';
import { type Key, type Partition, partition } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Failure } from '../../common/reply.ts';
import { partitionOf, partitionOfKey, type Sharding } from '../../common/slot.ts';
import { after, FOREVER, type Instant } from '../../common/time.ts';
import { flat } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { type Attempt, COPIES_BYTES_MAX, type Copy } from '../../redis/keyspace/locks/steps.ts';
import { replyTooLarge } from '../../redis/keyspace/reply-size.ts';
import { REPLY_BYTES_MAX } from '../../redis/resp/scanner.ts';
import { encodeReply } from '../../redis/resp/writer.ts';
import { isError } from '../refusal.ts';
import type { Job, JobRequest } from './job.ts';
import { type Cut, cutOf, encodedList, type Piece, piecesIn, replyOfCut } from './pieces.ts';
import type { Planned } from './plan.ts';
import { type Context, deadlineFrom } from './procedure.ts';

export interface Txn extends Planned {
  readonly context: Context;
  readonly job: Job;
  readonly name: string;
  readonly cuts: readonly Cut[];
  readonly beganAt: Instant;
  host: Partition;
  /** No attempt begins after this time, except the first. */
  deadline: Instant;
  /** Like `deadline`, but no progress postpones it. */
  readonly lastTryAt: Instant;
  /** Whether the client has left. */
  isAbandoned: boolean;
  /** Whether the transaction shares its turn at the host's keys with others (`turns.ts`). */
  sharesHost: boolean;
  /** Whether the decision needs more than its share of the gateway's memory. */
  hasLargeDecision: boolean;
  priority: number | undefined;
  ttlMs: number;
  copyBytesMax: number;
  /** The numbers of attempts that were followed by a pause, have found new keys, and have lost a link. */
  pauses: number;
  discoveries: number;
  losses: number;
  /** The keys that were too large to be copied. */
  readonly tooLarge: Key[];
  /** The bytes that the latest attempt has copied in one direction, and its largest copy. */
  copies: CopiesSize;
  readonly marks: Mark[];
}

export interface CopiesSize {
  readonly bytes: number;
  readonly largest: Key | undefined;
}

export const NO_COPIES: CopiesSize = { bytes: 0, largest: undefined };

/** At first, a larger value makes its partition the host instead of being copied. */
const FIRST_COPY_BYTES_MAX = 64 << 10;

/** A lock lives for this share of the request timeout, and longer by the number of the transaction's keys. */
const TTL_SHARE = 1 / 3;
const TTL_MS_PER_KEY = 0.1;

/** A transaction that holds a lane gives up after this share of the request timeout, before the lane's commands do. */
const HOLDING_SHARE = 2 / 3;

/** The copies of a reply that exist while a gateway receives and joins its parts. */
export const REPLY_COPIES = 3;

/** A trace has room for 64 marks. */
const MARKS_MAX = 60;

export function txnOf(context: Context, { job, sharding, holdsLane, now }: JobRequest): Txn {
  const cuts = job.commands.map((command) => cutOf(command, sharding, job.form === 'exec'));
  const pieces = flat(cuts.map(piecesIn));
  const keyCount = pieces.reduce((sum, { keys }) => sum + keys.length, 0);
  return {
    context,
    job,
    sharding,
    name: context.newName(),
    cuts,
    pieces,
    isRead: job.watches.length === 0 && job.commands.every(({ spec }) => spec.kind === 'read'),
    found: new KeyMap(),
    beganAt: context.now,
    host: hostOf(context, pieces, job, sharding),
    deadline: deadlineFrom(context, now),
    lastTryAt: holdsLane ? after(now, HOLDING_SHARE * context.requestTimeoutMs) : FOREVER,
    isAbandoned: false,
    sharesHost: true,
    hasLargeDecision: false,
    priority: undefined,
    ttlMs: TTL_SHARE * context.requestTimeoutMs + TTL_MS_PER_KEY * keyCount,
    copyBytesMax: FIRST_COPY_BYTES_MAX,
    pauses: 0,
    discoveries: 0,
    losses: 0,
    tooLarge: [],
    copies: NO_COPIES,
    marks: [],
  };
}

/** The host's keys are not locked, so it is the partition of the most contended key, or else of the first. */
function hostOf(
  { queues }: Context,
  pieces: readonly Piece[],
  { watches: [watch] }: Job,
  sharding: Sharding,
): Partition {
  let best: Key | undefined;
  let longest = -1;
  for (const key of flat(pieces.map(({ keys }) => keys))) {
    noteProgress();
    const length = queues.lengthAt(key);
    if (length > longest) [best, longest] = [key, length];
  }
  if (best !== undefined) return partitionOfKey(best, sharding);
  return watch === undefined ? partition(0) : partitionOf(watch.slot, sharding.partitions);
}

export const nextAttemptOf = (
  { context, job, name, pieces, priority, host, ttlMs, copyBytesMax, discoveries }: Txn,
  predecessor?: string,
): Attempt => ({
  name: context.newName(),
  transaction: name,
  priority,
  predecessor,
  locksHost: discoveries > 0,
  host,
  ttlMs,
  copyBytesMax,
  replyBytesMax: Math.min(usableBytes() / REPLY_COPIES, Number.MAX_SAFE_INTEGER),
  isResp3: job.protocol === 3,
  isExec: job.form === 'exec',
  isOneCommand: job.form !== 'exec' && pieces.length > 1,
});

/** Leaves the attempt's next steps only the memory that the replies of earlier ones have not taken. */
export function besideReplies(
  attempt: Attempt,
  held: Iterable<{ readonly replies: readonly Buffer[] }>,
  bytesMax = Infinity,
): Attempt {
  let { replyBytesMax } = attempt;
  for (const { replies } of held) for (const { length } of replies) replyBytesMax -= length;
  return { ...attempt, replyBytesMax: Math.min(replyBytesMax, bytesMax) };
}

export function mayBlock({ job }: Txn): boolean {
  const [command] = job.commands;
  return job.form !== 'exec' && command?.spec.blocks?.timeout(command.args) !== undefined;
}

export function trace({ job, marks, context, beganAt }: Txn, what: string): void {
  if (job.form === 'traced' && marks.length < MARKS_MAX)
    marks.push({ what, ms: rounded(context.now - beganAt) });
}

/** The copies for the host. Those beyond the limit of a transaction are withheld. */
export function copiesFor(txn: Txn, lists: readonly (readonly Copy[])[]): readonly Copy[] {
  let left = COPIES_BYTES_MAX;
  const copies = flat(lists).map((copy): Copy =>
    copy.kind === 'value' && (left -= copy.value.length) < 0 ? { kind: 'withheld', key: copy.key } : copy,
  );
  txn.copies = NO_COPIES;
  noteCopied(txn, copies);
  return copies;
}

export function noteCopied(
  txn: Txn,
  values: readonly { readonly key: Key; readonly value?: Buffer }[],
): void {
  let largest = values[0];
  let bytes = 0;
  for (const one of values) {
    const { length } = one.value ?? EMPTY;
    bytes += length;
    if (length > (largest?.value?.length ?? 0)) largest = one;
  }
  txn.context.counts.copiedBytes += bytes;
  if (bytes > txn.copies.bytes) txn.copies = { bytes, largest: largest?.key };
}

/** The client's reply, once all pieces have theirs. */
export function replyOfTxn({ job, cuts, marks, context, beganAt, host }: Txn): Buffer {
  const replies = cuts.map(replyOfCut);
  const [only = EMPTY] = replies;
  if (job.form === 'exec') return encodedList(replies);
  if (job.form === 'command' || isError(only)) return only;
  const span = { by: 'transaction', partition: host, tookMs: rounded(context.now - beganAt), marks };
  return encodedList([only, encodeReply(encodeSpans([span]), 2)]);
}

/** The error if the replies so far are more than a client may get, or than this server can join. */
export function refusalOfReplies({ pieces }: Txn): Failure | undefined {
  const bytes = pieces.reduce((sum, { reply }) => sum + reply.length, 0);
  if (bytes > REPLY_BYTES_MAX) return replyTooLarge;
  return bytes < MEASURED_BYTES || hasRoom(2 * bytes) ? undefined : memoryFailure();
}
