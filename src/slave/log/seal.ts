/** A partition's seal in memory (`redis/rounds/records.ts`), so that a command finds it without reading a record. */
import { databaseOf, INDEXES, isHidden, type Key, type Partition } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Instant } from '../../common/time.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { DECISION, isDecisionKey, isFormerKey, isLockKey, LOCK } from '../../redis/keyspace/locks/records.ts';
import { recordIn, SEAL, SEAL_KEY, type SealRecord } from '../../redis/rounds/records.ts';

/** What keeps commands from keys for the sake of a round. */
export interface Lock {
  covers(key: Key): boolean;
  /** Whether the round is known to leave a covered key as it is, so that reads may pass. */
  spares?(key: Key): boolean;
  /** When a command first had to wait for the lock at this slave. */
  metAt: Instant | undefined;
}

/** A lock on all keys also covers the catalog of search indexes, which a flush drops. */
export const isAmongAllKeys = (key: Key): boolean => !isHidden(key) || databaseOf(key) === INDEXES;

/** A partition's seal. Its record is decoded only when it is needed, which is seldom at a follower. */
export class Seal implements Lock {
  metAt: Instant | undefined = undefined;
  readonly #encoded: Buffer;
  #record: SealRecord | undefined;
  /** Whether the round writes the key, for each key that it has used. */
  #keys: KeyMap<boolean> | undefined;

  constructor(encoded: Buffer) {
    this.#encoded = encoded;
  }

  get record(): SealRecord {
    return (this.#record ??= recordIn(SEAL, this.#encoded));
  }

  covers(key: Key): boolean {
    if (!isAmongAllKeys(key)) return false;
    return this.record.hasAllKeys || (this.#keys ??= keysOf(this.record)).has(key);
  }

  spares(key: Key): boolean {
    return !this.record.hasAllKeys && (this.#keys ??= keysOf(this.record)).get(key) === false;
  }
}

function keysOf({ keys, effects }: SealRecord): KeyMap<boolean> {
  const all = new KeyMap<boolean>();
  for (const key of keys) {
    noteProgress();
    all.set(key, false);
  }
  for (const { key } of effects) {
    noteProgress();
    all.set(key, true);
  }
  return all;
}

/** The locks that format 20 and earlier have left. They cover all keys, until the last of them has ended. */
export class FormerLocks implements Lock {
  metAt: Instant | undefined = undefined;
  /** The partition that has decided or not, by the key of each lock's record. */
  readonly hosts = new Map<Key, Partition>();

  covers(key: Key): boolean {
    return !isHidden(key);
  }
}

/** What a table knows of its committed records in the database `TRANSACTIONS`. */
export class RoundRecords {
  seal: Seal | undefined = undefined;
  former: FormerLocks | undefined = undefined;
  /** The other records of those formats, each with the partitions that are not yet known to have no lock of it. */
  readonly leftovers = new Map<Key, readonly Partition[]>();

  /** `value` is undefined for a deletion. */
  note(key: Key, value: Buffer | undefined): void {
    if (key === SEAL_KEY) this.seal = value && new Seal(value);
    else if (isLockKey(key)) this.#noteFormerLock(key, value);
    else if (isFormerKey(key)) this.#noteLeftover(key, value);
  }

  #noteFormerLock(key: Key, value: Buffer | undefined): void {
    const { hosts } = (this.former ??= new FormerLocks());
    if (value === undefined) hosts.delete(key);
    else hosts.set(key, recordIn(LOCK, value).host);
    if (hosts.size === 0) this.former = undefined;
  }

  #noteLeftover(key: Key, value: Buffer | undefined): void {
    if (value === undefined) this.leftovers.delete(key);
    else this.leftovers.set(key, isDecisionKey(key) ? recordIn(DECISION, value).others : []);
  }
}
