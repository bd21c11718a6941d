/**
 * The storage engine: a write-ahead log (WAL) in files of its own, and an LMDB tree for a slave's tables.
 *
 *      commit ─► the WAL ─► done                                         (`wal/group-commit.ts`)
 *      tables.commit ─► the WAL is flushed ─► one transaction ─► done    (`lmdb/lmdb-tables.ts`)
 *
 * With LMDB alone, a commit waits for the disk twice and changes threads three times, and there is no safe mode without
 * these waits (`lmdb/io/lmdb-environment.ts`).
 *
 * On a full disk, writes wait for space. If a read finds damage in the tables, only commits to the tables stop. Any
 * other error is fatal: it is reported once, later commits are ignored, and reads throw. The engine does not interpret
 * records, and runs on a real or a simulated disk.
 */
import { Bug, invariant } from '../common/invariant.ts';
import type {
  Change,
  OrderedStore,
  RangeLimit,
  StoredRecord,
  StoreFailure,
} from '../common/store/ordered-store.ts';
import { BrokenStore } from '../common/store/sealed.ts';
import { runTask, type Task, until } from '../common/task.ts';
import { checkBounds, checkChange, takeRecords } from './checks.ts';
import { FullDisk, saysFull } from './full-disk.ts';
import { hasCheckMark } from './integrity/check-mark.ts';
import { FileWatch, type Watched } from './integrity/file-watch.ts';
import { FACTOR_BYTES, KeyIndex } from './integrity/key-index.ts';
import type { StorageLimits } from './limits.ts';
import { LmdbTables, type ParentStore } from './lmdb/lmdb-tables.ts';
import type { Lmdb, OpeningCheck } from './lmdb/lmdb.ts';
import type { Platform } from './platform.ts';
import { failureOf } from './store-failures.ts';
import { startStore } from './store-start.ts';
import { DirectLog } from './wal/direct-log.ts';
import { type Durability, GroupCommit } from './wal/group-commit.ts';
import { nameOf } from './wal/records.ts';
import { SegmentLog } from './wal/segment-log.ts';

export interface EngineOptions {
  readonly durability: Durability;
  /** The key prefix of log records, which can be read back only at startup (`wal/records.ts`). */
  readonly logLetter?: string | undefined;
  /**
   * Whether to preallocate two WAL segments, so that a store with little data can still commit when the disk is full.
   */
  readonly isReserved?: boolean;
  /** Whether the log bypasses the page cache. This applies only with 'fsync', and where the system supports it. */
  readonly isDirect?: boolean;
  /**
   * Backpressure: commits wait while this returns true. It is polled after each write to the tables, and every few
   * milliseconds.
   */
  readonly isBehind?: (() => boolean) | undefined;
  /** Whether a table record matches its checksum. Called only when there is no in-memory key index. */
  readonly isIntact?: (record: StoredRecord) => boolean;
  /**
   * Called when the background check of the tables ends without finding a damaged page. `trouble` is the reason if the
   * check was abandoned.
   */
  readonly onChecked?: (trouble: string | undefined) => void;
  /** The pause between two runs of `checkFiles`. By default, it does not run by itself. */
  readonly checkEveryMs?: number;
  /**
   * Whether to accept an incomplete WAL, and recover as much as possible. Later starts treat the result as complete.
   */
  readonly isSalvaging?: boolean;
  /** Called when writes begin to wait for space on the disk, and when they go on. */
  readonly onFull?: (isFull: boolean) => void;
  /**
   * Called once, in a later event-loop turn, when a read or a check finds a damaged file. The store keeps working as
   * far as possible.
   */
  readonly onDamage?: (why: string) => void;
  /**
   * Called when a check finds damaged log records in the WAL. The caller can repair this by deleting all current log
   * records within a few seconds.
   */
  readonly onLogDamage?: (why: string) => void;
  /** Called once, when the store fails. The store is unusable afterwards. */
  readonly onFailure: (error: StoreFailure) => void;
}

/** The engine's dependencies, real or simulated. */
export interface EngineParts {
  readonly platform: Platform;
  readonly limits: StorageLimits;
  readonly openLmdb: (disk: FullDisk, check: OpeningCheck) => Lmdb;
}

function openLog({ platform, limits }: EngineParts, options: EngineOptions): SegmentLog {
  const { logLetter: letter, isReserved = false, isDirect = false, durability } = options;
  const writer =
    isDirect && durability === 'fsync' ? DirectLog.open(platform.files, limits.direct) : undefined;
  return new SegmentLog({ platform, limits, letter, isReserved, writer });
}

export class StorageEngine implements OrderedStore {
  readonly tables: LmdbTables;
  readonly #options: EngineOptions;
  readonly #platform: Platform;
  readonly #lmdb: Lmdb;
  readonly #log: SegmentLog;
  readonly #commits: GroupCommit;
  readonly #watch: FileWatch;
  #failure: StoreFailure | undefined;
  /** Set once `close` has begun. Wakes `close`, which then checks whether it can go on. */
  #wakeClose: (() => void) | undefined;
  #isClosed = false;
  #hasToldDamage = false;

  /** Opens the store, or creates it. Throws if the directory is unusable, is damaged, or does not belong to Piazza. */
  constructor(parts: EngineParts, options: EngineOptions) {
    const { platform, limits } = parts;
    const { isIntact = () => true, isSalvaging = false } = options;
    this.#options = options;
    this.#platform = platform;
    const disk = new FullDisk(platform, options.onFull);
    const random = platform.randomBytes(FACTOR_BYTES);
    const index = new KeyIndex(random, limits.indexBytesMax);
    const checkedBytesMax = hasCheckMark(platform.files) ? Infinity : limits.checkedBytesMax;
    const lmdb = (this.#lmdb = parts.openLmdb(disk, { index, checkedBytesMax }));
    this.tables = new LmdbTables({ platform, limits, lmdb, index, isIntact }, this.#asParent());
    let log: SegmentLog | undefined;
    try {
      log = this.#log = openLog(parts, options);
      const damage = startStore({ lmdb, log }, isSalvaging);
      if (damage === undefined)
        this.tables.beginDeferredCheck(random, (trouble) => options.onChecked?.(trouble));
      else this.tables.noteDamage(damage);
      this.tables.guardFreeList();
    } catch (error) {
      log?.close();
      runTask(lmdb.close());
      throw error;
    }
    this.#commits = new GroupCommit(log, {
      loop: platform.loop,
      disk,
      limits,
      durability: options.durability,
      isBehind: () => this.#wakeClose === undefined && options.isBehind?.() === true,
      isDiskIdle: () => this.tables.isIdle,
      failed: (error) => void this.#fail(error),
    });
    this.#watch = new FileWatch(this.#watched(), platform.loop, options.checkEveryMs);
  }

  get(key: Buffer): Buffer | undefined {
    this.#checkUsable();
    return this.#log.records.get(nameOf(key));
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    this.#checkUsable();
    checkBounds(from, to);
    return from.compare(to) >= 0
      ? []
      : takeRecords(this.#log.records.entries(nameOf(from), nameOf(to)), limit);
  }

  commit(changes: readonly Change[], done: () => void): void {
    invariant(!this.#isClosed, 'a store that is closed takes no commits');
    if (this.#failure !== undefined) return;
    changes.forEach(checkChange);
    this.#commits.commit(changes, done);
  }

  /**
   * Waits until all earlier commits are on disk, regardless of the durability setting. If the store fails, this throws
   * or never returns.
   */
  *flush(): Task {
    yield* until((resolve) => this.commit([], () => this.#platform.loop.soon(resolve)));
    yield* this.#logOnDisk();
  }

  /**
   * Checks the files for damage that a scrub of the table records would miss. Damage that cannot be repaired is
   * reported to `onDamage`.
   */
  checkFiles(): Task {
    return this.#watch.check();
  }

  /** The used and the reusable space in LMDB's file. Undefined if the store has failed, or is closed. */
  get space(): Pick<Lmdb['file'], 'tablesBytes' | 'reusableBytes'> | undefined {
    return this.#failure !== undefined || this.#isClosed ? undefined : this.#lmdb.file;
  }

  /** Gives space that has been unused since the last call back to the disk. `isLow`: the disk is nearly full. */
  release(isLow: boolean): void {
    if (this.#failure !== undefined || this.#wakeClose !== undefined || this.#isClosed) return;
    try {
      this.#log.release();
      this.tables.release(isLow);
    } catch (error) {
      // A file system that copies on write may need space even to truncate. The next call tries again.
      if (!saysFull(error)) this.#fail(error);
    }
  }

  /** The size of the WAL's files. */
  get logBytes(): number {
    return this.#log.sizeBytes;
  }

  /** To be called once. Ends when all commits are done, and the directory is free for the next process. */
  *close(): Task {
    this.tables.mark.beginClose();
    this.#watch.stop();
    let isLogged = false;
    this.commit([], () => {
      isLogged = true;
      this.#wakeClose?.();
    });
    yield* this.#closeWhen(() => isLogged);
    this.#isClosed = true;
    yield* this.#closeWhen(() => this.tables.isIdle);
    yield* this.#commits.onDisk();
    // A store that has failed is not closed: its last write may never return. The process ends soon anyway.
    if (this.#failure !== undefined) return;
    yield* this.#watch.idle();
    this.tables.guardFreeList();
    this.#log.close();
    yield* this.tables.close();
    yield* this.#lmdb.close();
  }

  *#closeWhen(isReady: () => boolean): Task {
    while (this.#failure === undefined && !isReady())
      yield* until((resolve) => (this.#wakeClose = () => this.#platform.loop.soon(resolve)));
  }

  #asParent(): ParentStore {
    return {
      reading: (read) => this.#reading(read),
      failed: (error) => void this.#fail(error),
      hasFailed: () => this.#failure !== undefined,
      isClosed: () => this.#isClosed,
      damaged: (why) => this.#tellDamage(why),
      written: () => this.#log.marks.noteTransaction(this.#lmdb.file.transaction),
      logOnDisk: () => this.#logOnDisk(),
      settled: () => (this.#isClosed ? this.#wakeClose?.() : this.#commits.resume()),
    };
  }

  *#logOnDisk(): Task {
    yield* this.#commits.onDisk();
    if (this.#failure !== undefined) throw this.#failure;
  }

  #watched(): Watched {
    return {
      log: this.#log,
      checkTables: () => this.tables.checkFile(),
      checkName: () => this.tables.checkName(),
      flush: () => this.flush(),
      logDamaged: (why) => this.#options.onLogDamage?.(why),
      damaged: (why) => this.#tellDamage(why),
      failed: (error) => void this.#fail(error),
    };
  }

  #tellDamage(why: string): void {
    if (!this.#hasToldDamage) this.#platform.loop.nextTurn(() => this.#options.onDamage?.(why));
    this.#hasToldDamage = true;
  }

  #checkUsable(): void {
    if (this.#failure !== undefined) throw this.#failure;
    invariant(!this.#isClosed, 'a store that is closed is not read');
  }

  /**
   * Runs a read of LMDB, and fails the store on an error. After it has failed to write its root page, LMDB refuses
   * reads, too.
   */
  #reading<Result>(read: () => Result): Result {
    this.#checkUsable();
    try {
      return read();
    } catch (error) {
      if (error instanceof Bug || error instanceof BrokenStore) throw error;
      throw this.#fail(error, this.#lmdb.panic());
    }
  }

  /**
   * Marks the store as failed. If given, the task `reason` determines the root cause before the failure is reported.
   */
  #fail(cause: unknown, reason?: Task<unknown>): StoreFailure {
    if (this.#failure !== undefined) return this.#failure;
    const what = `the store in ${this.#platform.files.dir} failed`;
    const failure = failureOf(cause, what);
    this.#failure = failure;
    this.#watch.stop();
    this.#commits.stop();
    this.#wakeClose?.();
    const report = (found: unknown): void => this.#options.onFailure(failureOf(found ?? failure, what));
    if (reason === undefined) report(failure);
    else runTask(reason, report, report);
    return failure;
  }
}
