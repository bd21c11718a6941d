/**
 * The store on disk: a log in files of its own, and an LMDB tree for a slave's tables.
 *
 *      commit ─► waiting ─► the log (`segment-log.ts`) ─► done          'os':    written
 *                (a turn)       │                                       'fsync': written and flushed
 *                               └ flushed soon, also with 'os'
 *
 *      tables.commit ─► the log is flushed ─► one transaction ─► done   (`lmdb-tables.ts`)
 *
 * With LMDB alone, a commit waits for the disk twice and changes threads three times, and there is no safe mode without
 * these waits (`lmdb-environment.ts`). All commits that arrive while the disk is busy are written together.
 *
 * While the disk is full, commits wait. This may show only when the log is flushed, and then any record since the last good
 * flush may be lost. So all of them are written again. Until then, they are in memory: at most `UNFLUSHED_BYTES_MAX`, and one
 * group of commits.
 *
 * Damage that a read finds in the tables stops only their commits. Any other error is final: it is reported once, later
 * commits are ignored, and reads throw. This file does not know what
 * the records mean.
 */
import { randomBytes } from 'node:crypto';
import { statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { Bug, invariant } from '../../common/invariant.ts';
import { scaledToMemory } from '../../common/memory-limit.ts';
import { checkBounds, checkChange, takeRecords } from '../checks.ts';
import { FACTOR_BYTES, KeyIndex } from '../integrity/key-index.ts';
import {
  type StoreFailure,
  type Change,
  type RangeLimit,
  type StoredRecord,
} from '../../common/store/ordered-store.ts';
import { nameOf } from '../wal/records.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { spaceOf } from '../../common/disk-space.ts';
import { DirectLog } from '../wal/io/direct-log.ts';
import type { DurableStore } from './durable-store.ts';
import { EarlierLayout } from '../lmdb/io/earlier-layout.ts';
import { FileWatch, type Watched } from '../integrity/io/file-watch.ts';
import { InlineFlush } from '../wal/inline-flush.ts';
import { socketReads } from '../../common/io/sockets/socket.ts';
import { FullDisk, reasonBehind, soon } from './full-disk.ts';
import { LmdbEnvironment, type Durability } from '../lmdb/io/lmdb-environment.ts';
import { LmdbTables, type ParentStore } from '../lmdb/io/lmdb-tables.ts';
import { SegmentLog } from '../wal/io/segment-log.ts';
import { failureOf, openingFailureOf } from './store-failures.ts';
import { startStore } from './store-start.ts';
import { JobThread } from '../lmdb/io/job-thread.ts';

export interface DiskStoreOptions {
  readonly dir: string;
  /**
   * 'fsync': a commit is done when it is on disk. 'os': it is done when the operating system has it. It then survives a
   * crash of the process, but not of the machine.
   */
  readonly durability: Durability;
  /** Keys that begin with this letter are a log, which is read only at the start (`records.ts`). */
  readonly logLetter?: string | undefined;
  /** The usual size of a segment. Tests set a small number. */
  readonly segmentBytes?: number;
  /** Whether the space for two segments is taken from the start. So a store of small records goes on when others have filled the disk. */
  readonly isReserved?: boolean;
  /** Whether the log is written past the page cache, with 'fsync' and where that can be. */
  readonly isDirect?: boolean;
  /** The largest size of the tree, which also limits `freeBytes`. By default, only the disk limits it. */
  readonly mapSizeMax?: number;
  /**
   * Whether commits must wait, because their effects pile up somewhere else. It is called again after tables have been
   * written, and every few milliseconds.
   */
  readonly isBehind?: (() => boolean) | undefined;
  /** Whether a record of the tables matches its checksum. It is asked only when there is no index of keys. */
  readonly isIntact?: (record: StoredRecord) => boolean;
  /** The program of a thread that runs jobs for the tables (`job-worker.ts`). Without it they take none. */
  readonly jobProgram?: URL;
  /** The largest size of that index (`key-index.ts`). Tests set a small number. */
  readonly indexBytesMax?: number;
  /** Larger tables are checked after the start, by `jobProgram`. Tests set a small number. */
  readonly checkedBytesMax?: number;
  /** Called when that is over without a damaged page. `trouble`: why it was given up. */
  readonly onChecked?: (trouble: string | undefined) => void;
  /** The pause between two runs of `checkFiles`. By default, it does not run by itself. */
  readonly checkEveryMs?: number;
  /** Whether a log that lacks something is read as far as it goes. The next start takes it for whole. */
  readonly isSalvaging?: boolean;
  /** Called when writes begin to wait for space on the disk, and when they go on. */
  readonly onFull?: (isFull: boolean) => void;
  /** Called once, in a later turn, when a read or a check finds a damaged file. The store goes on as far as it can. */
  readonly onDamage?: (why: string) => void;
  /** Called when a check finds records of the log damaged. If all present ones are deleted within seconds, that does no harm. */
  readonly onLogDamage?: (why: string) => void;
  /** Called once. The store does nothing afterwards. */
  readonly onFailure: (error: StoreFailure) => void;
}

/** More is never flushed in the main thread. */
const INLINE_BYTES_MAX = 64 * 1_024;

/** Enough for twelve million keys. */
const INDEX_BYTES_MAX = 256 * 1_048_576;

/** A start reads so much in a few seconds. */
const CHECKED_BYTES_MAX = 256 * 1_048_576;

export const SEGMENT_BYTES = 16 * 1_048_576;

/** With 'os', the log is flushed after so much, or after this time. */
const UNFLUSHED_BYTES = 8 * 1_048_576;
const FLUSH_DELAY_MS = 250;

/** If more than this is not on disk, new commits have to wait, because the disk is slower than the writers. */
const UNFLUSHED_BYTES_MAX = 32 * 1_048_576;

const STALL_LOOK_MS = 20;

interface Waiting {
  readonly changes: readonly Change[];
  readonly done: () => void;
}

const changesOf = ({ changes }: Waiting): readonly Change[] => changes;

const writerOf = ({ isDirect, durability }: DiskStoreOptions): DirectLog | undefined =>
  isDirect === true && durability === 'fsync' ? DirectLog.open() : undefined;

/** How the tables are checked at the start, or after it. */
function checkOf(options: DiskStoreOptions) {
  const { dir, jobProgram: program, checkedBytesMax = CHECKED_BYTES_MAX, onChecked } = options;
  return {
    dir,
    program,
    random: randomBytes(FACTOR_BYTES),
    indexBytesMax: options.indexBytesMax ?? scaledToMemory(INDEX_BYTES_MAX),
    checkedBytesMax: program === undefined || options.isSalvaging === true ? Infinity : checkedBytesMax,
    onOver: (trouble: string | undefined): void => onChecked?.(trouble),
  };
}

/**
 * Opens the store in this directory, or creates it. Throws `StoreFailure` if the directory cannot be used, is damaged, or
 * is not one of Piazza. The message is for users, and `reason` for programs.
 */
export function openDiskStore(options: DiskStoreOptions): DiskStore {
  try {
    return new DiskStore(options);
  } catch (error) {
    throw openingFailureOf(error, options.dir);
  }
}

export class DiskStore implements DurableStore {
  /** It has no log: see `lmdb-tables.ts`. */
  readonly tables: LmdbTables;
  readonly #options: DiskStoreOptions;
  readonly #disk: FullDisk;
  readonly #lmdb: LmdbEnvironment;
  readonly #log: SegmentLog;
  readonly #earlier: EarlierLayout;
  readonly #watch: FileWatch;
  readonly #inline = new InlineFlush();
  #waiting: Waiting[] = [];
  /** Written, or refused by the disk, and not done. Later commits wait for them. */
  #pending: readonly Waiting[] | undefined;
  #refusal: { readonly error: unknown } | undefined;
  #scheduled = false;
  /** Whether commits were already written in this turn of the event loop. */
  #hasWritten = false;
  #isTending = false;
  #mustFlush = false;
  #flushTimer: NodeJS.Timeout | undefined;
  #stallTimer: NodeJS.Timeout | undefined;
  /** Those who wait until the log is on disk. */
  #onFlushed: (() => void)[] = [];
  #failure: StoreFailure | undefined;
  #closing: (() => void) | undefined;
  #closed = false;
  #hasToldDamage = false;

  constructor(options: DiskStoreOptions) {
    const { dir, logLetter: letter, segmentBytes = SEGMENT_BYTES, isReserved = false } = options;
    this.#options = options;
    this.#disk = new FullDisk(dir, options.onFull ?? (() => undefined));
    const check = checkOf(options);
    const { checkedBytesMax, program } = check;
    const index = new KeyIndex(check.random, check.indexBytesMax);
    const lmdb = (this.#lmdb = new LmdbEnvironment(dir, this.#disk, { index, checkedBytesMax }));
    const earlier = (this.#earlier = new EarlierLayout(dir, lmdb));
    const { isIntact = () => true, isSalvaging = false } = options;
    const thread = program && new JobThread(program, dir, lmdb.file.fd);
    this.tables = new LmdbTables(
      { dir, tree: lmdb.tables, file: lmdb.file, index, isIntact, thread, checkedBytesMax },
      this.#parent(),
    );
    let log: SegmentLog | undefined;
    try {
      log = this.#log = new SegmentLog({ dir, letter, segmentBytes, isReserved, writer: writerOf(options) });
      const damage = startStore({ lmdb, earlier, log }, isSalvaging);
      if (damage !== undefined) this.tables.noteDamage(damage);
      else if (lmdb.isUnchecked && program !== undefined) this.tables.checkInThread({ ...check, program });
      this.tables.guardFreeList();
    } catch (error) {
      log?.close();
      void lmdb.close();
      throw error;
    }
    this.#watch = new FileWatch(this.#watched(), options.checkEveryMs);
  }

  get tablesDamage(): string | undefined {
    return this.tables.damage;
  }

  confirmSound(): void {
    this.tables.mark.remove();
  }

  rememberDamage(): void {
    this.tables.rememberDamage();
  }

  /** Checks what a scrub of the tables does not see. Damage that it cannot mend goes to `onDamage`. */
  checkFiles(): Promise<void> {
    return this.#watch.check();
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
    invariant(!this.#closed, 'a store that is closed takes no commits');
    if (this.#failure !== undefined) return;
    changes.forEach(checkChange);
    this.#waiting.push({ changes, done });
    this.#schedule();
  }

  flush(): Promise<void> {
    return new Promise((resolve) => this.commit([], () => resolve(this.#onDisk())));
  }

  /** How much can still be written: the free space on the disk (or below `mapSizeMax`) and in the file itself. */
  freeBytes(): number {
    const { freeBytes } = spaceOf(statfsSync(this.#options.dir));
    const { mapSizeMax = Infinity } = this.#options;
    return Math.min(freeBytes, Math.max(0, mapSizeMax - this.#treeBytes)) + this.reusableBytes;
  }

  /** None of a store that has failed or is closed. */
  get reusableBytes(): number {
    return this.#failure !== undefined || this.#closed ? 0 : this.#lmdb.file.reusableBytes;
  }

  get tablesBytes(): number | undefined {
    return this.#failure !== undefined || this.#closed ? undefined : this.#lmdb.file.tablesBytes;
  }

  /** The size of the files. */
  get sizeBytes(): number {
    return this.#treeBytes + this.#log.sizeBytes;
  }

  get #treeBytes(): number {
    return statSync(join(this.#options.dir, 'data.mdb')).size;
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.tables.mark.beginClose();
    const watched = this.#watch.stop();
    await new Promise<void>((resolve) => {
      this.#closing = resolve;
      this.commit([], resolve);
      if (this.#failure !== undefined) resolve();
    });
    this.#closed = true;
    while (this.#failure === undefined && !this.tables.isIdle)
      await new Promise<void>((resolve) => (this.#closing = resolve));
    await this.#onDisk();
    // A store that has failed is not closed: its last write may never return. The process ends soon anyway.
    if (this.#failure !== undefined) return;
    await watched;
    this.tables.guardFreeList();
    if (this.#options.logLetter === undefined && this.tablesDamage === undefined) this.#writeBack();
    this.#log.close();
    await this.tables.close();
    await this.#lmdb.close();
  }

  /** For an operator who wants to go back to an earlier version. */
  #writeBack(): void {
    try {
      this.#earlier.writeBack(this.#log.records);
      this.#log.marks.noteTransaction(this.#lmdb.file.transaction);
    } catch {
      // The disk is full. Everything is in the log, too.
    }
  }

  #parent(): ParentStore {
    return {
      reading: (read) => {
        this.#checkUsable();
        return this.#reading(read);
      },
      failed: (error) => {
        this.#fail(error);
      },
      hasFailed: () => this.#failure !== undefined,
      isClosed: () => this.#closed,
      damaged: (why) => this.#tellDamage(why),
      written: () => this.#log.marks.noteTransaction(this.#lmdb.file.transaction),
      logOnDisk: async () => {
        await this.#onDisk();
        if (this.#failure !== undefined) throw this.#failure;
      },
      settled: () => {
        if (this.#closed) this.#closing?.();
        else if (this.#waiting.length > 0) this.#schedule();
      },
    };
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
    if (!this.#hasToldDamage) setImmediate(() => this.#options.onDamage?.(why));
    this.#hasToldDamage = true;
  }

  #checkUsable(): void {
    if (this.#failure !== undefined) throw this.#failure;
    invariant(!this.#closed, 'a store that is closed is not read');
  }

  /** After it has failed to write its root page, LMDB refuses reads, too. */
  #reading<Result>(read: () => Result): Result {
    try {
      return read();
    } catch (error) {
      if (error instanceof Bug || error instanceof BrokenStore) throw error;
      throw this.#fail(error, soon(this.#lmdb.end()));
    }
  }

  /**
   * The first commits of a turn of the event loop are written at the end of the current callback, so that they do not
   * wait needlessly. Further ones are written in the next turn. Otherwise, a caller that commits again from `done`
   * could keep the loop from its sockets and timers.
   */
  #schedule(): void {
    if (this.#scheduled || this.#pending !== undefined || this.#failure !== undefined) return;
    this.#scheduled = true;
    const write = (): void => {
      this.#scheduled = false;
      this.#write();
    };
    if (this.#hasWritten) {
      setImmediate(write);
      return;
    }
    this.#hasWritten = true;
    // The loop need not go round for this alone.
    setImmediate(() => {
      this.#hasWritten = false;
    }).unref();
    process.nextTick(write);
  }

  #write(): void {
    if (this.#failure !== undefined || this.#pending !== undefined || this.#waiting.length === 0) return;
    if (this.#mustWait()) return;
    const group = this.#waiting;
    this.#waiting = [];
    this.#pending = group;
    try {
      this.#log.append(group.map(changesOf));
    } catch (error) {
      this.#refusal = { error };
    }
    if (this.#refusal !== undefined || this.#options.durability === 'fsync') return this.#flush();
    this.#settle(group);
    if (this.#log.unflushedBytes >= UNFLUSHED_BYTES) this.#flush();
    // The timer does not keep the process running, since the system has everything.
    else this.#flushTimer ??= setTimeout(() => this.#flush(), FLUSH_DELAY_MS).unref();
  }

  /** The next flush, or the tables, go on when there is room again. */
  #mustWait(): boolean {
    const isMuch = this.#log.unflushedBytes > UNFLUSHED_BYTES_MAX;
    if (isMuch) this.#flush();
    if (isMuch || this.#closing !== undefined || this.#options.isBehind?.() !== true) return isMuch;
    // What has piled up may also be dropped.
    clearTimeout(this.#stallTimer);
    this.#stallTimer = setTimeout(() => this.#schedule(), STALL_LOOK_MS).unref();
    return true;
  }

  #settle(group: readonly Waiting[]): void {
    this.#pending = undefined;
    for (const { changes, done } of group) {
      if (this.#failure !== undefined) return;
      this.#log.apply(changes);
      done();
    }
  }

  #flush(): void {
    clearTimeout(this.#flushTimer);
    this.#flushTimer = undefined;
    this.#mustFlush = true;
    if (this.#isTending) return;
    this.#isTending = true;
    this.#tend().catch((error: unknown) => {
      this.#fail(error);
    });
  }

  /** Flushes the log until nobody wants it any more, and writes again what a full disk has not taken. */
  async #tend(): Promise<void> {
    // Only the first may block, or the sockets would never have their turn.
    for (let mayBlock = true; this.#mustFlush; mayBlock = false) {
      this.#mustFlush = false;
      const told = this.#onFlushed;
      this.#onFlushed = [];
      const group = await this.#toDisk(mayBlock);
      if (this.#failure !== undefined) return;
      if (group !== undefined) this.#settle(group);
      for (const then of told) then();
      // These commits have already waited for the whole flush, so they are written without waiting for another turn.
      this.#write();
    }
    this.#isTending = false;
  }

  /** Returns the commits that are done now, if any were waiting for it. */
  async #toDisk(mayBlock: boolean): Promise<readonly Waiting[] | undefined> {
    const group = this.#pending;
    try {
      if (this.#refusal !== undefined) throw this.#refusal.error;
      await this.#flushLog(mayBlock);
      return group;
    } catch (error) {
      // Others may have come, and been refused, too.
      const all = (this.#pending ??= []);
      this.#refusal = undefined;
      await this.#disk.retry(error, () => this.#log.writeAgain(all.map(changesOf)));
      return all;
    }
  }

  async #flushLog(mayBlock: boolean): Promise<void> {
    const isShort =
      this.#pending !== undefined && this.#log.unflushedBytes <= INLINE_BYTES_MAX && this.tables.isIdle;
    const began = performance.now();
    if (this.#inline.begin(socketReads.count) && mayBlock && isShort) this.#log.flushNow();
    else await this.#log.flush();
    this.#inline.end(performance.now() - began);
  }

  /** Resolves when everything that is done is on disk, or the store has failed. */
  async #onDisk(): Promise<void> {
    if (this.#failure !== undefined || this.#log.isFlushed) return;
    await new Promise<void>((resolve) => {
      this.#onFlushed.push(resolve);
      this.#flush();
    });
  }

  /** `reason`: what it comes from, if that is known only later. */
  #fail(cause: unknown, reason = reasonBehind(cause)): StoreFailure {
    if (this.#failure !== undefined) return this.#failure;
    const what = `the store in ${this.#options.dir} failed`;
    const failure = failureOf(cause, what);
    this.#failure = failure;
    this.#waiting = [];
    void this.#watch.stop();
    clearTimeout(this.#flushTimer);
    this.#closing?.();
    for (const then of this.#onFlushed) then();
    if (reason === undefined) this.#options.onFailure(failure);
    else void reason.then((found) => this.#options.onFailure(failureOf(found ?? cause, what)));
    return failure;
  }
}
