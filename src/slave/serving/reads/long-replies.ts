/**
 * Streams long replies. Reading a million fields at once would block all other clients for a second, so such replies
 * are read in parts, one part per event-loop turn.
 *
 *     HGETALL k ─► does not fit in one part ─► what it reads is frozen ─► `PARTS slave name`
 *                                                      └──► part ─► part ─► … ─► the last one, or a timeout: the snapshot is freed
 *
 *     PIAZZA PART name from        [where the next part begins, how many elements there are in all, these elements]
 *
 * A gateway fetches the parts itself, on a separate link so that other commands do not queue behind them. For any other
 * client, this slave joins the parts into one reply (`redis/session/gathering.ts`).
 *
 * All parts show the moment at which the command was evaluated: data in memory is captured, and the store keeps a
 * snapshot. So ownership of the partition is checked only for the first reply, `PARTS`, which names the slave and the
 * reply to fetch. The parts remain valid even if the partition changes owner meanwhile.
 */
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { partFrom } from '../../../redis/keyspace/reply-part.ts';
import { sendable } from '../../../redis/keyspace/reply-size.ts';
import { fault } from '../../../common/fault.ts';
import { Failure, type Reply, Simple } from '../../../common/reply.ts';
import type { Instant } from '../../../common/time.ts';
import type { ListPart } from '../../../redis/frontend/session/reply-assembly.ts';
import type { State } from '../../state.ts';
import { unlessDamaged } from '../guards/damage-replies.ts';
import { evaluate } from '../guards/evaluation.ts';
import type { ReadCommand } from '../../request.ts';
import type { PartitionReadView } from './read-view.ts';

/**
 * The maximum number of open replies, each of which pins space in the store. Further replies are read whole, as in a
 * transaction.
 */
const REPLIES_MAX = 32;

/** A reply is dropped after this long without a request. A live reader asks for the next part at once. */
const UNREAD_MS = 5_000;

const gone = fault('CLUSTERDOWN', 'the rest of this reply has expired at the slave: retry the command');

/** Runs a read, limited to what fits in one turn. A traced command is not limited. */
export function runInPart(state: State, writeSet: WriteSet, reading: ReadCommand): Reply {
  const { wholeElements: elements, bytes } = state.host.limits.answer;
  if (reading.trace === undefined) writeSet.replyPart = partFrom(0, { elements, bytes });
  return sendable(evaluate(state, writeSet, reading.run, reading));
}

/** Whether the reply continues beyond the part that was read. */
export const isLong = ({ replyPart: part }: WriteSet): boolean =>
  part !== undefined && part.next < part.total;

/** Freezes the read view for a long reply, and returns the `PARTS` reply that announces it. */
export function announceParts(
  state: State,
  reading: ReadCommand,
  readView: PartitionReadView,
  now: Instant,
): Reply {
  const { config, longReplies, host } = state;
  const { run } = reading;
  const { database, user } = reading.context;
  if (longReplies.open.size >= REPLIES_MAX)
    return evaluate(state, new WriteSet(readView, database, user), run, reading);
  longReplies.count += 1;
  const name = `${config.nonce}-${longReplies.count}`;
  const told = new Simple(`PARTS ${config.self.slave} ${name}`);
  const frozen = readView.freeze(reading.keys);
  const replica = state.replicas[reading.partition];
  let skipped: readonly number[] | undefined;
  const read = (from: number): Failure | ListPart<Reply> => {
    const writeSet = new WriteSet(frozen, database, user);
    const part = (writeSet.replyPart = partFrom(from, host.limits.answer));
    part.skipped = skipped;
    const list = unlessDamaged(state, replica, () => evaluate(state, writeSet, run, reading));
    ({ skipped } = part);
    return list instanceof Failure ? list : { next: part.next, total: part.total, list };
  };
  longReplies.open.set(name, { told, usedAt: now, read, close: () => frozen.close() });
  return told;
}

/** The name of the long reply that `reply` announces. Compares by identity, so a look-alike reply does not count. */
export function leasedBy({ longReplies: { open } }: State, reply: Reply): string | undefined {
  if (open.size > 0 && reply instanceof Simple)
    for (const [name, { told }] of open) if (told === reply) return name;
  return undefined;
}

/** The part that begins at element `from`. The reply is dropped after its last part. */
export function partOf(state: State, name: string, from: number, now: Instant): Failure | ListPart<Reply> {
  const reply = state.longReplies.open.get(name);
  if (reply === undefined) return gone;
  reply.usedAt = now;
  const part = reply.read(from);
  if (part instanceof Failure || part.next >= part.total) forget(state, name);
  return part;
}

/** Drops the long replies that nobody asks for. To be called from time to time. */
export function forgetUnread(state: State, now: Instant): void {
  for (const [name, { usedAt }] of state.longReplies.open)
    if (now >= state.host.busy.deadlineOf(usedAt, UNREAD_MS)) forget(state, name);
}

function forget({ longReplies: { open } }: State, name: string): void {
  open.get(name)?.close();
  open.delete(name);
}
