/**
 * Group commit: all commits that arrive while the disk is busy are written to the WAL together.
 *
 *      commit ─► waiting ─► the log (`segment-log.ts`) ─► done          'os':    written
 *                (a turn)       │                                       'fsync': written and flushed
 *                               └ flushed soon, also with 'os'
 *
 * While the disk is full, commits wait. A full disk may be reported only by a flush, and then any record since the last
 * successful flush may be lost, so all those records are written again. For that purpose, unflushed records are kept in
 * memory: at most `unflushedBytesMax`, plus one group of commits.
 */
import type { Change } from '../../common/store/ordered-store.ts';
import { runTask, type Task, until } from '../../common/task.ts';
import type { FullDisk } from '../full-disk.ts';
import type { StorageLimits } from '../limits.ts';
import type { EventLoop } from '../platform.ts';
import { InlineFlush } from './inline-flush.ts';
import type { SegmentLog } from './segment-log.ts';

/**
 * 'fsync': a commit is done when it is on disk. 'os': it is done when the operating system has it. It then survives a
 * crash of the process, but not of the machine.
 */
export type Durability = 'fsync' | 'os';

export interface GroupCommitOptions {
  readonly loop: EventLoop;
  readonly disk: FullDisk;
  readonly limits: StorageLimits;
  readonly durability: Durability;
  /** Backpressure: commits wait while this returns true. */
  isBehind(): boolean;
  /** Whether no other part of the store is using the disk. */
  isDiskIdle(): boolean;
  failed(error: unknown): void;
}

/** The most bytes that are ever flushed in the main thread. */
const INLINE_BYTES_MAX = 64 * 1_024;

/** With 'os', the log is flushed after this time at the latest. */
const FLUSH_DELAY_MS = 250;

const STALL_LOOK_MS = 20;

interface Waiting {
  readonly changes: readonly Change[];
  readonly done: () => void;
}

const changesOf = ({ changes }: Waiting): readonly Change[] => changes;

export class GroupCommit {
  readonly #log: SegmentLog;
  readonly #options: GroupCommitOptions;
  readonly #inline: InlineFlush;
  #waiting: Waiting[] = [];
  /** The commits that were written, or refused by the disk, but are not done yet. Later commits wait for them. */
  #pending: readonly Waiting[] | undefined;
  #refusal: { readonly error: unknown } | undefined;
  #isScheduled = false;
  /** Whether commits were already written in this turn of the event loop. */
  #hasWritten = false;
  #isFlushing = false;
  #mustFlush = false;
  #cancelFlushTimer: (() => void) | undefined;
  #cancelStallTimer: (() => void) | undefined;
  /** The tasks that wait until the log is on disk. */
  readonly #onFlushed: (() => void)[] = [];
  #isStopped = false;

  constructor(log: SegmentLog, options: GroupCommitOptions) {
    this.#log = log;
    this.#options = options;
    this.#inline = new InlineFlush(options.limits.fastFlushesMin);
  }

  commit(changes: readonly Change[], done: () => void): void {
    this.#waiting.push({ changes, done });
    this.#schedule();
  }

  /** To be called when `isBehind` may have become false. */
  resume(): void {
    if (this.#waiting.length > 0) this.#schedule();
  }

  /** Waits until all finished commits are on disk, or `stop` is called. */
  *onDisk(): Task {
    if (this.#isStopped || this.#log.isFlushed) return;
    yield* until((resolve) => {
      this.#onFlushed.push(resolve);
      this.#flush();
    });
  }

  /** Called when the store fails. Afterwards nothing is written, and no commit completes. */
  stop(): void {
    this.#isStopped = true;
    this.#waiting = [];
    this.#cancelFlushTimer?.();
    this.#wake(this.#onFlushed.length);
  }

  #wake(count: number): void {
    if (count > 0) for (const then of this.#onFlushed.splice(0, count)) this.#options.loop.soon(then);
  }

  /**
   * Schedules a write. The first commits of an event-loop turn are written right after the current callback, for low
   * latency. Further commits wait for the next turn. Otherwise, a caller that commits again from `done` could starve
   * sockets and timers.
   */
  #schedule(): void {
    if (this.#isScheduled || this.#pending !== undefined || this.#isStopped) return;
    this.#isScheduled = true;
    const { loop } = this.#options;
    const write = (): void => {
      this.#isScheduled = false;
      this.#write();
    };
    if (this.#hasWritten) return loop.nextTurn(write);
    this.#hasWritten = true;
    // 'background': resetting the flag should not itself force another event-loop turn.
    loop.nextTurn(() => (this.#hasWritten = false), 'background');
    loop.soon(write);
  }

  #write(): void {
    if (this.#isStopped || this.#pending !== undefined || this.#waiting.length === 0) return;
    if (this.#mustWait()) return;
    const { durability, limits, loop } = this.#options;
    const group = this.#waiting;
    this.#waiting = [];
    this.#pending = group;
    try {
      this.#log.append(group.map(changesOf));
    } catch (error) {
      this.#refusal = { error };
    }
    if (this.#refusal !== undefined || durability === 'fsync') return this.#flush();
    this.#settle(group);
    if (this.#log.unflushedBytes >= limits.unflushedBytes) this.#flush();
    // The timer need not keep the process alive, since the operating system already has the data.
    else this.#cancelFlushTimer ??= loop.after(FLUSH_DELAY_MS, () => this.#flush(), 'background');
  }

  /** Whether backpressure holds commits back. They continue after the next flush, or when `resume` is called. */
  #mustWait(): boolean {
    const isMuch = this.#log.unflushedBytes > this.#options.limits.unflushedBytesMax;
    if (isMuch) this.#flush();
    if (isMuch || !this.#options.isBehind()) return isMuch;
    // Poll as well: `isBehind` can turn false without a call to `resume`, if the data that awaits a checkpoint is
    // discarded instead of written.
    this.#cancelStallTimer?.();
    this.#cancelStallTimer = this.#options.loop.after(STALL_LOOK_MS, () => this.#schedule(), 'background');
    return true;
  }

  #settle(group: readonly Waiting[]): void {
    this.#pending = undefined;
    for (const { changes, done } of group) {
      if (this.#isStopped) return;
      this.#log.apply(changes);
      done();
    }
  }

  #flush(): void {
    this.#cancelFlushTimer?.();
    this.#cancelFlushTimer = undefined;
    this.#mustFlush = true;
    if (this.#isFlushing || this.#isStopped) return;
    this.#isFlushing = true;
    runTask(this.#flushAll(), (error) => this.#options.failed(error));
  }

  /** Flushes the log until no further flush is requested. Rewrites whatever a full disk has rejected. */
  *#flushAll(): Task {
    // Only the first flush may block the main thread, so that sockets are not starved.
    for (let mayBlock = true; this.#mustFlush; mayBlock = false) {
      this.#mustFlush = false;
      const waiters = this.#onFlushed.length;
      const group = yield* this.#toDisk(mayBlock);
      if (this.#isStopped) return;
      if (group !== undefined) this.#settle(group);
      this.#wake(waiters);
      // These commits have already waited for the whole flush, so they are written without waiting for another turn.
      this.#write();
    }
    this.#isFlushing = false;
  }

  /** Flushes the log. Returns the commits that are done now, if any were waiting for the flush. */
  *#toDisk(mayBlock: boolean): Task<readonly Waiting[] | undefined> {
    const group = this.#pending;
    try {
      if (this.#refusal !== undefined) throw this.#refusal.error;
      yield* this.#flushLog(mayBlock);
      return group;
    } catch (error) {
      // More commits may have come during the flush, and been refused, too.
      const all = (this.#pending ??= []);
      this.#refusal = undefined;
      yield* this.#options.disk.retry(error, () => this.#log.writeAgain(all.map(changesOf)));
      return all;
    }
  }

  *#flushLog(mayBlock: boolean): Task {
    const { loop } = this.#options;
    const isShort =
      this.#pending !== undefined &&
      this.#log.unflushedBytes <= INLINE_BYTES_MAX &&
      this.#options.isDiskIdle();
    const began = loop.now();
    if (this.#inline.begin(loop.socketReads()) && mayBlock && isShort) this.#log.flushNow();
    else yield* this.#log.flush();
    this.#inline.end(loop.now() - began);
  }
}
