/**
 * An index in memory of a partition's locks and decisions (`redis/keyspace/locks/records.ts`), so that a command finds
 * the lock on a key without reading a record.
 *
 * Invariant: of two locks that name one key, the one that was noted later holds it. The earlier one has ended by then,
 * even if its end is noted later.
 */
import type { Key } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Instant } from '../../common/time.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { decoded } from '../../common/wire/layout.ts';
import {
  DECISION,
  type DecisionRecord,
  isDecisionKey,
  isLockKey,
  LOCK,
  type LockRecord,
  PARTICIPATION_KEY,
} from '../../redis/keyspace/locks/records.ts';

export interface Lock extends Omit<LockRecord, 'prepared'> {
  /** The key of the lock's own record. */
  readonly record: Key;
  /** When a command first had to wait for the lock at this slave. */
  metAt: Instant | undefined;
}

export class LockTable {
  /** Both maps go by the keys of the records. */
  readonly locks = new Map<Key, Lock>();
  readonly decisions = new Map<Key, Pick<DecisionRecord, 'at' | 'others'>>();
  /** Whether a transaction has ever written to the partition. */
  hasParticipated = false;
  readonly #byKey = new KeyMap<Lock>();

  lockOn(key: Key): Lock | undefined {
    return this.#byKey.get(key);
  }

  /** Notes a write to the database `TRANSACTIONS`. `value` is undefined for a deletion. */
  note(record: Key, value: Buffer | undefined): void {
    this.hasParticipated ||= record === PARTICIPATION_KEY;
    if (isDecisionKey(record)) this.#noteDecision(record, value);
    if (!isLockKey(record)) return;
    this.#unlock(record);
    if (value !== undefined) this.#lock(record, value);
  }

  #noteDecision(record: Key, value: Buffer | undefined): void {
    this.decisions.delete(record);
    if (value === undefined) return;
    const decision = decoded(DECISION, value);
    invariant(decision !== undefined, 'a decision has its layout');
    this.decisions.set(record, { at: decision.at, others: decision.others });
  }

  #lock(record: Key, value: Buffer): void {
    const stored = decoded(LOCK, value);
    invariant(stored !== undefined, 'a lock has its layout');
    const { host, at, ttlMs, keys } = stored;
    const lock = { record, host, at, ttlMs, keys, metAt: undefined };
    this.locks.set(record, lock);
    for (const key of keys) {
      noteProgress();
      this.#byKey.set(key, lock);
    }
  }

  #unlock(record: Key): void {
    const lock = this.locks.get(record);
    if (lock === undefined) return;
    this.locks.delete(record);
    for (const key of lock.keys) {
      noteProgress();
      if (this.#byKey.get(key) === lock) this.#byKey.delete(key);
    }
  }
}
