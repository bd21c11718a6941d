/**
 * What the storage engine needs of LMDB, of its file, and of the threads that use them. Servers have the real ones (`io/`), and the
 * simulation has stand-ins.
 */
import type { Change, StoreFailure } from '../../common/store/ordered-store.ts';
import type { CheckAnswer, IndexRecipe } from '../integrity/table-check.ts';
import type { KeyIndex } from '../integrity/key-index.ts';
import type { Paging } from '../prefetch/prefetcher.ts';
import type { Images } from '../snapshots/moving-snapshot.ts';
import type { Job } from '../table-store.ts';
import type { Task } from '../task.ts';
import type { Records } from '../wal/records.ts';
import type { Meta } from './meta.ts';
import type { TreeReader } from './tree-reader.ts';

export interface Lmdb {
  readonly tree: MappedTree;
  readonly file: CheckedFile;
  readonly paging: Paging;
  readonly earlier: EarlierRecords;
  /** What was wrong with the tables or the free list at the start. Then no transaction may run. */
  readonly damage: string | undefined;
  /** The thread for jobs. Undefined if the program has none. */
  readonly thread: JobRunner | undefined;
  /** Starts a thread that checks the present version of the tables. Set only if the start has not read them. */
  readonly startCheck: StartCheck | undefined;
  /** An empty file for the before-images of a long snapshot. */
  openImages(): Images;
  /** Why LMDB refuses everything, if it does. */
  panic(): Task<StoreFailure | undefined>;
  close(): Task;
}

/** How the tables are checked while LMDB is opened. */
export interface OpeningCheck {
  /** The index gets all keys of the tables, or is dropped. */
  readonly index?: KeyIndex;
  /** Larger tables are not read. */
  readonly checkedBytesMax?: number;
}

/** The tables as LMDB itself reads and writes them. LMDB believes every byte, and may crash on damage. */
export interface MappedTree {
  get(key: Buffer): Buffer | undefined;
  entries(from: Buffer, to: Buffer): IterableIterator<readonly [name: string, value: Buffer]>;
  /** Keeps the present version from being overwritten until the view is closed. */
  view(): LmdbView;
  /**
   * Writes changes, none of which deletes a range, in one transaction. Ends when that is on disk, which may be when a
   * full disk has space again. Reads may see the changes a moment before.
   */
  write(changes: readonly Change[]): Task;
  /** Like `write`, for a transaction that another thread runs. `transact` is repeated if the disk was full. */
  writeElsewhere<Result>(transact: () => Task<Result>): Task<Result>;
}

/** What a tree held at one moment. */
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

/** The log as versions before format 3 kept it, inside LMDB (`io/earlier-layout.ts`). */
export interface EarlierRecords {
  readonly hasJournals: boolean;
  records(): Records | undefined;
  leave(): void;
  clear(): void;
  writeBack(records: Records): void;
}

/** How far reads may rely on LMDB (`integrity/table-reads.ts`). */
export interface Trust {
  readonly hasIndex: boolean;
  readonly isSuspect: boolean;
}

export interface JobAnswer {
  /** The keys that were read or written (`key-heads.ts`). A read lists none if there is no index. */
  readonly heads: Uint8Array;
  readonly results?: readonly unknown[];
  /** Memory that the thread needs no more. The main thread frees it sooner. */
  readonly garbage?: readonly ArrayBuffer[];
}

/** The thread that runs `jobs.ts`. */
export interface JobRunner {
  /** Whether an upgrade has replaced the thread's program. If so, the thread is never started. */
  readonly isOutdated: boolean;
  /** The thread's progress counter. Undefined while a transaction is repeated for a full disk, which is no progress. */
  readonly progress: number | undefined;
  /** Returns whether the thread runs. */
  start(): boolean;
  read(jobs: readonly Job[], trust: Trust): Task<JobAnswer>;
  /** A write that fails can be repeated. */
  write(): Task<JobAnswer>;
  close(): Task;
}

export type StartCheck = (recipe: IndexRecipe, onAnswer: (answer: CheckAnswer) => void) => RunningCheck;

export interface RunningCheck {
  /** Ends when the thread uses the file no more. */
  stop(): Task;
}
