/**
 * The keys that a partition owner has dumped for MIGRATE. Each has a version, which a RESTORE of the key invalidates
 * (protocol, W17). This lets MIGRATE detect a key that was migrated back with the same value. Otherwise two servers
 * that send each other the same key would both delete it.
 *
 * Invariant: versions are never reused. Forgetting a key is safe: without a version, MIGRATE does not delete it.
 */
import type { Key } from '../../common/ids.ts';
import { scaledToMemory } from '../../common/memory/limits.ts';
import { noteProgress } from '../../common/progress.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { below, type Prng } from '../../common/util/prng.ts';

/** The memory limit for all partitions together: about a million keys. A failed migration leaves its keys here. */
const BYTES_MAX = 128 << 20;

/** The minimum memory limit of one partition. */
const BYTES_MIN = 1 << 20;

/** Versions start at a random number below this, so that those of different owners or restarts do not collide. */
const FIRST_VERSION_MAX = 2 ** 52;

const weightOf = ({ length }: Key): number => 96 + length;

export class DumpedKeys {
  /** The key that was dumped longest ago comes first. */
  readonly #versions = new KeyMap<number>();
  /** The keys whose deletion was evaluated. It may have to wait and run again, so they stay until the next dump. */
  readonly #ended = new KeyMap<Key>();
  readonly #bytesMax: number;
  #bytes = 0;
  #lastVersion: number;

  constructor(random: Prng, partitions: number) {
    this.#bytesMax = Math.max(BYTES_MIN, scaledToMemory(BYTES_MAX) / partitions);
    this.#lastVersion = below(random, FIRST_VERSION_MAX);
  }

  /**
   * Drops the ended keys, and the oldest beyond the limit. Called before a command's keys are noted, so that none of
   * them is dropped.
   */
  trim(): void {
    for (const key of this.#ended.list()) this.forget(key);
    for (const key of this.#versions.keys()) {
      if (this.#bytes <= this.#bytesMax) return;
      this.forget(key);
    }
  }

  /** Returns the key's version, which all migrations of the key share. */
  note(key: Key): number {
    const version = this.versionOf(key) ?? (this.#lastVersion += 1);
    this.forget(key);
    this.#versions.set(key, version);
    this.#bytes += weightOf(key);
    return version;
  }

  versionOf(key: Key): number | undefined {
    return this.#versions.get(key);
  }

  end(key: Key): void {
    if (this.#versions.has(key)) this.#ended.set(key, key);
  }

  /** Drops a key, as a RESTORE of it must. */
  forget(key: Key): void {
    noteProgress();
    this.#ended.delete(key);
    if (this.#versions.delete(key)) this.#bytes -= weightOf(key);
  }
}
