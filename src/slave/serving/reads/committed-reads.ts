/**
 * Reads of committed data, at the owner or at a follower.
 *
 * The caller must check that this slave may serve the partition, both before and after the read (P4).
 */
import { Interruption } from '../../../redis/frontend/scripting/long-scripts.ts';
import { spansPartitions } from '../../../redis/rounds/batches.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { DATABASE_MAP_KEY } from '../../../redis/keyspace/database-map.ts';
import { timeOf } from '../../../redis/keyspace/time.ts';
import type { Run } from '../../../redis/datatypes/row.ts';
import { invariant } from '../../../common/invariant.ts';
import type { Reply } from '../../../common/reply.ts';
import type { Stamp } from '../../../common/time.ts';
import { keepsExpired } from '../../../common/move.ts';
import { countLookups, lookupsFor } from './owners-uses.ts';
import { TRYAGAIN } from '../../replication/history.ts';
import { mayBeLocked } from '../../replication/locks.ts';
import { clockOf, type Replica } from '../../replication/replica.ts';
import type { State, Timed } from '../../state.ts';
import { databaseMapOf } from '../../tables/tables.ts';
import { redirect } from '../guards/authority.ts';
import { refusalAfter } from '../guards/damage-replies.ts';
import { PartitionReadView } from './read-view.ts';
import { notificationsOf } from '../notifications/command-notifications.ts';
import { isLong, announceParts, runInPart } from './long-replies.ts';
import { type ClientCommand, maySpan, type ReadCommand } from '../../request.ts';

/**
 * Reads directly, bypassing the state machine. Returns `later` if the committed data is not enough, and the read must
 * be submitted to the state machine. The caller checks `refusalOf` before and after (P4).
 */
export function readCommitted(state: State, reading: ReadCommand, at: Timed): Reply | 'later' {
  const replica = state.replicas[reading.partition];
  if (replica === undefined) return TRYAGAIN;
  const { strongReads } = state.host.protocol;
  if (strongReads?.isCurrent(replica, reading.keys, state.host) === false) return 'later';
  return awaitsWrites(replica, reading) ? 'later' : readHere(state, replica, reading, at);
}

/**
 * Whether a WATCH must wait for uncommitted writes to its keys. A watch notices only writes that are evaluated after
 * it. So it would miss these writes, although its client could still read the old values (W12).
 */
function awaitsWrites({ role, prepared, table }: Replica, { run, keys }: ReadCommand): boolean {
  if (run.kind !== 'read' || run.awaitsWrites !== true || role.kind !== 'owner') return false;
  return (
    isWritten(prepared, table, keys) ||
    keys.some((key) => mayBeLocked({ prepared, table }, databaseMapOf(table).storedKey(key)))
  );
}

function isWritten(
  prepared: Replica['prepared'],
  table: Replica['table'],
  keys: ReadCommand['keys'],
): boolean {
  const map = databaseMapOf(table);
  return prepared.has(DATABASE_MAP_KEY) || keys.some((key) => prepared.has(map.storedKey(key)));
}

/** Like `readCommitted`, but also returns `later` if a long-running script was interrupted, and must be run again. */
export function readUnlessInterrupted(state: State, reading: ReadCommand, at: Timed): Reply | 'later' {
  try {
    return readCommitted(state, reading, at);
  } catch (error) {
    if (error instanceof Interruption) return 'later';
    throw error;
  }
}

/**
 * Reads the locally committed data. An expired key may be reported as gone only once the owner has committed its
 * removal (W4). An expired hash field may be reported as gone once an entry with that timestamp or a later one is
 * committed (H1). During an inbound migration from Redis, expired keys and fields are merely hidden (T2).
 */
export function readHere(state: State, replica: Replica, reading: ReadCommand, at: Timed): Reply | 'later' {
  try {
    return readTable(state, replica, reading, at);
  } catch (error) {
    return refusalAfter(state, replica, error);
  }
}

function readTable(
  state: State,
  replica: Replica,
  reading: ReadCommand,
  { now, wall }: Timed,
): Reply | 'later' {
  const { database, user } = reading.context;
  const isOwner = replica.role.kind === 'owner';
  const at = isOwner ? ownersTime(replica, { now, wall }) : clockOf(replica, now);
  const readView = new PartitionReadView(state, replica, timeOf(at, wall), 'committed');
  const writeSet = new WriteSet(readView, database, user);
  writeSet.lookups = lookupsFor(state, replica, now, reading.context);
  readView.begin(maySpan(reading, reading.run));
  const reply = runInPart(state, writeSet, reading);
  if (readView.hasSpanned) {
    writeSet.undoVariables();
    return spansPartitions;
  }
  const isStrong = state.host.protocol.strongReads !== undefined;
  const mayBeStale = !isOwner && !isStrong;
  const isAnswered =
    isCurrent(state, replica, readView, writeSet) &&
    (mayBeStale || readView.lockMetBy(writeSet, reading.run) === undefined);
  // Update the keyspace statistics and notifications, unless the read will be evaluated again, which would count it
  // twice.
  if (isAnswered || mayBeStale) {
    countLookups(state, writeSet.lookups);
    noteNotifications(state, reading, writeSet);
  } else writeSet.undoVariables();
  if (isAnswered) return isLong(writeSet) ? announceParts(state, reading, readView, now) : reply;
  if (isOwner) return 'later';
  return isStrong ? redirect(state, reading) : reply;
}

function isCurrent(state: State, replica: Replica, readView: PartitionReadView, writeSet: WriteSet): boolean {
  const isStrong = state.host.protocol.strongReads !== undefined;
  // Only the declared keys were checked for uncommitted writes, so a read of other keys may be stale (L8).
  return (isSettled(writeSet, replica) || keepsExpired(state.move)) && !(isStrong && readView.hasStrayed);
}

function noteNotifications({ host }: State, { partition, args }: ReadCommand, writeSet: WriteSet): void {
  host.notifications?.note(partition, undefined, notificationsOf(writeSet, args, writeSet.changes ?? []));
}

/** Whether everything that the read treated as expired is gone at every replica. */
const isSettled = ({ expired, lapsedAt }: WriteSet, { table }: Replica): boolean =>
  expired.length === 0 && lapsedAt <= table.stamp;

/** The owner's time for expiry: the later of the wall clock and the partition's clock (W4). */
export function ownersTime(replica: Replica, { now, wall }: Timed): Stamp {
  const clock = clockOf(replica, now);
  return wall > clock ? wall : clock;
}

export const readingOf = ({
  run,
  partition,
  slot,
  keys,
  args,
  context,
  trace,
  isFromGateway,
}: ClientCommand): ReadCommand => {
  invariant(run.kind === 'read' || run.kind === 'look', 'only reads are asked');
  const asked: Run =
    run.kind === 'read' ? run : { kind: 'read', read: (_, data) => run.look(data), awaitsLocks: true };
  return { partition, slot, keys, args, context, trace, isFromGateway, run: asked };
};
