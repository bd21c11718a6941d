/** How much of the log a slave keeps: in its WAL and in memory, and in the backlog while another slave is away (G6). */
import { after } from '../common/time.ts';
import type { Backlog } from './log/backlog.ts';
import { hasOutdated, trimRecords } from './log/record-log.ts';
import { growOf, isMember, type Replica } from './replication/replica.ts';
import type { State } from './state.ts';

/**
 * How long a former member keeps its data. A machine that restarts is back by then, and lacks only what has changed.
 */
export const RETIRED_KEEP_MS = 300_000;

/** By default, the backlog has up to this share of the tables, or so many bytes. */
const BACKLOG_SHARE = 0.25;
const BACKLOG_BYTES_MIN = 2 ** 30;

/** Entries go to the backlog in batches of this share of what is kept, so that those of a partition lie together. */
const BATCH_SHARE = 1 / 16;

export function trimLog(state: State, replicas: readonly Replica[]): void {
  const { records, config, host } = state;
  const backlog = wantedBacklog(state, replicas);
  const bytesMax =
    config.backlogSizeBytes || Math.max(BACKLOG_BYTES_MIN, BACKLOG_SHARE * (host.tables.bytes ?? 0));
  const isGathering = backlog !== undefined && records.bytes < config.logKeepBytes * (1 + BATCH_SHARE);
  const leaving = dropRecords(state, isGathering ? Infinity : config.logKeepBytes);
  backlog?.add(new Map([...leaving].filter(([replica]) => isMember(replica))), bytesMax);
  for (const [{ log }, seq] of leaving) log.dropUpTo(seq);
  if (backlog === undefined) host.backlog?.clear();
  else backlog.trim(bytesMax);
}

/** Returns up to where each log in memory may be dropped. */
function dropRecords(state: State, keepBytes: number): ReadonlyMap<Replica, number> {
  const { records, replicas, host } = state;
  const isFilled = (index: number, seq: number): boolean => {
    const replica = replicas[index];
    if (replica === undefined || replica.log.end.seq < seq) return true;
    // A learner is fed from memory, so it need not keep damaged records on disk.
    return replica.table.filled.seq >= seq && (hasOutdated(records) || lackedAfter(replica) >= seq);
  };
  const leaving = new Map<Replica, number>();
  for (const { partition, seq } of trimRecords(records, keepBytes, isFilled, host.out.changes)) {
    const replica = replicas[partition];
    if (replica === undefined || seq > replica.log.end.seq) continue;
    const last = Math.min(seq, lackedAfter(replica));
    if (last > (leaving.get(replica) ?? replica.log.base.seq)) leaving.set(replica, last);
  }
  return leaving;
}

/**
 * A learner may need everything after this again: at first the log from where it began, later what it has not
 * acknowledged. One that is fed from the backlog holds nothing in memory.
 */
function lackedAfter(replica: Replica): number {
  const seq = learnerSeqOf(replica);
  return seq < replica.log.base.seq ? Infinity : seq;
}

function learnerSeqOf(replica: Replica): number {
  const grow = growOf(replica);
  return grow === undefined ? Infinity : Math.max(grow.learner.acked, grow.begin.seq);
}

/** A slave that has come back may have to wait for its turn, so the backlog outlasts its absence. */
function wantedBacklog(state: State, replicas: readonly Replica[]): Backlog | undefined {
  const { host, view } = state;
  if (host.backlog === undefined || view === undefined || host.isLowOnSpace) return undefined;
  const isRead = (replica: Replica): boolean => learnerSeqOf(replica) < replica.log.base.seq;
  const isAnyAway = [...view.slaves.values()].some(
    ({ stage, sick }) => stage === 'dead' || sick !== undefined,
  );
  if (isAnyAway || replicas.some(isRead)) state.backlogUntil = after(host.now, RETIRED_KEEP_MS);
  const lacksOne = (replica: Replica): boolean =>
    isMember(replica) && replica.configuration.members.length < view.slaves.size;
  return host.now < state.backlogUntil && replicas.some(lacksOne) ? host.backlog : undefined;
}
