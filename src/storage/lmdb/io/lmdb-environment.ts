/**
 * An LMDB environment with one tree for a slave's tables, and two legacy trees of earlier versions
 * (`migration/io/earlier-layout.ts`).
 *
 * Every transaction is written and synced before it counts as done: first its data pages, then its meta page (the
 * *root*).
 *
 * The library's write promise resolves only after the flush, although its README promises only "committed". This was
 * measured by delaying each flush by 200 ms. Other modes are faster, but unsafe by themselves (`noMetaSync` is used
 * only because `LmdbRoots` syncs the root instead):
 *
 *     noSync              a power failure may spoil the whole file, not only its end
 *     noMetaSync          the last transaction may be undone, though it was reported as durable
 *     overlappingSync     after a crash, the kernel's boot id decides which root counts
 *
 * On a full disk LMDB aborts the transaction, and the retry writes all its pages again. A transaction's changes become
 * readable just before its root is on disk. That is safe, since the write-ahead log still holds them.
 *
 * Only one process may use a directory. Other processes are detected in LMDB's reader table. Its entries are backed by
 * kernel locks, so an entry of another process proves that the process is alive, and is cleared even after a kill -9.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { type Database, open, type RootDatabase, type RootDatabaseOptionsWithPath } from 'lmdb';

import { hasMemoryLimit } from '../../../common/io/resources.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Change, StoreFailure } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import type { Task } from '../../../common/task.ts';
import { copyOfPart } from '../../../common/util/short-copy.ts';
import { SLICE_BYTES } from '../../../common/util/slices.ts';
import type { FullDisk } from '../../full-disk.ts';
import { makeDirectory, openFile } from '../../io/node-files.ts';
import { promiseOf } from '../../io/promises.ts';
import { LmdbRoots } from '../lmdb-roots.ts';
import type { LmdbView, MappedTree, OpeningCheck } from '../lmdb.ts';
import { withReason } from './commit-errors.ts';
import { inUse } from './directory-lock.ts';
import { LmdbFile, type TREE_NAMES } from './lmdb-file.ts';
import { checkDirectory } from './lmdb-header.ts';
import { checkBeforeOpening } from './lmdb-opening.ts';
import { TransactionQueue } from './transaction-queue.ts';

/**
 * Disables read-ahead under a container's memory limit, where the data soon outgrows the page cache. Pages read ahead
 * for one key would evict those needed for the next, and page faults would stall the event loop.
 */
const READ_AHEAD = { noReadAhead: hasMemoryLimit };

/**
 * Works around a bug in the library. If it caches the free list between transactions, it rewrites only the part that it
 * believes has changed, and misses changes by `mdb_ovpage_free`. Then `mdb_freelist_save` aborts. Without the cache,
 * the list is reloaded and written in full.
 */
export const FREE_LIST = { maxFreeSpaceToRetain: 0 };

/**
 * The page size of a new file. LMDB would take the system's, and with 64 KiB a transaction needs up to sixteen times
 * the memory.
 */
export const SMALL_PAGES = { pageSize: 4_096 };

/**
 * If the file has outgrown the configured size of the memory map, the map extends this far beyond the file's end, since
 * even deleting keys needs new pages.
 */
const MAP_SPARE_BYTES = 128 << 20;

export const DATA = { keyEncoding: 'binary', encoding: 'binary' } as const;
const LOWEST_KEY = Buffer.from([0]);

/**
 * Gives the map its final size up front. With a limited address space, a failed attempt to grow the map would cause a
 * SIGSEGV.
 */
function fixedMap(dir: string, bytesMax: number | undefined): { readonly mapSize?: number } {
  if (bytesMax === undefined) return {};
  const fileBytes = statSync(join(dir, 'data.mdb'), { throwIfNoEntry: false })?.size ?? 0;
  return { mapSize: Math.max(bytesMax, fileBytes + MAP_SPARE_BYTES) };
}

/**
 * `noMemInit` stays off, or uninitialised memory would be written to disk. `noSync`, `mapAsync` and `useWritemap` stay
 * off, because each can lose or damage data that was reported as durable. `noMetaSync` is safe here, because
 * `LmdbRoots` syncs the meta pages.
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
  readonly #transactions: TransactionQueue;

  constructor(db: Database<Buffer, Buffer>, transactions: TransactionQueue) {
    this.#db = db;
    this.#transactions = transactions;
  }

  get(key: Buffer): Buffer | undefined {
    const found = this.#db.getBinaryFast(key);
    if (found === undefined) return undefined;
    // The library reuses this buffer for the next read, and the buffer is longer than its `length` says.
    if (found.length <= SLICE_BYTES)
      return Buffer.from(Uint8Array.prototype.subarray.call(found, 0, found.length));
    // A long value may point into the map, so copying it may fault pages in from disk. Copy it in slices.
    return copyOfPart(Buffer.from(found.buffer, found.byteOffset, found.length), 0, found.length);
  }

  entries(from: Buffer, to: Buffer): IterableIterator<readonly [name: string, value: Buffer]> {
    return entriesOf(this.#db.getRange({ start: startOf(from), end: to }));
  }

  /**
   * Opens a snapshot, which holds a read transaction until it is closed. Other reads use a separate transaction
   * meanwhile.
   */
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
    yield* this.#transactions.take(() => withReason(this.#db.batch(() => this.#apply(changes))));
  }

  writeElsewhere<Result>(transact: () => Task<Result>): Task<Result> {
    return this.#transactions.take(async () => {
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

  // `put` and `remove` ignore their promises, because the enclosing transaction's promise is awaited instead.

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
  /** The legacy trees, in which earlier versions kept their records. */
  readonly earlier: { readonly data: LmdbTree; readonly meta: LmdbTree };
  readonly file: LmdbFile;
  /** The damage found in the tables or the free list at startup, if any. If set, no write transaction may run. */
  readonly damage: string | undefined;
  /** Whether the check of the tables was skipped at startup, to be done in the background. */
  readonly isUnchecked: boolean;
  /** A descriptor of `data.mdb` that is open for writing, until `close`. */
  readonly writableFd: number;
  readonly #root: RootDatabase<Buffer, Buffer>;
  readonly #roots: LmdbRoots;
  readonly #transactions: TransactionQueue;

  /** Throws `StoreFailure` if the directory is in use or holds something else, and `BrokenStore` if its roots are damaged. */
  constructor(dir: string, disk: FullDisk, check: OpeningCheck & MapLimit = {}) {
    makeDirectory(dir);
    checkDirectory(dir);
    ({ damage: this.damage, isDeferred: this.isUnchecked } = checkBeforeOpening(dir, check));
    this.#root = open({ ...environmentOptions(dir), ...fixedMap(dir, check.mapSizeMax) });
    const writable = openFile(join(dir, 'data.mdb'), 'r+');
    this.writableFd = writable.fd;
    this.#roots = new LmdbRoots(writable);
    this.#transactions = new TransactionQueue(this.#roots, disk, () => this.#isRefused);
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

  /** The oldest version that any thread or process reads; infinite if there is no reader. */
  get oldestRead(): number {
    const rows = this.#root.readerList().matchAll(/^\s*\d+\s+[\da-f]+\s+(\d+)\s*$/gm);
    return Math.min(...Array.from(rows, ([, transaction]) => Number(transaction)));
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

  /** The error that put LMDB into its fatal state (`MDB_PANIC`), if any. */
  end(): Promise<StoreFailure | undefined> {
    return this.#transactions.end();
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
    return new LmdbTree(this.#root.openDB({ name, ...DATA }), this.#transactions);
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
