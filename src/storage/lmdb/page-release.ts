/**
 * Decides when the tables give the unused pages of LMDB's file back to the disk, and paces that work (I20).
 *
 *      most of the file is unused ─► a transaction that changes nothing ─► all pages are checked ─► holes
 *
 * The transaction is needed because the pages that the last one has freed still belong to the version before it.
 */
import type { Change } from '../../common/store/ordered-store.ts';
import type { Task } from '../../common/task.ts';
import { type EventLoop, nextTurn } from '../platform.ts';
import type { Lmdb } from './lmdb.ts';

/** The check of larger tables would hold up clients. Their unused pages are only reused. */
const TABLES_BYTES_MAX = 32 << 20;

const UNUSED_BYTES_MIN = 1 << 20;

/** The unused space that is worth releasing, as a multiple of the tables' size. Rewriting tables takes less. */
const UNUSED_TIMES = { usual: 4, low: 0.25 };

/** The unused space that is never released, so that deletes find pages when another program has filled the disk. */
export const keptBytesOf = ({ tablesBytes }: Pick<Lmdb['file'], 'tablesBytes'>): number =>
  Math.max(UNUSED_BYTES_MIN, tablesBytes);

/** A key that no record has, since the keys of the tables begin with a letter. */
const UNUSED_KEY = Buffer.from([0xff]);

export const NO_CHANGE: readonly Change[] = [
  { kind: 'put', key: UNUSED_KEY, value: Buffer.alloc(4) },
  { kind: 'delete', key: UNUSED_KEY },
];

export class PageRelease {
  /** Whether `run` is to follow the transaction under way. */
  isWanted = false;
  readonly #lmdb: Lmdb;
  readonly #loop: EventLoop;
  /** The last transaction at the last call of `isDue`, and at the last release. */
  #seen = 0;
  #released = 0;

  constructor(lmdb: Lmdb, loop: EventLoop) {
    this.#lmdb = lmdb;
    this.#loop = loop;
  }

  /** Unless space is low, the tables must have been unchanged since the last call, or the holes would soon be filled. */
  isDue(isLow: boolean): boolean {
    const { file, releasePages } = this.#lmdb;
    const isQuiet = file.transaction === this.#seen;
    this.#seen = file.transaction;
    if (releasePages === undefined || file.transaction === this.#released || !(isQuiet || isLow))
      return false;
    const worthBytes = Math.max(UNUSED_BYTES_MIN, UNUSED_TIMES[isLow ? 'low' : 'usual'] * file.tablesBytes);
    return file.tablesBytes <= TABLES_BYTES_MAX && file.reusableBytes - keptBytesOf(file) >= worthBytes;
  }

  /** No transaction may begin before this ends, so it ends early if `mustEnd`. Throws `BrokenStore` for damage. */
  *run(mustEnd: () => boolean): Task {
    this.isWanted = false;
    this.#released = this.#lmdb.file.transaction;
    for (const _ of this.#lmdb.releasePages?.() ?? []) {
      yield* nextTurn(this.#loop);
      if (mustEnd()) return;
    }
  }
}
