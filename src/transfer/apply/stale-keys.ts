/**
 * The keys that a move copies from the source, because a command of the stream on them was not applied.
 *
 * While a key is *stale*, no command that names it is applied, and the keys which such a command writes become stale, too. Like the
 * reports of a move by scan, a name stands for its key in every database.
 *
 *     the stream is read up to R ─► the applied offsets have passed R ─► copy ─► the source is at Q ─► the stream is read up to Q
 *
 * The copy may have any value between R and Q, or parts of several. But if no command in between has written the key, it has the one
 * value of that time, and later commands apply to it again. Otherwise it stays stale, and is copied once more.
 *
 * Invariant (protocol T11): a key that is not stale has at the target what the source had at its partition's applied offset.
 */
import type { Key } from '../../common/ids.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { weightOf } from '../scan/backlog.ts';
import { ApplyError } from './apply-error.ts';

/** Their names are rewritten in the spool whenever one is added. That is about 100,000. */
const BYTES_MAX = 8 << 20;

/** Replication offsets. */
interface Staleness {
  /** All that the source did to it up to here is at the target. */
  since: number;
  /** No command behind this that names it is in a queue. */
  readonly staleAt: number;
  /** The end of the last command that has written it. */
  writtenAt: number;
}

export class StaleKeys {
  /** It grows whenever a name is added. */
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

  /** No stale key lacks what the source did up to this offset. */
  get since(): number {
    return this.#since;
  }

  /**
   * Those that may be copied once the applied offsets have passed this offset. Within a transaction, an earlier command may still read one.
   */
  dueAt(offset: number): readonly Key[] {
    return [...this.#keys].filter(([, { staleAt }]) => staleAt <= offset).map(([key]) => key);
  }

  has(key: Key): boolean {
    return this.#keys.has(key);
  }

  /** A command between these offsets has written them, and is not applied. @throws ApplyError if there are too many. */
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

  /** These keys were read when the source had passed `offset`, and the stream is read up to where it was after that. */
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
