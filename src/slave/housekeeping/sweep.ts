/**
 * The sweep is an owner's background cleanup. It removes expired keys and hash fields, the pages of deleted
 * collections, and the keys of databases that FLUSHDB has discarded.
 *
 * A slave's partitions share one budget, round-robin. If a sweep exhausts it, the next sweep follows soon, so even a
 * single partition keeps up with its writers, and clients are served in between. A removal is a normal write (W4).
 */
import { ABANDONED, databaseOf, hashOfNote, isFieldNote, type Key, keyIn, nameOf } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import { keepsExpired } from '../../common/move.ts';
import { lockOn, mayHaveLocks } from '../replication/locks.ts';
import { prefetchRecord, type Table } from '../tables/tables.ts';
import { stamp, type Stamp } from '../../common/time.ts';
import { WriteSet } from '../../redis/keyspace/write-set.ts';
import { clearDiscarded } from '../serving/writes/discarded.ts';
import { hasDiscarded } from '../replication/discarded-databases.ts';
import { isHeldBack } from '../migration/sender.ts';
import { unlessBroken } from '../replication/table-damage.ts';
import { isAuthority, isOpen, type Replica, stampNow } from '../replication/replica.ts';
import { removeFields } from '../serving/writes/field-notes.ts';
import { WriteBatch } from '../serving/writes/write-batch.ts';
import { type State, URGENT_TICK_MS } from '../state.ts';
import { costOfKey, expiredKeys, nextExpiryOf } from '../tables/expired.ts';
import { LONG_AGO, pageKey } from '../../redis/keyspace/pages/write-set-pages.ts';
import type { TableStore } from '../../storage/table-store.ts';
import { areFieldsNamed } from '../serving/notifications/command-notifications.ts';

/** The most keys that one sweep removes. That takes some milliseconds. */
const BUDGET = 2_048;

/** What it costs to search a partition, and to remove a page, counted in keys. */
const SEARCH_COST = 8;
const PAGE_COST = 2;

/** The maximum number of records prefetched from disk at once. */
const AWAITED_MAX = 128;

/** The interval between sweeps when there is no backlog. */
const SWEEP_EVERY_MS = 80;

const pauseOf = ({ sweep }: State): number => (sweep.isBehind ? URGENT_TICK_MS : SWEEP_EVERY_MS);

/**
 * Whether expiry is suspended, so that only pages of deleted collections are removed. This holds during CLIENT PAUSE
 * and a migration from Redis (T2), and until the first cluster view shows whether a migration is running.
 */
const removesPagesOnly = ({ move, view, areClientsPaused }: State): boolean =>
  areClientsPaused || view === undefined || keepsExpired(move);

/** The cutoff time: keys that expire before it are due for removal. */
const dueBefore = (state: State, now: Stamp): Stamp => (removesPagesOnly(state) ? stamp(LONG_AGO + 1) : now);

const isAbandoned = (key: Key): boolean => databaseOf(key) === ABANDONED;

/** In how many ms the next sweep is due. */
export function sweepWithin(state: State): number {
  const { host, replicas } = state;
  let least = Infinity;
  if (host.damage !== undefined) return least;
  for (const replica of replicas) {
    if (replica === undefined || !isOpen(replica)) continue;
    if (hasDiscarded(replica)) least = 0;
    least = Math.min(least, nextExpiryOf(replica.table) - dueBefore(state, stampNow(replica, host)));
  }
  return Math.max(pauseOf(state), least);
}

export function sweepSome(state: State, replicas: readonly Replica[]): void {
  const { host, sweep } = state;
  if (host.now - sweep.at < pauseOf(state)) return;
  sweep.at = host.now;
  const due = dueAmong(state, replicas);
  const ready = due.filter((replica) => !isRemoving(state, replica));
  const batch = new WriteBatch(state);
  let left = BUDGET;
  for (const replica of inTurn(ready, sweep.last)) {
    if (left <= 0 || host.damage !== undefined) break;
    sweep.last = replica.partition;
    const budget = left;
    left -=
      SEARCH_COST + (unlessBroken(host, replica.table, () => removeFrom(state, batch, replica, budget)) ?? 0);
  }
  batch.propose();
  sweep.isBehind = left <= 0 || (sweep.isBehind && ready.length < due.length);
}

/** The partitions that may have expired or discarded keys, and that this slave may write to. */
function dueAmong(state: State, replicas: readonly Replica[]): readonly Replica[] {
  const { host } = state;
  const hasExpired = (replica: Replica): boolean =>
    hasDiscarded(replica) || dueBefore(state, stampNow(replica, host)) > nextExpiryOf(replica.table);
  const due = replicas.filter((replica) => isOpen(replica) && hasExpired(replica) && !isHeldBack(replica));
  const owned = due.filter((replica) => isAuthority(replica, host.now));
  // Removing a key needs valid leases, like any write. An idle slave lets them expire, so count this as activity.
  if (owned.length < due.length) state.usedAt = host.now;
  return owned;
}

/**
 * Whether a partition's last removal is uncommitted, so that its table would list the same keys again. Allows for that
 * entry having been truncated from the log.
 */
const isRemoving = ({ sweep }: State, { partition, committed, log, prepared }: Replica): boolean =>
  prepared.hasFlush || committed < Math.min(sweep.logged.get(partition) ?? 0, log.end.seq);

const inTurn = (replicas: readonly Replica[], last: number): readonly Replica[] => [
  ...replicas.filter(({ partition }) => partition > last),
  ...replicas.filter(({ partition }) => partition <= last),
];

/** Removes a partition's expired and discarded keys. Returns the budget used. */
function removeFrom(state: State, batch: WriteBatch, replica: Replica, budget: number): number {
  const cost = removeExpired(state, batch, replica, budget);
  if (!hasDiscarded(replica)) return cost;
  clearDiscarded(state, batch, replica, Math.max(BUDGET / 2, budget - cost));
  state.sweep.logged.set(replica.partition, batch.seqOf(batch.pendingEntry(replica)));
  return budget;
}

function removeExpired(state: State, batch: WriteBatch, replica: Replica, budget: number): number {
  const { host, sweep } = state;
  const due = expiredKeys(host.tables, replica.table, dueBefore(state, stampNow(replica, host)), budget);
  const all = removesPagesOnly(state) ? due.filter(isAbandoned) : withoutLocked(replica, due);
  const keys = inMemory(host.tables, replica.table, all);
  // If some keys are still being prefetched, charge the whole budget, so that the next sweep follows soon.
  const awaitedCost = keys.length < all.length ? budget : 0;
  if (keys.length === 0) return awaitedCost;
  const pendingEntry = batch.pendingEntry(replica);
  const writeSet = new WriteSet(pendingEntry.readView);
  const wasCold = host.tables.isCold;
  let cost = 0;
  for (const key of keys) {
    if (cost >= budget || host.tables.isCold !== wasCold) break;
    noteProgress();
    if (isFieldNote(key)) continue;
    if (!isAbandoned(key)) writeSet.find(key);
    cost += isAbandoned(key) ? PAGE_COST * writeSet.removePage(key) : costOfKey(key);
  }
  batch.add(pendingEntry, writeSet, []);
  for (const note of keys.filter(isFieldNote)) {
    if (cost >= budget) break;
    const part = new WriteSet(pendingEntry.readView);
    cost += removeFields(part, note, budget - cost, areFieldsNamed(host.notifications));
    batch.add(pendingEntry, part, []);
  }
  sweep.logged.set(replica.partition, batch.seqOf(pendingEntry));
  return Math.max(cost, awaitedCost);
}

/** A locked key keeps its fields, too (Y3). */
const withoutLocked = (replica: Replica, keys: readonly Key[]): readonly Key[] =>
  mayHaveLocks(replica)
    ? keys.filter((key) => lockOn(replica, isFieldNote(key) ? keyIn(0, hashOfNote(key)) : key) === undefined)
    : keys;

/** The keys that can be removed without a disk read. Starts to prefetch some of the others. */
function inMemory(store: TableStore, table: Table, keys: readonly Key[]): readonly Key[] {
  if (!store.isCold) return keys;
  const found: Key[] = [];
  let awaited = 0;
  for (const key of keys) {
    const record = isAbandoned(key)
      ? pageKey(nameOf(key))
      : isFieldNote(key)
        ? keyIn(0, hashOfNote(key))
        : key;
    if (prefetchRecord(store, table, record) === undefined) found.push(key);
    else if ((awaited += 1) === AWAITED_MAX) break;
  }
  return found;
}
