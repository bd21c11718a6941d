/**
 * Tracks the keys that a live migration must copy from the source Redis again, because a replicated command on them was
 * not applied.
 *
 * While a key is *stale*, no command that names it is applied, and the keys which such a command writes become stale,
 * too. A key name stands for that key in every database. Below, R and Q are offsets in the replication stream, and a
 * partition's *applied offset* is how much of that stream it has committed.
 *
 *     the stream is read up to R ─► the applied offsets have passed R ─► copy ─► the source is at Q ─► the stream is read up to Q
 *
 * The copy may reflect any state of the key between offsets R and Q, or a mix of states. But if no command in that
 * range wrote the key, the copy is exact, and later commands are applied to it again. Otherwise the key stays stale,
 * and is copied once more.
 *
 * Invariant (protocol T11): unless a key is stale, its value at the target equals the source's value as of the
 * partition's applied offset.
 */
import type { Key } from '../../common/ids.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { weightOf } from '../scan/backlog.ts';
import { ApplyError } from './apply-error.ts';

/** Limits the stale keys to about 100,000, since the file with all their names is rewritten whenever a key is added. */
const BYTES_MAX = 8 << 20;

/** The state of a stale key, in replication offsets. */
interface Staleness {
  /** The target has all of the source's writes to the key up to this offset. */
  since: number;
  /** No queued command after this offset names the key. */
  readonly staleAt: number;
  /** The end of the last command that wrote the key. */
  writtenAt: number;
}

export class StaleKeys {
  /** Incremented whenever a key is added. */
  version = 0;
  readonly #keys = new KeyMap<Staleness>();
  #bytes = 0;
  #since = Infinity;

  get size(): number {
    return this.#keys.size;
  }

  get names(): readonly Key[] {
    return [...this.#keys.keys()];
  }

  /** The target has all writes to the stale keys up to this offset. */
  get since(): number {
    return this.#since;
  }

  /**
   * The keys that may be copied once the applied offsets have passed `offset`. A key that became stale later may still
   * be read by an earlier command of the same transaction.
   */
  dueAt(offset: number): readonly Key[] {
    return [...this.#keys].filter(([, { staleAt }]) => staleAt <= offset).map(([key]) => key);
  }

  has(key: Key): boolean {
    return this.#keys.has(key);
  }

  /**
   * Marks keys as stale: a command between these offsets wrote them, and is not applied.
   * @throws ApplyError if there are too many stale keys.
   */
  add(keys: readonly Key[], since: number, writtenAt: number): void {
    for (const key of keys) {
      const known = this.#keys.get(key);
      const staleAt = known?.staleAt ?? writtenAt;
      this.#keys.set(key, { since: Math.min(since, known?.since ?? since), staleAt, writtenAt });
      this.#since = Math.min(this.#since, since);
      if (known !== undefined) continue;
      this.version += 1;
      this.#bytes += weightOf(key);
    }
    if (this.#bytes > BYTES_MAX)
      throw new ApplyError(`${this.size} keys are waiting to be copied from it: use --by scan`);
  }

  /**
   * Records a copy of the keys, which began after the source had passed `offset`. The stream must have been read up to
   * the source's offset at the end of the copy.
   */
  onCopied(keys: readonly Key[], offset: number): void {
    for (const key of keys) {
      const known = this.#keys.get(key);
      if (known === undefined) continue;
      known.since = offset;
      if (known.writtenAt > offset) continue;
      this.#keys.delete(key);
      this.#bytes -= weightOf(key);
    }
    this.#since = this.#keys.list().reduce((least, { since }) => Math.min(least, since), Infinity);
  }
}
