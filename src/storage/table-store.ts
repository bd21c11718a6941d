/**
 * The interface of the store for a slave's tables.
 *
 * A slave has two stores. The first is for its log, where clients wait for every commit. The second is for its tables, which are
 * written in bulk from what the log already contains. It differs from an `OrderedStore` in two ways. Ranges are deleted in steps,
 * so a crash may leave a commit that deletes one half done. And reads may see a commit some time before it is durable.
 */
import type { Change, OrderedStore, RangeLimit, StoredRecord } from '../common/store/ordered-store.ts';

/** Changes that depend on what is stored, and that the store's own thread works out from a plan. It is a commit by itself. */
export interface Job {
  readonly kind: 'job';
  readonly plan: unknown;
  /** The memory that is transferred to the thread with the plan. */
  readonly memory: readonly ArrayBuffer[];
  readonly keys: number;
  readonly bytes: number;
  /**
   * Whether the job needs its own transaction, because it reads what the job before may write. In a shared one, all
   * read first.
   */
  readonly isAlone?: boolean;
  /** True for each key that the job changes, and for few others. */
  mayChange(key: Buffer): boolean;
  /** Called with the `result` of the job's `Work`, before any change can be read. */
  onResult(result: unknown): void;
}

export type TableChange = Change | Job;

export interface ReadableTree {
  /** A value is valid until the next call. */
  get(key: Buffer): Buffer | undefined;
  keys(from: Buffer, to: Buffer): Iterable<Buffer>;
  /** Announces the keys that are read next. The function is called only if the store is cold. */
  expect?(keys: () => readonly Buffer[]): void;
}

/** The buffers must not change afterwards. */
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

/** What the store's threads must know of their user. */
export interface JobProgram {
  readonly workOf: (plan: unknown) => Work;
  /** The memory of a plan. */
  readonly memoryOf: (plan: unknown) => readonly ArrayBuffer[];
  readonly isIntact: (record: StoredRecord) => boolean;
  readonly newAudit: () => Audit;
}

/** What a store held at one moment. Later commits do not show. */
export interface StoreSnapshot extends Pick<OrderedStore, 'get' | 'range'> {
  /** To be called once, and nothing is read afterwards. Until then, the store cannot reuse the space of what is replaced. */
  close(): void;
}

/** A snapshot that costs only as much space as the records that change while they are needed. */
export interface LongSnapshot extends StoreSnapshot {
  /** Why the snapshot could not be kept. If this is set, it must not be read. */
  readonly failure: string | undefined;
  /** Runs `read`. Returns undefined if its ranges take too long for one turn; each repetition then gets further. */
  attempt<Result>(read: () => Result): Result | undefined;
}

/** A record on its way from the disk to memory. */
export interface Prefetch {
  /** Poll this until it returns true, since each call starts the next read. */
  isDone(): boolean;
}

/** The store of a slave's tables. */
export interface TableStore extends OrderedStore {
  /**
   * True once the store drops commits because of damage, and writes none. A commit that is not done by then never will
   * be.
   */
  readonly isDroppingCommits: boolean;
  /** Whether the store has a thread for jobs, or can start one. */
  readonly runsJobs: boolean;
  /** A count that changes while the job thread works, and stands still while it waits for the disk. */
  readonly jobProgress: number | undefined;
  /** To be called before a job is committed. Returns whether jobs can run. */
  startJobs(): boolean;
  /** Whether the tables are so large that a start may defer their check. */
  readonly isLarge: boolean;
  /** Set if this start has left the check for later. */
  readonly deferredCheck: DeferredCheck | undefined;
  /** What the tables take on disk. */
  readonly bytes: number;
  commit(changes: readonly TableChange[], done: () => void): void;
  /** Whether reads have lately waited for the disk. Only then is it worth while to `prefetch`. */
  readonly isCold: boolean;
  /** Begins to read what `get` needs. Undefined if that is in memory. It never throws for damage or a failure. */
  prefetch(key: Buffer): Prefetch | undefined;
  /**
   * Like `prefetch`, for `range` and what follows it. Returns how many of the first records are in memory; undefined if
   * all are.
   */
  prefetchRange(from: Buffer, to: Buffer, limit: RangeLimit): number | undefined;
  /** Like `prefetch`, for a reader that waits for a whole range. */
  prefetchScan(from: Buffer, to: Buffer, limit: RangeLimit): Prefetch | undefined;
  /** Whether `has` may have to read the disk. */
  readonly lacksIndex: boolean;
  /** Often much faster than `get`. */
  has(key: Buffer): boolean;
  snapshot(): StoreSnapshot;
  /**
   * A key for which `isNeeded` has once been false may show later commits. If this returns undefined, use `snapshot`.
   */
  longSnapshot(isNeeded: (key: Buffer) => boolean): LongSnapshot | undefined;
  /**
   * Like `range`, but it checks every page on its way, and so cannot crash on a damaged file. It is for the scrub.
   * @throws BrokenStore if a page is damaged. `get` and `range` do so, too, when they notice damage.
   */
  checkedRange(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[];
  /** Like `checkedRange`, but it passes over damaged pages. Fewer records than the limit mean the end, as in `range`. */
  salvageRange(from: Buffer, to: Buffer, limit: RangeLimit): SalvagedRange;
}

/** A thread's check of the tables as they were at the start. */
export interface DeferredCheck {
  /** The result of the program's `Audit`, once. There is none if the check was given up, or has met a damaged page. */
  takeAudit(): unknown;
}

export interface Audit {
  /** Gets each record once. Returns whether it is intact. */
  take(record: StoredRecord): boolean;
  /** The result must be plain data, since it is sent to another thread. */
  readonly result: unknown;
}

export interface SalvagedRange {
  /** The caller must check each record against its checksum. */
  readonly records: readonly StoredRecord[];
  /** False if damage was passed over. */
  readonly isComplete: boolean;
}
