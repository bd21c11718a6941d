/**
 * The storage engine's interfaces to LMDB, its file, and its worker threads. `io/` has the real implementations, and
 * the simulation has fakes.
 */
import type { Change, StoreFailure } from '../../common/store/ordered-store.ts';
import type { Task } from '../../common/task.ts';
import type { CheckReply, IndexRecipe } from '../integrity/table-check.ts';
import type { KeyIndex } from '../integrity/key-index.ts';
import type { Paging } from '../prefetch/prefetcher.ts';
import type { Images } from '../snapshots/moving-snapshot.ts';
import type { Job } from '../table-store.ts';
import type { ResidentRecords } from '../wal/records.ts';
import type { Meta } from './meta.ts';
import type { TreeReader } from './tree-reader.ts';

export interface Lmdb {
  readonly tree: MappedTree;
  readonly file: CheckedFile;
  readonly paging: Paging;
  readonly earlier: EarlierRecords;
  /** The damage found in the tables or the free list at startup, if any. If set, no write transaction may run. */
  readonly damage: string | undefined;
  /** The worker thread that writes checkpoints (`jobs.ts`). Undefined if this process uses none. */
  readonly thread: JobRunner | undefined;
  /** Starts a thread that checks the current version of the tables. Set only if they were not checked at startup. */
  readonly startCheck: StartCheck | undefined;
  /**
   * Opens an empty file in which a long-lived snapshot keeps the old values (before-images) of keys that are
   * overwritten.
   */
  openImages(): Images;
  /**
   * Gives back to the disk the pages that the next transaction could overwrite, a few in each step. No transaction may
   * begin before the last step that is taken. Absent if the file system cannot do that.
   */
  readonly releasePages?: (() => Iterable<void>) | undefined;
  /** The error that put LMDB into its fatal state (`MDB_PANIC`), if any. */
  panic(): Task<StoreFailure | undefined>;
  close(): Task;
}

/** How the tables are checked while LMDB is opened. */
export interface OpeningCheck {
  /** Filled with all keys of the tables. Dropped if the check is deferred or finds damage. */
  readonly index?: KeyIndex;
  /** The check of tables larger than this is deferred. */
  readonly checkedBytesMax?: number;
}

/** The tables as LMDB itself reads and writes them. LMDB validates nothing, and may crash on damage. */
export interface MappedTree {
  get(key: Buffer): Buffer | undefined;
  entries(from: Buffer, to: Buffer): IterableIterator<readonly [name: string, value: Buffer]>;
  /** Keeps the present version from being overwritten until the view is closed. */
  view(): LmdbView;
  /**
   * Writes changes in one transaction; range deletions are not allowed. Returns when the transaction is on disk,
   * waiting for space if the disk is full. Reads may see the changes slightly earlier.
   */
  write(changes: readonly Change[]): Task;
  /** Like `write`, for a transaction that another thread runs. `transact` is repeated if the disk was full. */
  writeElsewhere<Result>(transact: () => Task<Result>): Task<Result>;
}

/** A snapshot of a tree. */
export interface LmdbView extends Pick<MappedTree, 'get' | 'entries'> {
  close(): void;
}

/** One version of the tables, read with a check of every page. */
export type CheckedTree = Pick<
  TreeReader,
  'lookup' | 'records' | 'keys' | 'firstAwaited' | 'readAhead' | 'probe'
>;

/** LMDB's file as of the last `refresh`. Each method throws `BrokenStore` for damage (`io/lmdb-file.ts`). */
export interface CheckedFile {
  readonly tables: CheckedTree;
  readonly meta: Pick<Meta, 'pageSize' | 'lastPage'>;
  readonly transaction: number;
  readonly tablesBytes: number;
  readonly reusableBytes: number;
  refresh(): void;
  guardFreeList(): void;
  checkName(): void;
  checkRest(): void;
}

/** The write-ahead log in the layout before format 3: inside LMDB (`migration/io/earlier-layout.ts`). */
export interface EarlierRecords {
  readonly hasJournals: boolean;
  records(): ResidentRecords | undefined;
  writeSignposts(): void;
  clear(): void;
}

/**
 * How reads from LMDB are verified (`integrity/table-reads.ts`). `hasIndex`: there is an in-memory key index to check
 * them against. `isSuspect`: the tables are damaged or unchecked, so reads avoid LMDB's own code.
 */
export interface Trust {
  readonly hasIndex: boolean;
  readonly isSuspect: boolean;
}

export interface JobReply {
  /**
   * The keys that the job read or wrote, with their records' checksums, for the in-memory key index (`key-heads.ts`). A
   * read lists no keys if there is no such index.
   */
  readonly heads: Uint8Array;
  readonly results?: readonly unknown[];
  /**
   * Buffers that the worker no longer needs. They are transferred to the main thread, which garbage-collects them
   * sooner.
   */
  readonly garbage?: readonly ArrayBuffer[];
}

/** The thread that runs `jobs.ts`. */
export interface JobRunner {
  /**
   * Whether an upgrade has replaced the thread's program file since this process started. If so, the thread is never
   * started.
   */
  readonly isOutdated: boolean;
  /**
   * The thread's progress counter. Undefined while a transaction is retried on a full disk, since retries are not
   * progress.
   */
  readonly progress: number | undefined;
  /** Starts the thread if needed, and returns whether it is running. */
  start(): boolean;
  read(jobs: readonly Job[], trust: Trust): Task<JobReply>;
  /** A write that fails can be repeated. */
  write(): Task<JobReply>;
  close(): Task;
}

export type StartCheck = (recipe: IndexRecipe, onReply: (reply: CheckReply) => void) => RunningCheck;

export interface RunningCheck {
  /** Stops the check, and waits until the thread no longer uses the file. */
  stop(): Task;
}
