/**
 * The key-value records of a write-ahead log store that are kept in memory.
 *
 * There are two kinds of records. *Small records* always stay in memory, and are read from there. *Log records* are
 * needed only for recovery at the next start. Their keys share a reserved first letter, are written in ascending order,
 * and are deleted oldest first. After a start they are readable only until the first new log record is written.
 */
import { invariant } from '../../common/invariant.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import { SortedMap } from '../../common/util/sorted-map.ts';

export type Put = Change & { readonly kind: 'put' };

export const nameOf = (key: Buffer): string => key.toString('latin1');

export const keyOf = (name: string): Buffer => Buffer.from(name, 'latin1');

export class ResidentRecords {
  readonly #letter: string | undefined;
  /** The small records, plus the log records until `forgetLog` is called. */
  readonly #known = new SortedMap<Buffer>();
  #isLogKnown = true;
  /** The key range of the log: from the first key up to, but not including, the second. */
  #log: readonly [string, string] = ['', ''];

  /**
   * `letter`: the first letter of the log's keys, if there is a log. `log`: the key range of log records stored
   * elsewhere.
   */
  constructor(letter: string | undefined, log: readonly [string, string] = ['', '']) {
    this.#letter = letter;
    this.#log = log;
  }

  get log(): readonly [string, string] {
    return this.#log;
  }

  isOfLog(change: Change): change is Put {
    return change.kind === 'put' && change.key[0] === this.#letter?.charCodeAt(0);
  }

  #isLogName(name: string): boolean {
    return this.#letter !== undefined && name.startsWith(this.#letter);
  }

  get(name: string): Buffer | undefined {
    return this.#known.get(name);
  }

  entries(from: string, to: string): IterableIterator<readonly [string, Buffer]> {
    return this.#known.entries(from, to);
  }

  /** All records that can be read. */
  *all(): IterableIterator<Put> {
    for (const [name, value] of this.#known) yield { kind: 'put', key: keyOf(name), value };
  }

  /** All small records. Each new segment file of the WAL begins with a copy of them. */
  *small(): IterableIterator<Put> {
    for (const put of this.all()) if (!this.isOfLog(put)) yield put;
  }

  /** Copies the small records, since each would otherwise keep the buffer of its whole segment file in memory. */
  copySmall(): void {
    for (const { key, value } of [...this.small()]) this.#known.set(nameOf(key), Buffer.from(value));
  }

  /** Deletes the records of the log whose keys are below `to`. */
  dropLog(to: string): void {
    const [first, end] = this.#log;
    if (to <= first) return;
    this.#log = [to, to > end ? to : end];
    this.#known.deleteRange(this.#letter ?? to, to, () => undefined);
  }

  /** Drops the records of the log from memory. From now on only their key range is tracked. */
  forgetLog(): void {
    if (!this.#isLogKnown) return;
    this.#isLogKnown = false;
    if (this.#letter !== undefined)
      this.#known.deleteRange(this.#letter, after(this.#letter), () => undefined);
  }

  apply(changes: readonly Change[]): void {
    for (const change of changes) {
      if (change.kind === 'put') this.#put(nameOf(change.key), change.value);
      else if (change.kind === 'delete') this.#known.delete(nameOf(change.key));
      else this.#clear(nameOf(change.from), nameOf(change.to));
    }
  }

  #put(name: string, value: Buffer): void {
    if (this.#isLogName(name)) {
      const [first, end] = this.#log;
      invariant(name >= end, 'the log is written in the order of its keys');
      this.#log = [first === end ? name : first, after(name)];
      if (!this.#isLogKnown) return;
    }
    this.#known.set(name, value);
  }

  #clear(from: string, to: string): void {
    if (from >= to) return;
    if (!this.#isLogName(from)) return this.#known.deleteRange(from, to, () => undefined);
    invariant(from <= this.#log[0], 'the log is deleted from the front');
    this.dropLog(to);
  }
}

/** The smallest key that sorts after `name`. */
const after = (name: string): string => `${name}\0`;
