/**
 * Log retention: how much of the replication log a slave keeps in its WAL and in memory, and in the backlog. The
 * backlog is a set of files with older entries, for an absent slave or a lagging archiver (G6, A6). A *learner* is a
 * replica that is catching up, to become a member of the partition.
 */
import type { LogPosition } from '../../common/message/archive.ts';
import { after, type Instant } from '../../common/time.ts';
import { hasOutdated, trimRecords } from '../log/record-log.ts';
import { growOf, isMember, type Replica } from '../replication/replica.ts';
import type { State } from '../state.ts';

/** How long a former member keeps its data. It is long enough for a host to reboot and then resync partially. */
export const RETIRED_KEEP_MS = 300_000;

/** By default, the backlog may grow to this fraction of the tables' size, but at least to `BACKLOG_BYTES_MIN`. */
const BACKLOG_SHARE = 0.25;
const BACKLOG_BYTES_MIN = 2 ** 30;

/**
 * Entries move to the backlog in batches of this fraction of `logKeepBytes`, so that each partition's entries can be
 * stored together rather than interleaved with those of other partitions.
 */
const BATCH_SHARE = 1 / 16;

/** How long after an archiver was last heard the backlog keeps the entries that it lacks. */
const ARCHIVER_KEEP_MS = 24 * 3_600_000;

/** With several archivers, the slowest one's position counts until it has been silent for this long. */
const ARCHIVER_HEARD_MS = 5_000;

/** An archiver has stored the logs up to these positions. */
export function noteArchived({ archived }: State, positions: readonly LogPosition[], now: Instant): void {
  for (const { partition, seq } of positions) {
    const before = archived.get(partition);
    if (before === undefined || seq <= before.seq || now >= after(before.at, ARCHIVER_HEARD_MS))
      archived.set(partition, { seq, at: now });
  }
}

const backlogBytesMax = ({ config, host }: State): number =>
  config.backlogSizeBytes || Math.max(BACKLOG_BYTES_MIN, BACKLOG_SHARE * host.tables.bytes);

/** The kept log gives way to data: it takes at most this fraction of the room that is left on the disk. */
const ROOM_SHARE = 1 / 4;

export const keptLogBytesOf = ({ config, host }: State): number =>
  Math.min(config.logKeepBytes, ROOM_SHARE * host.roomBytes);

export function trimLog(state: State, replicas: readonly Replica[]): void {
  const { records, host, archived } = state;
  const keptBytes = keptLogBytesOf(state);
  const isForSlave = isBacklogForSlave(state, replicas);
  const mayBeWanted = host.backlog !== undefined && (isForSlave || archived.size > 0);
  const bytesMax = backlogBytesMax(state);
  const isGathering = mayBeWanted && records.bytes < keptBytes * (1 + BATCH_SHARE);
  const leaving = dropRecords(state, isGathering ? Infinity : keptBytes);
  const isWanted = !host.isLowOnSpace && (isForSlave || isArchiverBehind(state, replicas, leaving));
  const backlog = isWanted ? host.backlog : undefined;
  backlog?.add(new Map([...leaving].filter(([replica]) => isMember(replica))), bytesMax);
  for (const [{ log }, seq] of leaving) log.dropUpTo(seq);
  if (backlog === undefined) host.backlog?.clear();
  else backlog.trim(bytesMax);
}

/** Trims the WAL. Returns, for each replica, the last entry that its in-memory log may drop. */
function dropRecords(state: State, keepBytes: number): ReadonlyMap<Replica, number> {
  const { records, replicas, host } = state;
  const isCheckpointed = (index: number, seq: number): boolean => {
    const replica = replicas[index];
    if (replica === undefined || replica.log.end.seq < seq) return true;
    // A WAL record is normally kept while a learner lacks it, but not if the WAL is damaged: the learner is served from
    // the in-memory log anyway.
    return replica.table.checkpointed.seq >= seq && (hasOutdated(records) || lackedAfter(replica) >= seq);
  };
  const leaving = new Map<Replica, number>();
  for (const { partition, seq } of trimRecords(records, keepBytes, isCheckpointed, host.out.changes)) {
    const replica = replicas[partition];
    if (replica === undefined || seq > replica.log.end.seq) continue;
    const last = Math.min(seq, lackedAfter(replica));
    if (last > (leaving.get(replica) ?? replica.log.base.seq)) leaving.set(replica, last);
  }
  return leaving;
}

/**
 * The entry after which the log must stay in memory for a learner: at first its starting point, later its last
 * acknowledgement. A learner that is fed from the backlog pins nothing in memory.
 */
function lackedAfter(replica: Replica): number {
  const seq = learnerSeqOf(replica);
  return seq < replica.log.base.seq ? Infinity : seq;
}

function learnerSeqOf(replica: Replica): number {
  const grow = growOf(replica);
  return grow === undefined ? Infinity : Math.max(grow.learner.acked, grow.begin.seq);
}

/**
 * Whether another slave may need the backlog. Stays true for a while after an absent slave has returned, since that
 * slave's resync may still be waiting for its turn.
 */
function isBacklogForSlave(state: State, replicas: readonly Replica[]): boolean {
  const { host, view } = state;
  if (host.backlog === undefined || view === undefined || host.isLowOnSpace) return false;
  const isRead = (replica: Replica): boolean => learnerSeqOf(replica) < replica.log.base.seq;
  const isAnyAway = [...view.slaves.values()].some(
    ({ stage, sick }) => stage === 'dead' || sick !== undefined,
  );
  const hasFewerThan = (members: number): boolean =>
    replicas.some((replica) => isMember(replica) && replica.configuration.members.length < members);
  const wanted = Math.min(view.settings.replicas || Infinity, view.slaves.size);
  // A broken link can also cause a member's removal, although that slave is neither dead nor sick.
  if (isAnyAway || replicas.some(isRead) || hasFewerThan(wanted))
    state.backlogUntil = after(host.now, RETIRED_KEEP_MS);
  return host.now < state.backlogUntil && hasFewerThan(view.slaves.size);
}

function isArchiverBehind(
  { archived, host }: State,
  replicas: readonly Replica[],
  leaving: ReadonlyMap<Replica, number>,
): boolean {
  const isBehindIn = (replica: Replica): boolean => {
    const heard = archived.get(replica.partition);
    if (heard === undefined || host.now >= after(heard.at, ARCHIVER_KEEP_MS)) return false;
    return isMember(replica) && heard.seq < (leaving.get(replica) ?? replica.log.base.seq);
  };
  return archived.size > 0 && replicas.some(isBehindIn);
}
