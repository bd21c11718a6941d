/** The seal and the hold of a partition, which keep commands from the keys of a round (protocol, Y3 and Y5). */
import type { Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Stamp } from '../../common/time.ts';
import { FLUSH_KEY } from '../../redis/keyspace/database-map.ts';
import type { Entry } from '../../redis/keyspace/entry.ts';
import { isGone } from '../../redis/keyspace/field-times.ts';
import type { FormerLocks, Lock, Seal } from '../log/seal.ts';
import type { Replica } from './replica.ts';

type Locking = Pick<Replica, 'prepared' | 'table'>;

/** The seal as the owner's next write sees it, that is, with all uncommitted entries. */
export const sealOf = ({ prepared, table }: Locking): Seal | undefined =>
  prepared.sealed === undefined ? table.rounds?.seal : prepared.sealed.seal;

/** The locks of an earlier format, unless uncommitted entries have ended all of them. */
export function formerLocksOf({ prepared, table }: Locking): FormerLocks | undefined {
  const former = table.rounds?.former;
  if (former !== undefined)
    for (const record of former.hosts.keys()) if (!prepared.has(record)) return former;
  return undefined;
}

/** The lock that reads of committed data wait for. */
export const committedLockOf = ({ table: { rounds } }: Pick<Locking, 'table'>): Lock | undefined =>
  rounds?.former ?? rounds?.seal;

/** A lock that is in the log: the round that it belongs to may have been acknowledged. */
export const loggedLockOf = (replica: Locking): Lock | undefined => formerLocksOf(replica) ?? sealOf(replica);

export const anyLock = (replica: Locking): Lock | undefined => loggedLockOf(replica) ?? replica.prepared.hold;

/** False only if the partition has no lock, committed or not. */
export const mayHaveLocks = (replica: Locking): boolean =>
  replica.prepared.hold !== undefined ||
  replica.prepared.sealed !== undefined ||
  committedLockOf(replica) !== undefined;

export const isHeld = (replica: Locking, lock: Lock): boolean =>
  lock === replica.prepared.hold || lock === loggedLockOf(replica);

export function lockOn(replica: Locking, key: Key): Lock | undefined {
  const { hold } = replica.prepared;
  if (hold?.covers(key) === true) return hold;
  const logged = loggedLockOf(replica);
  return logged?.covers(key) === true ? logged : undefined;
}

/** A lock on any of the keys. The key that marks a flush stands for all keys. */
export function lockAmong(replica: Locking, keys: readonly Key[]): Lock | undefined {
  if (!mayHaveLocks(replica)) return undefined;
  for (const key of keys) {
    noteProgress();
    const lock = key === FLUSH_KEY ? anyLock(replica) : lockOn(replica, key);
    if (lock !== undefined) return lock;
  }
  return undefined;
}

/** Whether a lock covers the key, even one whose beginning or end is not committed yet. */
export const mayBeLocked = (replica: Locking, key: Key): boolean =>
  mayHaveLocks(replica) &&
  (committedLockOf(replica)?.covers(key) === true || lockOn(replica, key) !== undefined);

/** Whether a scan shows the key. A locked key has not expired, since its round may prolong it (Y3). */
export const isListed = (replica: Locking, key: Key, stored: Entry, now: Stamp): boolean =>
  !isGone(stored, now) || mayBeLocked(replica, key);

/** Like `isListed`, for a scan of names alone. An uncommitted write may have prolonged the key in time (W4). */
export const isNameListed = (replica: Locking, key: Key, stored: Entry, now: Stamp): boolean =>
  isListed(replica, key, stored, now) || !isGone(replica.prepared.get(key)?.stored ?? stored, now);
