/**
 * Checkpoints: writing memtables to their store.
 *
 * No client waits for a checkpoint, because its data is already in the log. A learner (a replica being built) does
 * wait: it acknowledges a snapshot part only when that part is durable (G5). A damaged slave writes nothing to its
 * tables (K2).
 */
import { BUSY_WAIT_MS_MAX } from '../../common/busy.ts';
import { scaledToMachine } from '../../common/disk-space.ts';
import type { Stamp } from '../../common/time.ts';
import {
  type BegunCheckpoint,
  type Continuation,
  type Damage,
  type Host,
  isMember,
  type Replica,
} from './replica.ts';
import { Checkpoint, takesManyKeys } from '../tables/checkpoint.ts';
import { digestOfTable, isDirty, type Table } from '../tables/tables.ts';
import { noteDamage } from './table-damage.ts';
import { clearLeftovers } from './leftovers.ts';

/**
 * All tables are checkpointed once the memtables, or the log beyond its retention, reach this size. The log counts
 * separately, since overwrites grow it without growing the memtables.
 */
export const CHECKPOINT_BYTES = 32 << 20;

export const hasTooManyKeys = (host: Host, keys = host.waitingKeys): boolean =>
  keys >= scaledToMachine(host.limits.waitingKeys);

/** Whether the replica's next checkpoint would be too large if its memtable grew further. */
export const hasFullMemtable = ({ table }: Replica, host: Host): boolean =>
  hasTooManyKeys(host, table.memtables.active.size) && !takesManyKeys(host.tables, host.limits);

/** Begins to write everything that the table holds in memory. To be called only if `mayCheckpoint`. */
function startCheckpoint(replica: Replica, host: Host, then: Continuation = () => undefined): void {
  forgetReplies(replica, host);
  // Once this checkpoint is stored, recovery no longer needs the old tables that FLUSHALL or FLUSHDB replaced.
  const leftovers = [...replica.table.leftovers];
  const stored: Continuation = (later) => {
    clearLeftovers(replica, leftovers, later);
    then(later);
  };
  const checkpoint = new Checkpoint(host.tables, replica.table, host.limits);
  host.checkpoints.push({ replica, checkpoint, then: stored });
}

/** Advances the checkpoints in progress, oldest first, up to the limit of keys per step. */
function advanceCheckpoints(host: Host): void {
  let keys = host.limits.checkpointKeys;
  for (let begun = host.checkpoints.at(0); begun !== undefined && keys > 0; begun = host.checkpoints.at(0)) {
    const { replica, checkpoint } = begun;
    // Drop the checkpoint if the replica was wiped. A table replaced by a flush command is still needed until the new
    // table is stored.
    const isWanted = replica.table.incarnation === checkpoint.table.incarnation;
    if (isWanted && host.damage === undefined) keys = checkpoint.advance(keys);
    if (checkpoint.damage !== undefined) noteDamage(host, checkpoint.table, checkpoint.damage.message);
    if (host.damage !== undefined) abandon(checkpoint.table, checkpoint, host.damage);
    else if (isWanted && !checkpoint.isComplete) return;
    else if (isWanted) commit(begun, host);
    host.checkpoints.shift();
  }
}

/**
 * Abandons a checkpoint, leaving the store unchanged. The scrub (background integrity scan) must restart, since its
 * totals already include the checkpoint's changes.
 */
function abandon(table: Table, { isFirst }: Pick<Checkpoint, 'isFirst'>, damage: Damage): void {
  table.checkpointing = undefined;
  table.scrub = undefined;
  table.isStored = !isFirst;
  damage.isSurveyed = false;
}

/**
 * Abandons submitted checkpoints once the damaged store reports that it discards all commits (I13). Until then, they
 * may still be written.
 */
export function abandonDropped(replicas: readonly Replica[], { damage, tables }: Host): void {
  if (damage === undefined || !tables.isDroppingCommits) return;
  for (const { table } of replicas)
    if (table.checkpointing !== undefined) abandon(table, table.checkpointing, damage);
}

function commit({ replica, checkpoint, then }: BegunCheckpoint, host: Host): void {
  host.out.writeTables(checkpoint.changes, (later) => {
    const { bytes } = checkpoint.table.memtables;
    checkpoint.finish();
    // Update the figures now: log commits may be stalled on them, and no tick may come to refresh them.
    later.heldBytes = Math.max(0, later.heldBytes - (bytes - checkpoint.table.memtables.bytes));
    later.waitingKeys = Math.max(0, later.waitingKeys - checkpoint.table.memtables.size);
    then(later);
    goOn(replica, later);
  });
}

/**
 * How many request timeouts the replies to writes stay cached for retries. A gateway retries only while its client
 * waits, which is longer if a slave is busy (B2).
 */
const REPLIES_KEPT_TIMEOUTS = 10;

export const repliesKeptMs = ({ requestTimeoutMs, now, busy }: Host): number =>
  REPLIES_KEPT_TIMEOUTS * requestTimeoutMs +
  (now - busy.at < REPLIES_KEPT_TIMEOUTS * requestTimeoutMs ? BUSY_WAIT_MS_MAX : 0);

function forgetReplies({ table, role }: Replica, host: Host): void {
  const keptMs = repliesKeptMs(host);
  table.dedupTable.forgetIdle(table.stamp, keptMs);
  if (role.kind === 'owner') role.dedupTable.forgetIdle(table.stamp, keptMs);
}

/** Whether all applied entries are durable in this slave's log. With `raft`, an entry may commit before that. */
const isLogged = ({ table, durable }: Replica): boolean => table.applied.seq <= durable;

/**
 * Whether a checkpoint may begin: no other is running, no earlier table's records remain, and the entries are durable.
 */
export const mayCheckpoint = (replica: Replica): boolean =>
  replica.table.checkpointing === undefined && !replica.table.hasLeftovers && isLogged(replica);

/**
 * Whether stalling log commits would let checkpoints catch up. It would not if a checkpoint is itself waiting for the
 * log. A damaged slave makes no checkpoints but must still store votes, so it refuses entries instead (K2).
 */
export const canCheckpointsRelieve = (replicas: readonly Replica[], host: Host): boolean =>
  host.damage === undefined && replicas.every(isLogged);

/** Starts a checkpoint of each dirty table that allows one. Later ticks continue the work. */
export function checkpointSome(replicas: readonly Replica[], host: Host): void {
  for (const replica of replicas) {
    if (!isDirty(replica.table) || !mayCheckpoint(replica) || host.damage !== undefined) continue;
    replica.checkpointedAt = host.now;
    startCheckpoint(replica, host);
  }
  advanceCheckpoints(host);
}

/**
 * With up to this many partitions, each makes one checkpoint per scrub interval for comparing replicas (K7). With more,
 * the period grows in proportion, since each checkpoint costs a transaction.
 */
const COMPARED_PARTITIONS = 32;

/**
 * Makes all replicas checkpoint at the same log entry, so that their digests can be compared (K7): the first entry of
 * each period, by the entries' timestamps. Call after applying each entry, with the previous timestamp in `before`.
 */
export function checkpointForComparison(replica: Replica, before: Stamp, host: Host): void {
  const { table, partition } = replica;
  const { intervalMs, partitions } = host.comparing;
  const periodMs = intervalMs * Math.max(1, partitions / COMPARED_PARTITIONS);
  const offsetMs = (partition / partitions) * periodMs;
  if (Math.floor((table.stamp + offsetMs) / periodMs) === Math.floor((before + offsetMs) / periodMs)) return;
  if (before === 0 || !isMember(replica) || !mayCheckpoint(replica) || host.damage !== undefined) return;
  startCheckpoint(replica, host, () => {
    table.agreed = digestOfTable(table);
  });
}

/** Checkpoints a table as soon as that is allowed. `then` runs when the checkpoint is durable. */
export function checkpointNow(replica: Replica, host: Host, then: Continuation): void {
  if (host.damage !== undefined) return;
  if (mayCheckpoint(replica)) {
    startCheckpoint(replica, host, then);
    return advanceCheckpoints(host);
  }
  const { table } = replica;
  replica.afterCheckpoint = (later) => {
    // If the replica was wiped in the meantime, this table no longer exists.
    if (replica.table.incarnation === table.incarnation) checkpointNow(replica, later, then);
  };
}

function goOn(replica: Replica, host: Host): void {
  const { afterCheckpoint } = replica;
  if (afterCheckpoint === undefined || !mayCheckpoint(replica)) return;
  replica.afterCheckpoint = undefined;
  afterCheckpoint(host);
}
