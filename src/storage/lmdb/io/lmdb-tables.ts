/**
 * The store for a slave's tables: an LMDB tree without a journal.
 *
 *      commit ─► waiting ─► one transaction for all that have arrived in the meantime ─► on disk ─► done
 *
 * Its data remains in the log until it is done here, so no client waits for it, and it need not be written twice. It is
 * on disk when it is done, whatever the durability of the log. After a power failure, tables must not be ahead of their
 * log, so the log is synced first.
 *
 * Jobs are worked out and written by another thread (`job-thread.ts`), so this one touches none of their pages.
 *
 * Large ranges are deleted in steps, so that they do not block the event loop. A commit that deletes a range is
 * therefore written separately, and a crash may leave it half done.
 *
 * Once damage has been found, commits are dropped: LMDB may crash on it, or overwrite what could be saved (I13).
 */
import { Deque } from '../../../common/util/deque.ts';
import { Bug, invariant } from '../../../common/invariant.ts';
import { beforeAllocating } from '../../../common/util/large-buffers.ts';
import { noteProgress } from '../../../common/progress.ts';
import { checkBounds, checkedChanges, takeStored } from '../../checks.ts';
import type { TreeReader } from '../tree-reader.ts';
import type {
  Change,
  Job,
  LongSnapshot,
  Prefetch,
  RangeLimit,
  SalvagedRange,
  StoredRecord,
  StoreSnapshot,
  TableChange,
  TableStore,
} from '../../../common/store/ordered-store.ts';
import { StoreFailure } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import { reasonBehind } from '../../io/full-disk.ts';
import type { LmdbTree, LmdbView } from './lmdb-environment.ts';
import type { LmdbFile } from './lmdb-file.ts';
import { Prefetcher } from '../../prefetch/io/prefetcher.ts';
import { firstOf, keysInSteps, STEP_BYTES, STEP_ENTRIES } from './steps.ts';
import { saysDamaged, type Sources, TableReads } from '../../integrity/io/table-reads.ts';
import { CheckMark } from '../../integrity/io/check-mark.ts';
import { type CheckOptions, CheckThread } from '../../integrity/io/check-thread.ts';
import { inSlices } from './in-slices.ts';
import { headsOf } from '../../integrity/key-heads.ts';
import { MovingSnapshots } from '../../snapshots/io/moving-snapshots.ts';
import type { JobThread } from './job-thread.ts';

interface Waiting {
  readonly changes: readonly Change[];
  /** Instead of changes. */
  readonly job: Job | undefined;
  readonly done: () => void;
  /** Whether a range is deleted in it, or its job says so. */
  readonly isAlone: boolean;
}

interface Range {
  readonly from: Buffer;
  readonly to: Buffer;
  readonly limit: RangeLimit;
}

/** The store that this one is part of. If one fails, both do. */
export interface ParentStore {
  /** Runs a read. If the store has failed, or this read fails, it throws the `StoreFailure`. A `BrokenStore` passes. */
  reading<Result>(read: () => Result): Result;
  failed(error: unknown): void;
  hasFailed(): boolean;
  /** Then commits that wait are still written, but nothing may be read. */
  isClosed(): boolean;
  /** Called once. */
  damaged(why: string): void;
  /** A transaction is on disk. */
  written(): void;
  /** Resolves when everything that the log's store has reported as done is on disk, even with the durability 'os'. */
  logOnDisk(): Promise<void>;
  /** Something has been written, so commits that wait for room can try again. */
  settled(): void;
}

export interface TableParts extends Sources {
  readonly dir: string;
  readonly tree: LmdbTree;
  readonly file: Pick<
    LmdbFile,
    | 'fd'
    | 'meta'
    | 'tables'
    | 'tablesBytes'
    | 'reusableBytes'
    | 'refresh'
    | 'checkRest'
    | 'checkName'
    | 'guardFreeList'
  >;
  readonly thread: JobThread | undefined;
  /** A start does not read larger tables. */
  readonly checkedBytesMax: number;
}

const sizeOf = ({ job, changes }: Waiting): { readonly entries: number; readonly bytes: number } =>
  job === undefined
    ? { entries: changes.length, bytes: bytesOf(changes) }
    : { entries: job.keys, bytes: job.bytes };

export class LmdbTables implements TableStore {
  deferredCheck: CheckThread | undefined;
  readonly mark: CheckMark;
  readonly #checkedBytesMax: number;
  readonly #tree: LmdbTree;
  readonly #file: TableParts['file'];
  readonly #reads: TableReads;
  readonly #thread: JobThread | undefined;
  readonly #parent: ParentStore;
  readonly #waiting = new Deque<Waiting>();
  /** Those of open snapshots. */
  readonly #views = new Set<LmdbView>();
  readonly #moving: MovingSnapshots;
  readonly #prefetcher: Prefetcher;
  #isWorking = false;
  #isWriting = false;
  #mustCheck = false;
  #damage: string | undefined;

  constructor(parts: TableParts, parent: ParentStore) {
    this.mark = new CheckMark(parts.dir);
    this.#checkedBytesMax = parts.checkedBytesMax;
    this.#tree = parts.tree;
    this.#file = parts.file;
    this.#reads = new TableReads(parts);
    this.#thread = parts.thread;
    this.#parent = parent;
    this.#prefetcher = new Prefetcher(parts.file, (read) => this.#ifSound(read));
    this.#moving = new MovingSnapshots({
      dir: parts.dir,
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

  /** Half, so that what a start needs is written before the tables cross the bound. */
  get isLarge(): boolean {
    return this.bytes > this.#checkedBytesMax / 2;
  }

  /** To be called before the first read or commit, if the start has not read the tables. */
  checkInThread(options: CheckOptions): void {
    this.#reads.isSuspect = true;
    this.deferredCheck = new CheckThread(options, {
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
    void this.deferredCheck?.stop();
    this.rememberDamage();
    this.#waiting.clear();
    this.#parent.damaged(why);
  }

  get(key: Buffer): Buffer | undefined {
    const beganAt = performance.now();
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

  /** What goes wrong is reported to its owner, and the read that follows throws it. */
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
    const beganAt = performance.now();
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

  /** At most the transaction under way still comes, and that leaves the version before it alone. */
  #fileSnapshot(reader: TreeReader): StoreSnapshot {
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
  async close(): Promise<void> {
    this.#prefetcher.close();
    await this.deferredCheck?.stop();
    await this.#moving.close();
    for (const view of this.#views) view.close();
    this.#views.clear();
    await this.#thread?.close();
  }

  /** Checks the file's roots and free list, at once or after the transaction under way. */
  checkFile(): void {
    this.#mustCheck = this.#isWriting;
    if (!this.#isWriting) this.#check(() => this.#file.checkRest());
  }

  /** No transaction may be under way. */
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
    setImmediate(() => {
      this.#work().catch((error: unknown) => {
        if (error instanceof Bug) throw error;
        this.#parent.failed(error);
      });
    });
  }

  async #work(): Promise<void> {
    for (let group = this.#take(); group.length > 0; group = this.#take()) {
      await this.#parent.logOnDisk();
      if (!(await this.#writeGroup(group))) break;
      for (const { done } of group) {
        if (this.#parent.hasFailed()) return;
        done();
      }
      this.#parent.settled();
    }
    this.#isWorking = false;
    this.#parent.settled();
  }

  /** Returns false if damage is in the way. */
  async #writeGroup(group: readonly Waiting[]): Promise<boolean> {
    const [first] = group;
    try {
      if (first?.job !== undefined) await this.#run(group.flatMap(({ job }) => job ?? []));
      else if (first?.isAlone === true) await this.#writeInSteps(first.changes);
      else await this.#write(group.flatMap(({ changes }) => changes));
      return true;
    } catch (error) {
      const reason = (await reasonBehind(error)) ?? error;
      if (!(reason instanceof BrokenStore) && !saysDamaged(reason)) throw error;
      this.noteDamage(reason.message);
      return false;
    }
  }

  /** One transaction. */
  async #write(changes: readonly Change[]): Promise<void> {
    this.#begin(changes);
    // LMDB copies them to pages in memory.
    beforeAllocating(bytesOf(changes));
    await this.#tree.write((tree) => apply(tree, changes));
    this.#end(() => headsOf(changes));
  }

  /** One transaction in the thread, if all that it has read agrees with the index. */
  async #run(jobs: readonly Job[]): Promise<void> {
    const thread = this.#thread;
    invariant(thread !== undefined, 'jobs have a thread');
    this.#checkSound();
    const { heads, results = [] } = await thread.read(jobs, this.#reads);
    await inSlices(heads, (read) => this.#reads.checkRead(read));
    jobs.forEach((job, at) => job.onResult(results[at]));
    this.#begin([], jobs);
    beforeAllocating(jobs.reduce((sum, { bytes }) => sum + bytes, 0));
    let written = heads;
    await this.#tree.writeElsewhere(async () => void (written = (await thread.write()).heads));
    await inSlices(written, (change) => this.#reads.noteWritten(change));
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
    const group: Waiting[] = [];
    let size = { entries: 0, bytes: 0 };
    for (let next = this.#waiting.at(0); next !== undefined; next = this.#waiting.at(0)) {
      const isFull = size.entries >= STEP_ENTRIES || size.bytes >= STEP_BYTES;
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

  async #writeInSteps(changes: readonly Change[]): Promise<void> {
    let from = 0;
    for (const [index, change] of changes.entries()) {
      if (change.kind !== 'delete-range') continue;
      await this.#writePart(changes.slice(from, index));
      await this.#clear(change.from, change.to);
      from = index + 1;
    }
    await this.#writePart(changes.slice(from));
  }

  async #writePart(changes: readonly Change[]): Promise<void> {
    if (changes.length > 0) await this.#write(changes);
  }

  /** The keys come from the file: LMDB would not find one that is out of order, and this would never end. */
  async #clear(from: Buffer, to: Buffer): Promise<void> {
    const tree = { keys: () => firstOf(this.#file.tables.keys(from, to), STEP_ENTRIES) };
    for (const keys of keysInSteps(tree, from, to))
      await this.#write(keys.map((key) => ({ kind: 'delete', key })));
  }
}

const isRange = ({ kind }: Change): boolean => kind === 'delete-range';

const bytesOf = (changes: readonly Change[]): number =>
  changes.reduce(
    (sum, change) => sum + (change.kind === 'put' ? change.key.length + change.value.length : 0),
    0,
  );

function apply(tree: LmdbTree, changes: readonly Change[]): void {
  for (const change of changes) {
    noteProgress();
    if (change.kind === 'put') tree.put(change.key, change.value);
    else if (change.kind === 'delete') tree.remove(change.key);
  }
}
