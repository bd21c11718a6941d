/**
 * A slave's background work: it renews leases, resends to silent peers, times out requests, checkpoints tables, trims
 * the log, removes expired keys, evicts, scrubs, and reports to the coordination server.
 *
 * These tasks run on the timer tick, each at its own pace. Safety depends on none of them. The work per tick is
 * bounded, so that it never stalls the event loop.
 */
import { selectedCounts } from '../serving/scans/mapped-counts.ts';
import type { SlaveId } from '../../common/ids.ts';
import { scaledToDisk, scaledToMachine } from '../../common/disk-space.ts';
import { severityOf } from '../../common/message/health.ts';
import { indexSummaryOf } from '../../common/message/index-summary.ts';
import { after, FOREVER, type Instant, later, sooner } from '../../common/time.ts';
import { reportDigests } from '../integrity/digests.ts';
import { evictSome, isEvictionDue } from '../serving/writes/eviction.ts';
import { isWithholding, sendWithheldAcks } from '../replication/flow-control.ts';
import { sendWaiting, tickGrow } from '../migration/sender.ts';
import { isCheckBehind } from '../migration/source-check.ts';
import {
  abandonDropped,
  canCheckpointsRelieve,
  CHECKPOINT_BYTES,
  checkpointSome,
  hasFullMemtable,
  hasTooManyKeys,
} from '../replication/checkpointer.ts';
import { hasOutdated } from '../log/record-log.ts';
import { discard } from '../replication/hard-state.ts';
import { giveUpLate } from '../replication/history.ts';
import { remindSource } from '../replication/follower.ts';
import { remindPeers } from '../replication/owner.ts';
import { renew } from '../replication/renewal.ts';
import {
  type Host,
  isCaughtUp,
  isOpen,
  isRetired,
  learningOf,
  type Replica,
} from '../replication/replica.ts';
import { giveUpParked, remindOthers } from '../serving/requests/parked.ts';
import { ownOf, previousOf } from '../own-and-previous.ts';
import { replicasOf, type State, TICK_MS, URGENT_TICK_MS } from '../state.ts';
import { DatabaseCounts, type Keyspace } from '../../common/database-counts.ts';
import { countKeys, countSome, isDirty, isSlowToCount } from '../tables/tables.ts';
import { sweepSome, sweepWithin } from './sweep.ts';
import { unlessBroken } from '../replication/table-damage.ts';
import { keptLogBytesOf, RETIRED_KEEP_MS, trimLog } from '../persistence/retention.ts';
import { scrubSome } from '../integrity/scrub.ts';
import { indexReportsOf } from '../serving/indexes/reports.ts';
import { probesDueAt, tendHealth } from '../control/probing.ts';
import { takesManyKeys } from '../tables/checkpoint.ts';
import { reviewPages } from '../persistence/page-budget.ts';
import { waitingKeysOf } from '../persistence/write-stall.ts';
import { indexVectorSets } from '../serving/indexes/vector-hints.ts';
import { tendIndexCache } from '../serving/indexes/caching.ts';
import { indexSome } from '../serving/indexes/indexing.ts';

/**
 * The interval between a table's checkpoints; the tables are staggered. The interval is long, so that repeated writes
 * of a key coalesce, and neighbouring keys share page writes.
 */
const CHECKPOINT_EVERY_MS = 8_000;
/**
 * A table is checkpointed early once its memtables hold this many keys. The lower limit applies to a large store, to a
 * store without a worker thread, and under `maxmemory`, where eviction has to scan the memtables.
 */
const TABLE_KEYS_MAX = 12_288;
const TABLE_MANY_KEYS_MAX = 131_072;
/**
 * The interval between rounds of non-urgent checkpoints. Each round costs an fsync of the log and a transaction in the
 * table store.
 */
const CHECKPOINT_ROUND_MS = 500;
/** How many bytes of log a busy learner (a replica being built) may pin before the owner stops waiting for it. */
const SURPLUS_BYTES_MAX = 256 << 20;
const REPORT_EVERY_MS = 500;
/**
 * Leases are renewed less often once no client has needed them for this long. Renewals never stop, since they also
 * reveal unreachable peers, which a change of owner may be waiting for.
 */
const IN_USE_MS = 5_000;
const IDLE_PING_MS = 1_000;
/** The number of pings that a peer must leave unanswered before this slave reports it. */
const ASKED_MIN = 3;
/**
 * Counting keys takes a store lookup per uncounted memtable key. Above this many such keys, reports use the count of
 * the last checkpoint instead.
 */
const BUSY_KEYS = 2_000;

export function tick(state: State): void {
  const { host } = state;
  const replicas = replicasOf(state);
  for (const replica of replicas) {
    remindSource(replica, host);
    if (!isBusy(replica, host)) continue;
    giveUpLate(replica, host);
    remindPeers(replica, host);
    host.protocol.onTick(replica, host);
    tickGrow(replica, host);
  }
  const { elections } = host.protocol;
  if (elections !== undefined) for (const replica of replicas) elections.look(replica, host);
  giveUpParked(state);
  remindOthers(state);
  sendWaiting(host);
  renewLeases(state, replicas);
  sweepSome(state, replicas);
  evictSome(state);
  tendIndexCache(state);
  indexSome(state);
  indexVectorSets(state);
  abandonDropped(replicas, host);
  scrubSome(state);
  checkpointTables(state, replicas);
  sendWithheldAcks(replicas, host);
  discardRetired(state, replicas);
  tendHealth(state);
  report(state);
  reportDigests(state);
}

/** When the next tick is due if nothing happens before. An idle slave sleeps. */
export const nextTickOf = (state: State): Instant =>
  sooner(probesDueAt(state), sooner(nextWorkAt(state), electionDueAt(state)));

function nextWorkAt(state: State): Instant {
  const { host, parked, quiescing, replicas } = state;
  const isUrgent = parked.size > 0 || quiescing.size > 0 || replicas.some(isChanging);
  if (isUrgent || isEvictionDue(state)) return after(host.now, URGENT_TICK_MS);
  const isWaiting =
    state.lockQueues.size > 0 || replicas.some((replica) => replica !== undefined && isBusy(replica, host));
  if (isWaiting) return after(host.now, state.sweep.isBehind ? URGENT_TICK_MS : TICK_MS);
  const isDue =
    state.isReportDue || replicas.some((replica) => replica !== undefined && isDirty(replica.table));
  const next = sooner(leasesDueAt(state), after(host.now, sweepWithin(state)));
  return isDue ? sooner(next, after(host.now, CHECKPOINT_ROUND_MS)) : next;
}

/** Whether the partition is changing owner or being copied, so that clients may be waiting. */
const isChanging = (replica: Replica | undefined): boolean =>
  replica?.role.kind === 'owner' && (replica.role.phase === 'catching-up' || replica.role.grow !== undefined);

/** Whether the replica has work in flight: waiting requests, a vote, a change of members, or lagging peers. */
function isBusy(replica: Replica, host: Host): boolean {
  if (replica.role.kind === 'absent') return false;
  const { committed, committedTold, log, waiting, reads } = replica;
  if (isChanging(replica) || waiting.length > 0 || reads.waiting.length > 0) return true;
  if (host.protocol.voting?.isUnderWay(replica) === true) return true;
  if (isOpen(replica) && committedTold !== committed) return true;
  for (const { state, acked } of host.protocol.sinksOf(replica, host))
    if (state === 'probing' || acked < log.end.seq) return true;
  return false;
}

/** Whether a client has lately needed leases. */
const isInUse = ({ usedAt, host }: State): boolean => host.now < after(usedAt, IN_USE_MS);

/**
 * When leases are next renewed. The interval is a third of the lease duration, so that two pings may be lost before a
 * lease expires (P1). It is longer while nobody needs leases.
 */
function leasesDueAt(state: State): Instant {
  const everyMs = state.host.leaseMs / 3;
  // Members that hear nothing from their owner elect another one.
  const mustHear = isInUse(state) || state.host.protocol.elections !== undefined;
  return after(state.pingedAt, mustHear ? everyMs : Math.max(everyMs, IDLE_PING_MS));
}

/** When this slave may have to start an election, unless an owner contacts it first. */
function electionDueAt({ host, replicas }: State): Instant {
  const { elections } = host.protocol;
  let due = FOREVER;
  if (elections !== undefined)
    for (const replica of replicas)
      if (replica !== undefined) due = sooner(due, elections.dueAt(replica, host));
  return due;
}

function renewLeases(state: State, replicas: readonly Replica[]): void {
  const { host } = state;
  if (host.now < leasesDueAt(state)) return;
  state.pingedAt = host.now;
  if (state.view === undefined) return;
  const asked = renew(replicas, host);
  // Peers with which no partition is shared any more need not answer.
  for (const slave of host.unanswered.keys()) if (!asked.has(slave)) host.unanswered.delete(slave);
}

function checkpointTables(state: State, replicas: readonly Replica[]): void {
  const { host } = state;
  const isShortOfPages = reviewPages(state, replicas);
  const isMuch = weighWaiting(state, replicas) || isShortOfPages;
  const isRound = host.now - state.checkpointedAt >= CHECKPOINT_ROUND_MS;
  if (isRound) state.checkpointedAt = host.now;
  const isRoomy = takesManyKeys(host.tables, host.limits) && state.maxmemory.bytes === 0;
  const keysMax = scaledToDisk(isRoomy ? TABLE_MANY_KEYS_MAX : TABLE_KEYS_MAX);
  if (isRoomy) countAhead(replicas, host);
  // Deleted and flushed keys free their space only with a checkpoint.
  const isUrgent = ({ table }: Replica): boolean =>
    hasOutdated(state.records) ||
    host.isLowOnSpace ||
    (host.roomBytes < Infinity && table.leftovers.length > 0);
  const isDue = (replica: Replica): boolean =>
    replica.table.memtables.size >= keysMax ||
    isWithholding(replica) ||
    (isRound && (isUrgent(replica) || isCheckpointDue(replica, host.now)));
  const due = replicas.filter((replica) => (isMuch || isDue(replica)) && !isCheckBehind(replica, host));
  checkpointSome(due, host);
  trimLog(state, replicas);
}

/** Measures the data awaiting checkpoints, in memtables and log. Returns whether all tables need a checkpoint now. */
function weighWaiting(state: State, replicas: readonly Replica[]): boolean {
  const { host } = state;
  const bytesMax = scaledToMachine(CHECKPOINT_BYTES);
  const surplusBytes = Math.max(0, state.records.bytes - keptLogBytesOf(state));
  host.heldBytes = replicas.reduce((sum, { table }) => sum + table.memtables.bytes, 0);
  host.waitingKeys = waitingKeysOf(replicas, host);
  const hasManyKeys = hasTooManyKeys(host) || replicas.some((replica) => hasFullMemtable(replica, host));
  host.holdsMuch = hasManyKeys || Math.max(host.heldBytes, surplusBytes) >= bytesMax;
  host.isLogLong = surplusBytes >= scaledToMachine(SURPLUS_BYTES_MAX);
  if (host.damage !== undefined)
    host.damage.isFull = host.heldBytes + surplusBytes >= scaledToMachine(host.limits.damagedBytes);
  // A learner may pin the log, and then no checkpoint shortens it. So only the log's growth counts.
  const hasGrown = surplusBytes - state.surplusBytes >= bytesMax;
  if ((hasGrown && canCheckpointsRelieve(replicas, host)) || surplusBytes < state.surplusBytes)
    state.surplusBytes = surplusBytes;
  return hasGrown || host.heldBytes >= bytesMax;
}

/** Counts memtable keys in the background, so that DBSIZE never has many keys to look up. */
function countAhead(replicas: readonly Replica[], host: Host): void {
  const table = replicas.find(
    ({ role, table }) =>
      role.kind === 'owner' && !table.isDamaged && table.memtables.uncounted > TABLE_KEYS_MAX,
  )?.table;
  if (table !== undefined)
    unlessBroken(host, table, () => countSome(host.tables, table, 2 * host.limits.checkpointKeys));
}

/** Whether a table's periodic checkpoint is due. Each partition has its own offset within the period. */
function isCheckpointDue({ partition, checkpointedAt }: Replica, now: Instant): boolean {
  const moment = (partition * 619) % CHECKPOINT_EVERY_MS;
  return (
    Math.floor((now + moment) / CHECKPOINT_EVERY_MS) >
    Math.floor((checkpointedAt + moment) / CHECKPOINT_EVERY_MS)
  );
}

/**
 * Wipes the data of partitions that this slave was removed from, one at a time, once the retention time is over or the
 * disk is short of space. Data stays while it may be the partition's last intact copy (G4). The retention time restarts
 * while this slave is unhealthy or catching up in other partitions: the other slaves keep a replication backlog for it
 * meanwhile, so the old data may still allow a partial resync.
 */
function discardRetired(state: State, replicas: readonly Replica[]): void {
  const { host } = state;
  if (host.damage !== undefined) return;
  const isSick = state.view?.slaves.get(host.self.slave)?.sick !== undefined;
  if (isSick || replicas.some((replica) => learningOf(replica)?.isOnward === true)) state.behindAt = host.now;
  const isOver = ({ role }: Replica): boolean =>
    host.isLowOnSpace ||
    (role.kind === 'absent' && host.now - later(role.retiredAt, state.behindAt) > RETIRED_KEEP_MS);
  const replica = replicas.find((one) => isRetired(one) && isOver(one) && hasSoundMember(state, one));
  if (replica !== undefined) discard(replica, host);
}

/**
 * Whether the partition has a live, undamaged member. Only a slave's worst health problem is recorded, so a member with
 * a problem worse than `damaged` may be damaged too, and does not count.
 */
const hasSoundMember = ({ view }: State, { partition }: Replica): boolean =>
  view?.configurations.at(partition)?.members.some(({ slave, store }) => {
    const record = view.slaves.get(slave);
    return (
      record?.store === store && record.stage !== 'dead' && severityOf(record.sick) < severityOf('damaged')
    );
  }) === true;

function report(state: State): void {
  const { host } = state;
  if (!state.isReportDue || !state.isRegistered || host.now - state.reportedAt < REPORT_EVERY_MS) return;
  state.reportedAt = host.now;
  state.isReportDue = false;
  const own = ownOf(state);
  const previous = previousOf(state);
  const ownCounts = countsOf(state, own);
  const ownElsewhere = ownCounts
    .filter(([database]) => database > 0)
    .map(([database, { keys }]) => ({ database, keys }));
  const outOfSync = previous.filter((replica) => !isCaughtUp(replica)).length;
  const indexes = indexReportsOf(state);
  host.out.tell({
    kind: 'report',
    ownPartitions: own.length,
    ownKeys: sumOf(ownCounts),
    ownBytes: bytesOf(own),
    ...(ownElsewhere.length > 0 && { ownElsewhere }),
    previousPartitions: previous.length,
    previousBytes: bytesOf(previous),
    previousKeys: sumOf(countsOf(state, previous)),
    ...(outOfSync > 0 && { outOfSync }),
    isLowOnSpace: host.isLowOnSpace,
    ...(state.scrub.endedAt !== undefined && { scrubbedAt: state.scrub.endedAt }),
    ...(indexes.length > 0 && { indexes: indexSummaryOf(indexes) }),
    commands: state.commands + state.roundCommands,
    copiedBytes: host.copiedBytes,
    writeTimes: host.samples.times,
  });
}

const bytesOf = (replicas: readonly Replica[]): number =>
  replicas.reduce((sum, { table }) => sum + table.bytes + table.memtables.bytes, 0);

const sumOf = (counts: Keyspace): number => counts.reduce((sum, [, { keys }]) => sum + keys, 0);

function countsOf({ host }: State, replicas: readonly Replica[]): Keyspace {
  const waiting = replicas.reduce((sum, { table }) => sum + table.memtables.uncounted, 0);
  const isExact = waiting <= BUSY_KEYS && !isSlowToCount(host.tables, replicas);
  return selectedCounts(replicas, (some) => storedCountsOf(host, some, isExact));
}

function storedCountsOf(host: State['host'], replicas: readonly Replica[], isExact: boolean): Keyspace {
  const elsewhere = new DatabaseCounts();
  let keys = 0;
  for (const { table } of replicas)
    if (isExact && !table.isDamaged)
      keys += unlessBroken(host, table, () => countKeys(host.tables, table, elsewhere)) ?? table.count;
    else {
      elsewhere.add(table.elsewhere);
      keys += table.count;
    }
  return elsewhere.in({ keys, expiring: 0 });
}

/**
 * Peers that have not answered for a failure timeout, although they were asked several times. Heartbeats report them, since they
 * may be cut off from this slave. Time alone proves nothing, because our own loop may have stood still.
 */
export function unheardPeers({ host, view }: State): readonly SlaveId[] {
  const before = after(host.now, -(view?.settings.failureTimeoutMs ?? Infinity));
  return [...host.unanswered]
    .filter(([, { count, since }]) => count >= ASKED_MIN && since < before)
    .map(([slave]) => slave);
}
