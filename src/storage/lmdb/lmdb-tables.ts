/**
 * The store for a slave's tables: an LMDB tree without a journal.
 *
 *      commit ─► waiting ─► one transaction for all that have arrived in the meantime ─► on disk ─► done
 *
 * A commit's data remains in the write-ahead log until the commit is done here, so no client waits for it, and the tree
 * needs no journal. A finished commit is on disk, regardless of the log's durability setting. After a power failure,
 * tables must not be ahead of the log, so the log is synced first.
 *
 * A *job* is a commit whose changes a worker thread computes and writes (`jobs.ts`), so that the main thread touches
 * none of its pages.
 *
 * Large ranges are deleted in steps, so that they do not block the event loop. A commit that deletes a range is
 * therefore written separately, and a crash may leave it half done.
 *
 * Once damage has been found, commits are dropped: LMDB might crash on the damage, or overwrite salvageable data (I13).
 */
import { Bug, invariant } from '../../common/invariant.ts';
import {
  type Change,
  type RangeLimit,
  type StoredRecord,
  StoreFailure,
} from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { runTask, type Task } from '../../common/task.ts';
import { Deque } from '../../common/util/deque.ts';
import { beforeAllocating } from '../../common/util/large-buffers.ts';
import { checkBounds, checkedChanges, takeStored } from '../checks.ts';
import { CheckMark } from '../integrity/check-mark.ts';
import { BackgroundCheck, type CheckOptions } from '../integrity/deferred-check.ts';
import { inSlices, type Pacing } from '../integrity/in-slices.ts';
import { headsOf } from '../integrity/key-heads.ts';
import { saysDamaged, type Sources, TableReads } from '../integrity/table-reads.ts';
import { type Paging, Prefetcher } from '../prefetch/prefetcher.ts';
import { MovingSnapshots } from '../snapshots/moving-snapshots.ts';
import type {
  Job,
  LongSnapshot,
  Prefetch,
  SalvagedRange,
  StoreSnapshot,
  TableChange,
  TableStore,
} from '../table-store.ts';
import type { CheckedFile, CheckedTree, JobRunner, Lmdb, LmdbView, MappedTree } from './lmdb.ts';
import { NO_CHANGE, PageRelease } from './page-release.ts';
import { firstOf, keysInSteps } from './steps.ts';

interface Waiting {
  readonly changes: readonly Change[];
  /** A job, which takes the place of `changes`. */
  readonly job: Job | undefined;
  readonly done: () => void;
  /** Whether the commit is written separately, because it deletes a range or its job asks for that. */
  readonly isAlone: boolean;
}

interface Range {
  readonly from: Buffer;
  readonly to: Buffer;
  readonly limit: RangeLimit;
}

/** The storage engine that contains these tables. A failure of either fails both. */
export interface ParentStore {
  /**
   * Runs a read. Throws `StoreFailure` if the store has failed, or this read fails. A `BrokenStore` is rethrown without
   * failing the store.
   */
  reading<Result>(read: () => Result): Result;
  failed(error: unknown): void;
  hasFailed(): boolean;
  /** A closed store still writes the commits that wait, but must not be read. */
  isClosed(): boolean;
  /** Called once, when damage is first found. */
  damaged(why: string): void;
  /** Called when a transaction is on disk. */
  written(): void;
  /** Waits until all finished commits of the write-ahead log are on disk, even with the durability 'os'. */
  logOnDisk(): Task;
  /** Called after the tables were written, so that log commits held back by backpressure can resume. */
  settled(): void;
}

export interface TableParts extends Pacing, Pick<Sources, 'index' | 'isIntact'> {
  readonly lmdb: Lmdb;
}

const sizeOf = ({ job, changes }: Waiting): { readonly entries: number; readonly bytes: number } =>
  job === undefined
    ? { entries: changes.length, bytes: bytesOf(changes) }
    : { entries: job.keys, bytes: job.bytes };

export class LmdbTables implements TableStore {
  deferredCheck: BackgroundCheck | undefined;
  readonly mark: CheckMark;
  readonly #parts: TableParts;
  readonly #tree: MappedTree;
  readonly #file: CheckedFile;
  readonly #paging: Paging;
  readonly #reads: TableReads;
  readonly #thread: JobRunner | undefined;
  readonly #parent: ParentStore;
  readonly #waiting = new Deque<Waiting>();
  /** The LMDB views of the open snapshots. */
  readonly #views = new Set<LmdbView>();
  readonly #moving: MovingSnapshots;
  readonly #prefetcher: Prefetcher;
  readonly #release: PageRelease;
  #isWorking = false;
  #isWriting = false;
  #mustCheck = false;
  #damage: string | undefined;

  constructor(parts: TableParts, parent: ParentStore) {
    const { platform, limits, lmdb, index, isIntact } = parts;
    const { tree, file } = lmdb;
    this.mark = new CheckMark(platform.files);
    this.#parts = parts;
    this.#tree = tree;
    this.#file = file;
    this.#paging = lmdb.paging;
    this.#reads = new TableReads({ tree, file, index, isIntact });
    this.#thread = lmdb.thread;
    this.#parent = parent;
    this.#prefetcher = new Prefetcher(lmdb, (read) => this.#ifSound(read));
    this.#release = new PageRelease(lmdb, platform.loop);
    this.#moving = new MovingSnapshots({
      loop: platform.loop,
      limits,
      openImages: () => lmdb.openImages(),
      view: () => this.#mappedSnapshot(),
      isStoreClosed: () => parent.isClosed(),
    });
  }

  get runsJobs(): boolean {
    return this.#thread?.isOutdated === false;
  }

  get jobProgress(): number | undefined {
    return this.#thread?.progress;
  }

  startJobs(): boolean {
    return this.runsJobs && this.#thread?.start() === true;
  }

  get bytes(): number {
    return this.#file.tablesBytes;
  }

  /**
   * Whether the tables are so large that the next startup may leave their integrity check to a background thread. True
   * from half of `checkedBytesMax`, so that the metadata needed for such a startup is written before the tables reach
   * that size.
   */
  get isLarge(): boolean {
    return this.bytes > this.#parts.limits.checkedBytesMax / 2;
  }

  /** Starts the background check, unless the tables were checked at startup. Call before the first read or commit. */
  beginDeferredCheck(random: Buffer, onOver: CheckOptions['onOver']): void {
    const { platform, limits, lmdb } = this.#parts;
    if (lmdb.startCheck === undefined) return;
    const options = { platform, limits, start: lmdb.startCheck, random, onOver };
    this.#reads.isSuspect = true;
    this.deferredCheck = new BackgroundCheck(options, {
      file: this.#file,
      view: this.#tree.view(),
      isWriting: () => this.#isWriting,
      damaged: (why) => this.noteDamage(why),
      checked: (index) => this.#reads.trust(index),
    });
  }

  get isIdle(): boolean {
    return !this.#isWorking;
  }

  get damage(): string | undefined {
    return this.#damage;
  }

  get isDroppingCommits(): boolean {
    return this.#damage !== undefined && !this.#isWorking;
  }

  rememberDamage(): void {
    this.mark.keep(this.isLarge);
  }

  noteDamage(why: string): void {
    if (this.#damage !== undefined) return;
    this.#damage = why;
    this.#reads.isSuspect = true;
    if (this.deferredCheck !== undefined) runTask(this.deferredCheck.stop());
    this.rememberDamage();
    this.#waiting.clear();
    this.#parent.damaged(why);
  }

  get(key: Buffer): Buffer | undefined {
    const beganAt = this.#paging.now();
    const value = this.#reading(() => this.#reads.get(key));
    this.#prefetcher.noteRead(beganAt);
    return value;
  }

  get isCold(): boolean {
    return this.#prefetcher.isCold;
  }

  prefetch(key: Buffer): Prefetch | undefined {
    return this.#prefetcher.start(key);
  }

  prefetchRange(from: Buffer, to: Buffer, limit: RangeLimit): number | undefined {
    return this.#prefetcher.startRange(from, to, limit);
  }

  prefetchScan(from: Buffer, to: Buffer, limit: RangeLimit): Prefetch | undefined {
    return this.#prefetcher.startScan(from, to, limit);
  }

  /**
   * Runs a read for the prefetcher. Damage and failures are reported to the parent, and thrown only by the real read
   * that follows.
   */
  #ifSound<Result>(read: () => Result): Result | undefined {
    if (this.#damage !== undefined || this.#parent.isClosed() || this.#parent.hasFailed()) return undefined;
    try {
      return this.#reading(read);
    } catch (error) {
      if (error instanceof BrokenStore || error instanceof StoreFailure) return undefined;
      throw error;
    }
  }

  get lacksIndex(): boolean {
    return !this.#reads.hasIndex;
  }

  has(key: Buffer): boolean {
    return this.#reading(() => this.#reads.has(key));
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    return this.#ranging({ from, to, limit }, () => this.#reads.range(from, to, limit));
  }

  checkedRange(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    return this.#ranging({ from, to, limit }, () => this.#reads.checkedRange(from, to, limit));
  }

  #ranging<Result>({ from, to, limit }: Range, read: () => Result): Result {
    const beganAt = this.#paging.now();
    this.#prefetcher.readAhead(from, to, limit);
    const result = this.#reading(read);
    this.#prefetcher.noteRead(beganAt);
    return result;
  }

  salvageRange(from: Buffer, to: Buffer, limit: RangeLimit): SalvagedRange {
    return this.#reading(() => this.#reads.salvageRange(from, to, limit));
  }

  snapshot(): StoreSnapshot {
    return this.#damage === undefined ? this.#mappedSnapshot() : this.#fileSnapshot(this.#file.tables);
  }

  longSnapshot(isNeeded: (key: Buffer) => boolean): LongSnapshot | undefined {
    return this.#damage === undefined ? this.#moving.open(isNeeded) : undefined;
  }

  #mappedSnapshot(): StoreSnapshot {
    const view = this.#parent.reading(() => this.#tree.view());
    this.#views.add(view);
    const reading = <Result>(read: () => Result): Result => {
      invariant(this.#views.has(view), 'a snapshot that was closed is not read');
      if (this.#damage !== undefined) throw new BrokenStore(this.#damage);
      return this.#reading(read);
    };
    return {
      get: (key) => reading(() => this.#reads.getIn(view, key)),
      range: (from, to, limit) =>
        reading(() => this.#ranging({ from, to, limit }, () => this.#reads.rangeIn(view, from, to, limit))),
      close: () => {
        if (this.#views.delete(view)) view.close();
      },
    };
  }

  /**
   * A snapshot of damaged tables, read directly from the file. It needs no LMDB read transaction to pin its pages: only
   * the write transaction under way can still commit, and that one does not overwrite them.
   */
  #fileSnapshot(reader: CheckedTree): StoreSnapshot {
    return {
      get: (key) => this.#reading(() => this.#reads.getOfVersion(reader, key)),
      range: (from, to, limit) => {
        checkBounds(from, to);
        return this.#reading(() => takeStored(reader.records({ from, to }), limit));
      },
      close: () => undefined,
    };
  }

  /** To be called before the environment is closed. */
  *close(): Task {
    this.#prefetcher.close();
    if (this.deferredCheck !== undefined) yield* this.deferredCheck.stop();
    yield* this.#moving.close();
    for (const view of this.#views) view.close();
    this.#views.clear();
    if (this.#thread !== undefined) yield* this.#thread.close();
  }

  /** Checks the file's roots and free list, at once or after the transaction under way. */
  checkFile(): void {
    this.#mustCheck = this.#isWriting;
    if (!this.#isWriting) this.#check(() => this.#file.checkRest());
  }

  /** Checks that the free list has not changed since the last transaction. Must not be called during a transaction. */
  guardFreeList(): void {
    this.#check(() => this.#file.guardFreeList());
  }

  checkName(): void {
    this.#check(() => this.#file.checkName());
  }

  #check(check: () => void): void {
    try {
      if (this.#damage === undefined) check();
    } catch (error) {
      if (!(error instanceof BrokenStore)) throw error;
      this.noteDamage(error.message);
    }
  }

  #reading<Result>(read: () => Result): Result {
    try {
      return this.#parent.reading(read);
    } catch (error) {
      if (error instanceof BrokenStore) this.noteDamage(error.message);
      throw error;
    }
  }

  commit(all: readonly TableChange[], done: () => void): void {
    if (this.#parent.hasFailed() || this.#damage !== undefined) return;
    const job = this.runsJobs && all.length === 1 && all[0]?.kind === 'job' ? all[0] : undefined;
    const changes = job === undefined ? checkedChanges(all) : [];
    this.#waiting.push({ changes, job, done, isAlone: job?.isAlone ?? changes.some(isRange) });
    if (this.#isWorking) return;
    this.#isWorking = true;
    // Written at the end of the turn, so that all commits of the turn share one transaction.
    this.#parts.platform.loop.nextTurn(() => {
      runTask(this.#work(), (error) => {
        if (error instanceof Bug) throw error;
        this.#parent.failed(error);
      });
    });
  }

  /** Gives unused pages back to the disk, if that is worthwhile. `isLow`: the disk is nearly full. */
  release(isLow: boolean): void {
    if (this.#isWorking || this.#reads.isSuspect || this.#views.size > 0) return;
    this.#release.isWanted = this.#release.isDue(isLow);
    if (this.#release.isWanted) this.commit(NO_CHANGE, () => undefined);
  }

  *#work(): Task {
    for (let group = this.#take(); group.length > 0; group = this.#take()) {
      yield* this.#parent.logOnDisk();
      if (!(yield* this.#writeGroup(group))) break;
      for (const { done } of group) {
        if (this.#parent.hasFailed()) return;
        done();
      }
      this.#parent.settled();
    }
    this.#isWorking = false;
    this.#parent.settled();
  }

  /** Writes a group of commits. Returns false if that failed because of damage. */
  *#writeGroup(group: readonly Waiting[]): Task<boolean> {
    const [first] = group;
    try {
      if (first?.job !== undefined) yield* this.#run(group.flatMap(({ job }) => job ?? []));
      else if (first?.isAlone === true) yield* this.#writeInSteps(first.changes);
      else yield* this.#write(group.flatMap(({ changes }) => changes));
      if (this.#release.isWanted)
        yield* this.#release.run(() => this.#waiting.length > 0 || this.#parent.isClosed());
      return true;
    } catch (error) {
      if (!(error instanceof BrokenStore) && !saysDamaged(error)) throw error;
      this.noteDamage(error.message);
      return false;
    }
  }

  /** Writes the changes in one transaction. */
  *#write(changes: readonly Change[]): Task {
    this.#begin(changes);
    // LMDB copies the changes to pages in memory.
    beforeAllocating(bytesOf(changes));
    yield* this.#tree.write(changes);
    this.#end(() => headsOf(changes));
  }

  /**
   * Runs jobs as one transaction in the worker thread. Their reads are first checked against the in-memory key index,
   * so that nothing is written on the basis of a damaged page.
   */
  *#run(jobs: readonly Job[]): Task {
    const thread = this.#thread;
    invariant(thread !== undefined, 'jobs have a thread');
    this.#checkSound();
    const { heads, results = [] } = yield* thread.read(jobs, this.#reads);
    yield* inSlices(this.#parts, heads, (read) => this.#reads.checkRead(read));
    jobs.forEach((job, at) => job.onResult(results[at]));
    this.#begin([], jobs);
    beforeAllocating(jobs.reduce((sum, { bytes }) => sum + bytes, 0));
    const { heads: written } = yield* this.#tree.writeElsewhere(() => thread.write());
    yield* inSlices(this.#parts, written, (change) => this.#reads.noteWritten(change));
    this.#end(() => written);
  }

  #checkSound(): void {
    if (this.#damage !== undefined) throw new BrokenStore(this.#damage);
  }

  #begin(changes: readonly Change[], jobs?: readonly Job[]): void {
    this.#checkSound();
    this.#file.guardFreeList();
    this.#isWriting = true;
    this.mark.beginWrite(this.#reads.isSuspect);
    this.#reads.expect(changes, jobs);
  }

  #end(written: () => Uint8Array): void {
    this.#isWriting = false;
    this.mark.endWrite();
    this.#file.refresh();
    this.#reads.settle();
    this.#parent.written();
    this.deferredCheck?.noteWritten(written);
    this.guardFreeList();
    if (this.#mustCheck) this.checkFile();
    if (this.#damage === undefined) this.#moving.follow(written);
  }

  /** The oldest waiting commits, as many as fit into one transaction. */
  #take(): readonly Waiting[] {
    const { transactionChanges, transactionBytes } = this.#parts.limits;
    const group: Waiting[] = [];
    let size = { entries: 0, bytes: 0 };
    for (let next = this.#waiting.at(0); next !== undefined; next = this.#waiting.at(0)) {
      const isFull = size.entries >= transactionChanges || size.bytes >= transactionBytes;
      const isOfOtherKind = (next.job === undefined) !== (group[0]?.job === undefined);
      if (group.length > 0 && (next.isAlone || isFull || isOfOtherKind)) break;
      this.#waiting.shift();
      group.push(next);
      if (next.isAlone) break;
      const { entries, bytes } = sizeOf(next);
      size = { entries: size.entries + entries, bytes: size.bytes + bytes };
    }
    return group;
  }

  *#writeInSteps(changes: readonly Change[]): Task {
    let from = 0;
    for (const [index, change] of changes.entries()) {
      if (change.kind !== 'delete-range') continue;
      yield* this.#writePart(changes.slice(from, index));
      yield* this.#clear(change.from, change.to);
      from = index + 1;
    }
    yield* this.#writePart(changes.slice(from));
  }

  *#writePart(changes: readonly Change[]): Task {
    if (changes.length > 0) yield* this.#write(changes);
  }

  /**
   * Deletes a range in steps. The keys are listed by our validating reader: LMDB would list an out-of-order key but
   * fail to delete it, so the loop would never end.
   */
  *#clear(from: Buffer, to: Buffer): Task {
    const { transactionChanges } = this.#parts.limits;
    for (const keys of keysInSteps(() => firstOf(this.#file.tables.keys(from, to), transactionChanges)))
      yield* this.#write(keys.map((key) => ({ kind: 'delete', key })));
  }
}

const isRange = ({ kind }: Change): boolean => kind === 'delete-range';

const bytesOf = (changes: readonly Change[]): number =>
  changes.reduce(
    (sum, change) => sum + (change.kind === 'put' ? change.key.length + change.value.length : 0),
    0,
  );
