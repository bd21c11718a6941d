/** The locks of a partition as its owner's next write sees them, that is, with all uncommitted entries (protocol, Y2). */
import type { Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Stamp } from '../../common/time.ts';
import { FLUSH_KEY } from '../../redis/keyspace/database-map.ts';
import { isGone } from '../../redis/keyspace/field-times.ts';
import type { Replica } from './replica.ts';
import type { Lock } from '../log/lock-table.ts';
import type { Entry } from '../../redis/keyspace/entry.ts';

type Locking = Pick<Replica, 'prepared' | 'table'>;

/** False only if the partition has no lock, committed or not. */
export const mayHaveLocks = ({ prepared, table }: Locking): boolean =>
  prepared.locks !== undefined || (table.transactions !== undefined && table.transactions.locks.size > 0);

/** Whether the lock has not ended, not even in an uncommitted entry. */
export function isHeld({ prepared, table }: Locking, { record }: Lock): boolean {
  const latest = prepared.get(record);
  return latest === undefined ? table.transactions?.locks.has(record) === true : latest.stored !== undefined;
}

/** The lock with this record, unless it has ended. */
export function lockWith(replica: Locking, record: Key): Lock | undefined {
  const lock = replica.prepared.locks?.locks.get(record) ?? replica.table.transactions?.locks.get(record);
  return lock !== undefined && isHeld(replica, lock) ? lock : undefined;
}

export function lockOn(replica: Locking, key: Key): Lock | undefined {
  const lock = replica.prepared.locks?.lockOn(key) ?? replica.table.transactions?.lockOn(key);
  return lock !== undefined && isHeld(replica, lock) ? lock : undefined;
}

/** A lock on any of the keys, other than `own`. The key that marks a flush stands for all keys. */
export function lockAmong(replica: Locking, keys: readonly Key[], own?: Lock): Lock | undefined {
  if (!mayHaveLocks(replica)) return undefined;
  for (const key of keys) {
    noteProgress();
    const lock = key === FLUSH_KEY ? anyLock(replica) : lockOn(replica, key);
    if (lock !== undefined && lock.record !== own?.record) return lock;
  }
  return undefined;
}

export const anyLock = (replica: Locking): Lock | undefined =>
  [replica.table.transactions, replica.prepared.locks]
    .flatMap((table) => [...(table?.locks.values() ?? [])])
    .find((lock) => isHeld(replica, lock));

/** Whether a lock names the key, even one whose beginning or end is not committed yet. */
export const mayBeLocked = ({ prepared, table }: Locking, key: Key): boolean =>
  (prepared.locks?.lockOn(key) ?? table.transactions?.lockOn(key)) !== undefined;

/** Whether a scan shows the key. A locked key has not expired, since its transaction may prolong it (Y10). */
export const isListed = (replica: Locking, key: Key, stored: Entry, now: Stamp): boolean =>
  !isGone(stored, now) || mayBeLocked(replica, key);

/** Like `isListed`, for a scan of names alone. An uncommitted write may have prolonged the key in time (W4). */
export const isNameListed = (replica: Locking, key: Key, stored: Entry, now: Stamp): boolean =>
  isListed(replica, key, stored, now) || !isGone(replica.prepared.get(key)?.stored ?? stored, now);
