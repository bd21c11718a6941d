/**
 * The keys of a partition that clients watch (protocol, W12). The owner counts the writes to each, in memory.
 *
 *     WATCH k ─► notes the count, and whether k exists     a write to k ─► counts     EXEC ─► both are as they were, or nil
 *
 * Expiry, eviction and flushes need no counting: EXEC sees that the key no longer exists.
 *
 * Invariant: no write escapes the count, because this owner has itself executed every write since a key was watched. If
 * the partition's log changes in any other way, the `WatchedKeys` is replaced, which invalidates all watches.
 */
import { databaseOf, type Key } from '../../common/ids.ts';
import { isModification, type KeyChange } from '../../common/key-change.ts';
import { noteProgress } from '../../common/progress.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { type DatabaseMap, isSwap } from '../../redis/keyspace/database-map.ts';

interface Counter {
  /** The key, with the database number that clients select. */
  readonly key: Key;
  writes: number;
  watches: number;
}

interface WatchedKey {
  readonly counter: Counter;
  readonly writes: number;
  readonly existed: boolean;
}

/** The state of the keys at the time of one WATCH. */
export interface Watch {
  readonly among: WatchedKeys;
  readonly keys: readonly WatchedKey[];
}

type Exists = (key: Key) => boolean;

export class WatchedKeys {
  readonly #counters = new KeyMap<Counter>();

  get isEmpty(): boolean {
    return this.#counters.size === 0;
  }

  watch(keys: readonly Key[], exists: Exists): Watch {
    // Look up all keys first, so that nothing is watched if a lookup throws.
    const existing = keys.map(exists);
    const watched = keys.map((key, index) => {
      noteProgress();
      const counter = this.#counters.get(key) ?? { key, writes: 0, watches: 0 };
      this.#counters.set(key, counter);
      counter.watches += 1;
      return { counter, writes: counter.writes, existed: existing[index] === true };
    });
    return { among: this, keys: watched };
  }

  /** To be called once for each watch. */
  unwatch({ keys }: Watch): void {
    for (const { counter } of keys) {
      noteProgress();
      counter.watches -= 1;
      if (counter.watches === 0) this.#counters.delete(counter.key);
    }
  }

  /** Whether all keys of the watch are unchanged since the WATCH. */
  holds({ among, keys }: Watch, exists: Exists): boolean {
    return (
      among === this &&
      keys.every(
        ({ counter, writes, existed }) => counter.writes === writes && exists(counter.key) === existed,
      )
    );
  }

  /**
   * Counts a command's writes. `swap` returns the mapping from clients' database numbers to stored ones, which SWAPDB
   * changes, from before and after the command.
   */
  note(changes: readonly KeyChange[], swap: () => Swap): void {
    for (const change of changes) {
      noteProgress();
      const counter = this.#counters.get(change.key);
      // Redis does not count the removal of a key that had expired before.
      if (counter !== undefined && isModification(change) && change.events[0] !== 'expired')
        counter.writes += 1;
    }
    if (changes.some((change) => isSwap(change) && change.events[0] !== 'flush')) this.#noteSwap(swap());
  }

  /**
   * Counts SWAPDB as a write to watched keys that exist in either database. If a transaction's swaps cancel out, the
   * databases involved are unknown, so every database counts as swapped.
   */
  #noteSwap({ before, after, isStored, written }: Swap): void {
    const isUndone = before.record.equals(after.record);
    for (const counter of this.#counters.values()) {
      noteProgress();
      const database = databaseOf(counter.key);
      // A write's event names the database that was selected, which may since have become this key's.
      if (written.has(after.storedKey(counter.key))) counter.writes += 1;
      if (!isUndone && before.stored(database) === after.stored(database)) continue;
      if ([before, after].some((map) => isStored(map.storedKey(counter.key)))) counter.writes += 1;
    }
  }
}

export interface Swap {
  readonly before: DatabaseMap;
  readonly after: DatabaseMap;
  /** Whether a key exists, given with its stored database number. */
  readonly isStored: Exists;
  /** The keys of the command's effects, with their stored database numbers. */
  readonly written: Pick<KeyMap<unknown>, 'has'>;
}
