/**
 * An LMDB environment: a tree for a slave's tables, and what earlier versions have written (`earlier-layout.ts`).
 *
 * Every transaction is written and synced before it counts as done, first its pages and then its root.
 *
 * The promise of a write means "on disk", although the README of the library says "committed": with each flush delayed by
 * 200 ms, it resolved after these 200 ms. `test/system/parts/durability.test.ts` keeps an eye on that. Other modes are
 * faster and not safe:
 *
 *     noSync              a power failure may spoil the whole file, not only its end
 *     noMetaSync          the last transaction may be undone, though it was reported as durable
 *     overlappingSync     after a crash, the kernel's boot id decides which root counts
 *
 * If a transaction finds no space, LMDB gives it up: a new one writes all its pages again. What it changes can be read a
 * moment before its root is on disk. Until then, the log has it, too.
 *
 * Only one process may use a directory. LMDB has a table of its readers in a file, which it protects with locks of the
 * kernel. So an entry of another process means that this process is alive; it disappears even after a kill -9.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { type Database, open, type RootDatabase, type RootDatabaseOptionsWithPath } from 'lmdb';

import { hasMemoryLimit } from '../../../common/io/resources.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Change, StoreFailure } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import { copyOfPart } from '../../../common/util/short-copy.ts';
import { SLICE_BYTES } from '../../../common/util/slices.ts';
import type { FullDisk } from '../../full-disk.ts';
import { makeDirectory, openFile } from '../../io/node-files.ts';
import { promiseOf } from '../../io/promises.ts';
import type { Task } from '../../task.ts';
import { LmdbRoots } from '../lmdb-roots.ts';
import type { LmdbView, MappedTree, OpeningCheck } from '../lmdb.ts';
import { withReason } from './commit-errors.ts';
import { inUse } from './directory-lock.ts';
import { LmdbFile, type TREE_NAMES } from './lmdb-file.ts';
import { checkDirectory } from './lmdb-header.ts';
import { checkBeforeOpening } from './lmdb-opening.ts';
import { LmdbTurns } from './lmdb-turns.ts';

/**
 * In a container the data soon outgrows the page cache. What the kernel reads ahead for one key then drives out what is needed for
 * the next, and the main loop stands still in page faults.
 */
const READ_AHEAD = { noReadAhead: hasMemoryLimit };

/**
 * If the library keeps its list of free pages between transactions, it rewrites only the part that it takes for changed, and misses
 * some (`mdb_ovpage_free`). Then `mdb_freelist_save` aborts. A list that is read again is written whole.
 */
export const FREE_LIST = { maxFreeSpaceToRetain: 0 };

/**
 * The page size of a new file. LMDB would take the system's, and with 64 KiB a transaction needs up to sixteen times
 * the memory.
 */
export const SMALL_PAGES = { pageSize: 4_096 };

/** A file that is too large for its map gets this much room beyond its end, so that keys can be deleted. */
const MAP_SPARE_BYTES = 128 << 20;

export const DATA = { keyEncoding: 'binary', encoding: 'binary' } as const;
const LOWEST_KEY = Buffer.from([0]);

/** Where the address space is limited, a map that cannot grow ends the process with SIGSEGV. So it gets its final size at once. */
function fixedMap(dir: string, bytesMax: number | undefined): { readonly mapSize?: number } {
  if (bytesMax === undefined) return {};
  const fileBytes = statSync(join(dir, 'data.mdb'), { throwIfNoEntry: false })?.size ?? 0;
  return { mapSize: Math.max(bytesMax, fileBytes + MAP_SPARE_BYTES) };
}

/**
 * `noMemInit` stays off, or pages would carry old memory to the disk. `noSync`, `mapAsync` and `useWritemap` stay off,
 * because each of them can lose or damage what was reported as durable. `noMetaSync` leaves the roots to `LmdbRoots`.
 */
export const environmentOptions = (dir: string): RootDatabaseOptionsWithPath => ({
  path: dir,
  noSubdir: false,
  maxDbs: 3,
  overlappingSync: false,
  noMetaSync: true,
  eventTurnBatching: false,
  ...READ_AHEAD,
  ...FREE_LIST,
  ...SMALL_PAGES,
  ...DATA,
});

/** One tree of the environment. */
export class LmdbTree implements MappedTree {
  readonly #db: Database<Buffer, Buffer>;
  readonly #turns: LmdbTurns;

  constructor(db: Database<Buffer, Buffer>, turns: LmdbTurns) {
    this.#db = db;
    this.#turns = turns;
  }

  get(key: Buffer): Buffer | undefined {
    const found = this.#db.getBinaryFast(key);
    if (found === undefined) return undefined;
    // The library reuses this buffer for the next read, and the buffer is longer than its `length` says.
    if (found.length <= SLICE_BYTES)
      return Buffer.from(Uint8Array.prototype.subarray.call(found, 0, found.length));
    // A long value may be a view of the map, whose pages come from the disk while it is copied.
    return copyOfPart(Buffer.from(found.buffer, found.byteOffset, found.length), 0, found.length);
  }

  entries(from: Buffer, to: Buffer): IterableIterator<readonly [name: string, value: Buffer]> {
    return entriesOf(this.#db.getRange({ start: startOf(from), end: to }));
  }

  /** Keeps a transaction open until it is closed. All other reads then share another one. */
  view(): LmdbView {
    const transaction = this.#db.useReadTransaction();
    return {
      get: (key) => this.#db.get(key, { transaction }),
      entries: (from, to) => entriesOf(this.#db.getRange({ start: startOf(from), end: to, transaction })),
      close: () => {
        transaction.done();
      },
    };
  }

  /** The first keys of a range, at most `limit`. */
  keys(from: Buffer, to: Buffer, limit: number): readonly Buffer[] {
    return [...this.#db.getKeys({ start: startOf(from), end: to, limit })];
  }

  /** The buffers must not change until the task ends. */
  *write(changes: readonly Change[]): Task {
    yield* this.#turns.take(() => withReason(this.#db.batch(() => this.#apply(changes))));
  }

  writeElsewhere<Result>(transact: () => Task<Result>): Task<Result> {
    return this.#turns.take(async () => {
      const result = await promiseOf(transact());
      this.#db.resetReadTxn();
      return result;
    });
  }

  #apply(changes: readonly Change[]): void {
    for (const change of changes) {
      noteProgress();
      if (change.kind === 'put') this.put(change.key, change.value);
      else if (change.kind === 'delete') this.remove(change.key);
    }
  }

  // The promises of these two calls are ignored, because the whole transaction has one.

  put(key: Buffer, value: Buffer): void {
    void this.#db.put(key, value);
  }

  remove(key: Buffer): void {
    void this.#db.remove(key);
  }
}

export interface MapLimit {
  /** A fixed size for LMDB's map. Without it, the map grows with the file. */
  readonly mapSizeMax?: number | undefined;
}

export class LmdbEnvironment {
  /** The slave's tables. */
  readonly tables: LmdbTree;
  /** What earlier versions kept in other trees. */
  readonly earlier: { readonly data: LmdbTree; readonly meta: LmdbTree };
  readonly file: LmdbFile;
  /** What was wrong with the tables or the free list at the start. Then no transaction may run. */
  readonly damage: string | undefined;
  /** Whether the start has not read the tables. */
  readonly isUnchecked: boolean;
  readonly #root: RootDatabase<Buffer, Buffer>;
  readonly #roots: LmdbRoots;
  readonly #turns: LmdbTurns;

  /** Throws `StoreFailure` if the directory is in use or holds something else, and `BrokenStore` if its roots are damaged. */
  constructor(dir: string, disk: FullDisk, check: OpeningCheck & MapLimit = {}) {
    makeDirectory(dir);
    checkDirectory(dir);
    ({ damage: this.damage, isDeferred: this.isUnchecked } = checkBeforeOpening(dir, check));
    this.#root = open({ ...environmentOptions(dir), ...fixedMap(dir, check.mapSizeMax) });
    this.#roots = new LmdbRoots(openFile(join(dir, 'data.mdb'), 'r+'));
    this.#turns = new LmdbTurns(this.#roots, disk, () => this.#isRefused);
    try {
      this.#checkReaders(dir, 0);
      this.tables = this.#openTree('tables');
      this.earlier = { data: this.#openTree('data'), meta: this.#openTree('meta') };
      // This read enters us into the table of readers. If two processes start at the same time, at least one of them
      // sees the other.
      this.earlier.meta.get(LOWEST_KEY);
      this.#checkReaders(dir, 1);
      // The last process may have ended before its root was on disk.
      this.#roots.settleNow();
      this.file = new LmdbFile(dir);
    } catch (error) {
      void this.#closeLmdb();
      throw error;
    }
  }

  /** Runs one transaction, and blocks until it is on disk. */
  writeNow(puts: () => void): void {
    if (this.damage !== undefined) throw new BrokenStore(this.damage);
    this.#root.transactionSync(puts);
    this.#roots.settleNow();
    this.file.refresh();
  }

  /** Writes a `data.mdb` without unused pages into another folder. */
  copyCompacted(folder: string): Promise<void> {
    return this.#root.backup(folder, true);
  }

  close(): Promise<void> {
    this.file.close();
    return this.#closeLmdb();
  }

  async #closeLmdb(): Promise<void> {
    this.#roots.close();
    await this.#root.close();
  }

  /** Why LMDB refuses everything, if it does. */
  end(): Promise<StoreFailure | undefined> {
    return this.#turns.end();
  }

  get #isRefused(): boolean {
    try {
      this.#root.resetReadTxn();
      this.earlier.meta.get(LOWEST_KEY);
      return false;
    } catch {
      return true;
    }
  }

  #openTree(name: (typeof TREE_NAMES)[number]): LmdbTree {
    return new LmdbTree(this.#root.openDB({ name, ...DATA }), this.#turns);
  }

  #checkReaders(dir: string, own: number): void {
    this.#root.readerCheck();
    const pids = [...this.#root.readerList().matchAll(/^\s*(\d+)\s/gm)].map(([, pid]) => Number(pid));
    if (pids.length <= own) return;
    const other = pids.find((pid) => pid !== process.pid) ?? process.pid;
    throw inUse(dir, `process ${other}`);
  }
}

function* entriesOf(
  range: Iterable<{ readonly key: Buffer; readonly value: Buffer }>,
): IterableIterator<readonly [name: string, value: Buffer]> {
  for (const { key, value } of range) yield [key.toString('latin1'), value];
}

/** LMDB allows no empty key, not even as a bound. */
export const startOf = (from: Buffer): Buffer => (from.length === 0 ? LOWEST_KEY : from);
