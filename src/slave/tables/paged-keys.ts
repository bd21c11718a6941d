/**
 * Tracks which keys of a table hold a paged collection, a hash with expiring fields, or a time series. Overwriting such
 * a key requires reading it first, to mark its pages as orphaned (D2), or to remove its hidden expiry record (H2) or
 * its label note. All other keys are overwritten without a read.
 *
 * Invariant: `mayHave` is true for every committed key that has pages, expiring fields or labels.
 */
import type { Key } from '../../common/ids.ts';
import { isSeriesRecord } from '../../redis/datatypes/time-series/labels/notes.ts';
import { isLarge } from '../../redis/keyspace/pages/large.ts';
import { hasTimes } from '../../redis/keyspace/record.ts';
import { isLongKey } from '../../common/limits.ts';
import type { Written } from '../log/entry.ts';

/** What a name costs in memory besides its bytes, roughly. */
const NAME_BYTES = 64;

/**
 * The memory limit for a table's tracked key names. Beyond it, every key is assumed to have pages. The limit is seldom
 * reached, since a paged key has kilobytes of data.
 */
const BYTES_MAX = 4 << 20;

export const hasHiddenKeys = (record: Buffer): boolean =>
  isLarge(record) || hasTimes(record) || isSeriesRecord(record);

export class PagedKeys {
  /** The names, except those of long keys. Undefined once there were too many. */
  #names: Set<Key> | undefined = new Set();
  #bytes = 0;
  /** Whether the paged keys in the store are not known yet. */
  isPartial = false;

  get names(): readonly Key[] | undefined {
    return this.#names && [...this.#names];
  }

  /** Whether `mayHave` is true for every key. */
  get isUnknown(): boolean {
    return this.isPartial || this.#names === undefined;
  }

  mayHave(key: Key): boolean {
    return this.isPartial || this.#covers(key);
  }

  /** Adds the paged keys that were found in the store. Some may have lost their pages since. */
  complete(names: readonly Key[] | undefined): void {
    if (names === undefined) this.#names = undefined;
    for (const key of names ?? []) this.add(key);
    this.isPartial = false;
  }

  #covers(key: Key): boolean {
    return this.#names === undefined || isLongKey(key) || this.#names.has(key);
  }

  note(written: Written): void {
    const { isDeleted, isCollection, buffer, from, to } = written;
    if (!isDeleted && isCollection && hasHiddenKeys(buffer.subarray(from, to))) return this.add(written.key);
    if (this.#bytes === 0) return;
    const { key } = written;
    if (this.#names?.delete(key) === true) this.#bytes -= NAME_BYTES + key.length;
  }

  add(key: Key): void {
    if (this.#covers(key)) return;
    this.#names?.add(key);
    this.#bytes += NAME_BYTES + key.length;
    if (this.#bytes > BYTES_MAX) this.#names = undefined;
  }
}
