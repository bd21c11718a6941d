/**
 * The interface of the store for a slave's tables.
 *
 * A slave has two stores. The first holds its log, and clients wait for each of its commits. The second holds its
 * tables, which are written in bulk from data already in the log. The table store has weaker guarantees than an
 * `OrderedStore`: a range deletion is not atomic across a crash, and reads may see a commit before it is durable.
 */
import type { Change, OrderedStore, RangeLimit, StoredRecord } from '../common/store/ordered-store.ts';

/**
 * A read-modify-write operation that the store's worker thread executes from a `plan`. A job must be the only change in
 * its commit.
 */
export interface Job {
  readonly kind: 'job';
  readonly plan: unknown;
  /** The memory that is transferred to the thread with the plan. */
  readonly memory: readonly ArrayBuffer[];
  readonly keys: number;
  readonly bytes: number;
  /**
   * Whether the job needs its own transaction, because it reads what the previous job may write. In a shared
   * transaction, all jobs read before any of them writes.
   */
  readonly isAlone?: boolean;
  /** True for every key that the job changes. Occasional false positives are allowed. */
  mayChange(key: Buffer): boolean;
  /** Called with the `result` of the job's `Work`, before any change can be read. */
  onResult(result: unknown): void;
}

export type TableChange = Change | Job;

export interface ReadableTree {
  /** The returned buffer is valid only until the next call. */
  get(key: Buffer): Buffer | undefined;
  keys(from: Buffer, to: Buffer): Iterable<Buffer>;
  /**
   * A prefetch hint with the keys to be read next. `keys` is called only if the store is not fully in the page cache.
   */
  expect?(keys: () => readonly Buffer[]): void;
}

/** Buffers passed to these methods must not be modified afterwards. */
export interface WritableTree {
  put(key: Buffer, value: Buffer): void;
  remove(key: Buffer): void;
}

/** The reads and writes that the store's thread derives from a job's plan. */
export interface Work {
  readonly result: unknown;
  read(tree: ReadableTree): void;
  /** The write is repeated if the disk was full. */
  write(tree: WritableTree): void;
}

/** The callbacks that the slave supplies to the store's worker threads. */
export interface JobProgram {
  readonly workOf: (plan: unknown) => Work;
  /** The buffers that a plan holds, to be released when its job is done. */
  readonly memoryOf: (plan: unknown) => readonly ArrayBuffer[];
  readonly isIntact: (record: StoredRecord) => boolean;
  readonly newAudit: () => Audit;
}

/** A point-in-time view of a store. Later commits are not visible in it. */
export interface StoreSnapshot extends Pick<OrderedStore, 'get' | 'range'> {
  /** Call once, after the last read. Until then, the store cannot reuse the space of overwritten records. */
  close(): void;
}

/** A snapshot for long-running reads. It uses space only for records that change while the reader still needs them. */
export interface LongSnapshot extends StoreSnapshot {
  /** Why the snapshot could not be kept. If this is set, it must not be read. */
  readonly failure: string | undefined;
  /**
   * Runs `read`. Returns undefined if its range reads would block the event loop for too long. A retry then resumes
   * where they stopped.
   */
  attempt<Result>(read: () => Result): Result | undefined;
}

/** A record that is being loaded from disk. */
export interface Prefetch {
  /** Poll this until it returns true, since each call starts the next read. */
  isDone(): boolean;
}

/** The store of a slave's tables. */
export interface TableStore extends OrderedStore {
  /** True once damage has stopped all writing. Commits that are still pending then never complete. */
  readonly isDroppingCommits: boolean;
  /** Whether the store has a thread for jobs, or can start one. */
  readonly runsJobs: boolean;
  /** A count that changes while the job thread works, and stands still while it waits for the disk. */
  readonly jobProgress: number | undefined;
  /** To be called before a job is committed. Returns whether jobs can run. */
  startJobs(): boolean;
  /** Whether the tables are so large that the next start may check them in the background, instead of up front. */
  readonly isLarge: boolean;
  /** Set if the tables were not checked at startup, but by a background thread. */
  readonly deferredCheck: DeferredCheck | undefined;
  /** The size of the tables on disk. */
  readonly bytes: number;
  commit(changes: readonly TableChange[], done: () => void): void;
  /** Whether recent reads have had to wait for the disk. Only then is `prefetch` worthwhile. */
  readonly isCold: boolean;
  /**
   * Starts loading the pages that `get(key)` needs. Returns undefined if they are in memory. Never throws because of
   * damage or a failed store.
   */
  prefetch(key: Buffer): Prefetch | undefined;
  /**
   * Like `prefetch`, for a range and the records after it. Returns how many leading records are already in memory, or
   * undefined if all are.
   */
  prefetchRange(from: Buffer, to: Buffer, limit: RangeLimit): number | undefined;
  /** Like `prefetch`, for a reader that waits for a whole range. */
  prefetchScan(from: Buffer, to: Buffer, limit: RangeLimit): Prefetch | undefined;
  /** Whether `has` may have to read the disk. */
  readonly lacksIndex: boolean;
  /** Whether the key exists. Often much faster than `get`, since an in-memory index of the keys can answer. */
  has(key: Buffer): boolean;
  snapshot(): StoreSnapshot;
  /**
   * Opens a snapshot that stops preserving a key once `isNeeded` returns false for it. If this returns undefined, use
   * `snapshot` instead.
   */
  longSnapshot(isNeeded: (key: Buffer) => boolean): LongSnapshot | undefined;
  /**
   * Like `range`, but validates every page that it reads, and so cannot crash on a damaged file. The background
   * integrity scan (scrub) uses this.
   * @throws BrokenStore if a page is damaged. `get` and `range` do so, too, when they notice damage.
   */
  checkedRange(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[];
  /**
   * Like `checkedRange`, but skips damaged pages. As with `range`, a result below the limit means that the range is
   * exhausted.
   */
  salvageRange(from: Buffer, to: Buffer, limit: RangeLimit): SalvagedRange;
}

/** The background check of the tables as they were at startup. */
export interface DeferredCheck {
  /**
   * Returns the `Audit`'s result the first time it is available, and otherwise undefined. There is no result if the
   * check was abandoned, or found a damaged page.
   */
  takeAudit(): unknown;
}

export interface Audit {
  /** Called once for each record. Returns whether the record is intact. */
  take(record: StoredRecord): boolean;
  /** The result must be plain data, since it is sent to another thread. */
  readonly result: unknown;
}

export interface SalvagedRange {
  /** The caller must check each record against its checksum. */
  readonly records: readonly StoredRecord[];
  /** False if damaged pages were skipped. */
  readonly isComplete: boolean;
}
