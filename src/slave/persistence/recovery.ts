/**
 * Crash recovery: reads back a slave's tables, its write-ahead log, and each replica's *hard state* (its epoch and list
 * of members).
 *
 * Everything is verified before use (I5): records against their table's count and digest, and log entries against their
 * predecessors. Nothing is served yet: an owner waits for a new epoch (F5), a follower for its owner to contact it, and
 * a learner (a replica being built) to learn whether it has become a member. Only a learner without any stored data is
 * wiped.
 */
import type { Partition } from '../../common/ids.ts';
import { keyAbove, type OrderedStore } from '../../common/store/ordered-store.ts';
import { hearStamp, isMember, type Replica } from '../replication/replica.ts';
import { clearLeftovers } from '../replication/leftovers.ts';
import { advance } from '../replication/history.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { readCommitMark } from '../log/commit-mark.ts';
import { noteRecord } from '../log/record-log.ts';
import { decodeItems, type Entry, type LogItem } from '../log/entry.ts';
import { decodeHardState, recallHardState, release } from '../replication/hard-state.ts';
import { replicaAt, replicasOf, type State } from '../state.ts';
import { indexOfLog, logSpan, partitionOfKey, hardStateSpan } from '../log/store-layout.ts';
import { recoverTable } from '../tables/table-recovery.ts';
import { unlessBroken } from '../replication/table-damage.ts';

const PART = { records: 1_024, bytes: 16 << 20 };

/**
 * Fills a fresh state from the WAL store (`store`) and the table store. If a table has damaged records, the slave
 * starts in the damaged state (K2).
 * @throws BrokenStore if anything else in the stores is corrupt.
 */
export function recover(state: State, store: OrderedStore): void {
  const { host } = state;
  const unbegun = new Set<Replica>();
  for (const { key, value } of records(store, hardStateSpan)) {
    const replica = replicaAt(state, partitionOfKey(key));
    const hardState = decodeHardState(value);
    recallHardState(replica, hardState, host);
    replica.table = recoverTable(host.tables, replica.partition, hardState.incarnation, (table, check) =>
      unlessBroken(host, table, check),
    );
    if (hardState.learns > 0 && !replica.table.isStored) unbegun.add(replica);
    else clearLeftovers(replica, replica.table.leftovers, host);
    replica.log.reset(replica.table.checkpointed);
  }
  for (const item of withoutCut(sinceReset(readLog(state, store)))) recallItem(state, item, unbegun);
  for (const replica of replicasOf(state)) if (!unbegun.has(replica)) startFromLogAndTable(replica, state);
  for (const replica of unbegun) release(replica, replica.fence, host);
  recallCommitted(state, store);
}

/** Restores the saved commit positions, for members only. A replica that has since left has truncated its log. */
function recallCommitted({ replicas, host }: State, store: OrderedStore): void {
  for (const [partition, position] of readCommitMark(store)) {
    const replica = replicas[partition];
    if (replica !== undefined && isMember(replica) && replica.log.has(position))
      advance(replica, position.seq, host);
  }
}

function* records(
  store: OrderedStore,
  span: { readonly from: Buffer; readonly to: Buffer },
): Generator<{ key: Buffer; value: Buffer }> {
  for (let { from } = span; ;) {
    const part = store.range(from, span.to, PART);
    yield* part;
    const last = part.at(-1)?.key;
    if (last === undefined) return;
    from = keyAbove(last);
  }
}

function readLog(state: State, store: OrderedStore): readonly LogItem[] {
  const found: LogItem[] = [];
  for (const { key, value } of records(store, logSpan)) {
    const items = decodeItems(value);
    if (items === undefined)
      throw new BrokenStore(`record ${indexOfLog(key)} of the write-ahead log does not match its checksum`);
    for (const item of items) found.push(item);
    noteRecord(state.records, indexOfLog(key), value);
  }
  return found;
}

/** A partition's log begins with its last reset. Anything older belongs to data that was wiped. */
function sinceReset(items: readonly LogItem[]): readonly LogItem[] {
  const resets = new Map<Partition, number>();
  items.forEach((item, place) => {
    if (item.kind === 'reset') resets.set(item.partition, place);
  });
  return items.filter(
    (item, place) =>
      place >= (resets.get(item.kind === 'entry' ? item.entry.partition : item.partition) ?? 0),
  );
}

/**
 * Filters out entries that were truncated later. Replaying them could hit a gap, because WAL records of truncated
 * entries are dropped without waiting for a checkpoint.
 */
function withoutCut(items: readonly LogItem[]): readonly LogItem[] {
  const cutAfter = new Map<Partition, number>();
  const kept: LogItem[] = [];
  for (const item of items.toReversed()) {
    const { partition, seq } = item.kind === 'entry' ? item.entry : item;
    const end = cutAfter.get(partition) ?? Infinity;
    if (item.kind === 'cut') cutAfter.set(partition, Math.min(seq, end));
    else if (item.kind === 'reset' || seq <= end) kept.push(item);
  }
  return kept.reverse();
}

function recallItem(state: State, item: LogItem, unbegun: ReadonlySet<Replica>): void {
  const index: Partition = item.kind === 'entry' ? item.entry.partition : item.partition;
  const replica = state.replicas[index];
  // A replica's first commit contains its hard state. So a partition without a hard state was never here.
  if (replica === undefined)
    throw new BrokenStore(
      `the write-ahead log has entries of partition ${index}, which this store never joined`,
    );
  // Skip a learner that has log entries, but has stored no part of the snapshot that they build on.
  if (unbegun.has(replica)) return;
  if (item.kind === 'entry') recallEntry(replica, item.entry);
  else replica.log.reset({ epoch: item.epoch, seq: item.seq });
}

/**
 * Appends an entry read from the WAL. The first entries may be older than the table's checkpoint. An entry with an
 * existing sequence number replaces the old entry, and truncates everything after it.
 */
function recallEntry(replica: Replica, entry: Entry): void {
  const { log } = replica;
  if (log.end.seq === log.base.seq && entry.seq <= log.base.seq) {
    log.reset({ epoch: entry.previousEpoch, seq: entry.seq - 1 });
  } else if (entry.seq <= log.end.seq && entry.seq > log.base.seq) {
    log.cutAfter(entry.seq - 1);
  }
  if (!log.isNext(entry))
    throw new BrokenStore(
      `the write-ahead log of partition ${replica.partition} has a gap before ${entry.seq}`,
    );
  log.append(entry);
}

/** Checks that log and table match. The front of the log may be gone, but the log never ends before the table does. */
function startFromLogAndTable(replica: Replica, state: State): void {
  const { log, table } = replica;
  if (log.end.seq < table.checkpointed.seq) {
    throw new BrokenStore(
      `the write-ahead log of partition ${replica.partition} ends before the data in its table`,
    );
  }
  if (log.epochAt(table.checkpointed.seq) !== table.checkpointed.epoch) {
    throw new BrokenStore(
      `the write-ahead log of partition ${replica.partition} does not match the data in its table`,
    );
  }
  replica.durable = log.end.seq;
  replica.committed = replica.committedTold = table.checkpointed.seq;
  const last = log.entryAt(log.end.seq);
  hearStamp(replica, last === undefined ? table.stamp : last.stamp, state.host.now);
  // A former member has truncated its log to the committed entries, so all remaining entries apply (G4).
  if (replica.role.kind === 'absent') advance(replica, log.end.seq, state.host);
}
