/**
 * A key-value store's write-ahead log, as a chain of segment files. The store has two kinds of records (`records.ts`).
 * *Log records* hold a slave's replication log: they are appended in key order, and deleted oldest first. All other
 * records are small, and are repeated in the *head* with which each segment begins. So an old segment is needed only
 * for its log records.
 *
 *      append ─► the last segment ─► it is full: a new one begins, in a file that is free
 *      flush ──► all of that is on disk ─► files with only deleted log records are freed
 *
 * After a write error, everything that may not be on disk is rewritten into a new segment. `segments.ts` has the format
 * and the recovery. Acknowledging commits is up to `group-commit.ts`.
 *
 * Invariants
 *   1. A file is reused or truncated only when all its needed data is in other files, and is durable there if it was
 *      ever durable.
 *   2. After an error, nothing is appended or flushed before `writeAgain`.
 *   3. A flush mark is written after its flush has ended, and before the flush is reported (`flush-mark.ts`).
 */
import { invariant } from '../../common/invariant.ts';
import { totalLength } from '../../common/util/slices.ts';
import { encodeCommit, GENERATION_BYTES } from '../../common/store/commit-record.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import type { Task } from '../../common/task.ts';
import { addAll } from '../../common/util/add-to.ts';
import type { StorageLimits } from '../limits.ts';
import type { OpenFile, Platform } from '../platform.ts';
import { writeAll } from '../whole-writes.ts';
import { changeOfFlushMark, type FlushMark } from './flush-mark.ts';
import { LogRecovery, type Tail } from './log-recovery.ts';
import { MarkFile } from './mark-file.ts';
import { nameOf, type Put, ResidentRecords } from './records.ts';
import type { SegmentPart } from './segment-check.ts';
import { bufferedWriter, largestFirst, type LogWriter, SegmentFiles } from './segment-files.ts';
import { encodeHead, endOf, type WalHeader, type Linked, type RecoveredStore } from './segments.ts';

export interface SegmentLogOptions {
  readonly platform: Platform;
  readonly limits: StorageLimits;
  /** The first letter of the keys of log records, or undefined if the store has no such records (`records.ts`). */
  readonly letter: string | undefined;
  /** Whether to preallocate two segments, which is enough for a store without log records. */
  readonly isReserved: boolean;
  readonly writer?: LogWriter | undefined;
}

type Commit = readonly Change[];

/** A segment that is in use. */
interface Live {
  readonly number: number;
  readonly file: OpenFile;
  /** The sequence number of the last commit before this segment. */
  readonly after: number;
  /** Whether this segment's head only repeats data that earlier segments also hold. */
  readonly isOnward: boolean;
  /**
   * The upper bound of the keys of this segment's log records. The segment is not needed once all log records up to
   * there are deleted.
   */
  logEnd: string;
  /** How many bytes of the segment have been written, and how many are on disk. */
  length: number;
  flushedLength: number;
}

/** A log record that may not be durable yet, and is kept so that it can be rewritten. */
interface Young {
  readonly sequence: number;
  readonly put: Put;
}

/** A flush, and what is on disk once it has ended. */
interface Flush {
  readonly files: readonly OpenFile[];
  readonly lengths: readonly (readonly [Live, number])[];
  readonly sequence: number;
  /** The number of the last segment. */
  readonly number: number;
  readonly logStart: string;
  readonly bytes: number;
}

/** A segment may grow to at least this many times the size of its head. */
const HEADS = 2;
const RESERVED = 2;

/** How many bytes of records `fill` writes in one commit. */
const FILL_BYTES = 1_048_576;

export class SegmentLog {
  readonly marks: MarkFile;
  readonly #options: SegmentLogOptions;
  readonly #files: SegmentFiles;
  readonly #writer: LogWriter;
  #records: ResidentRecords;
  #free: OpenFile[];
  /** The files that have been free since the last `release`. */
  #unused = new Set<OpenFile>();
  /** The segments in use, oldest first. The last one is appended to. */
  readonly #live: Live[] = [];
  /** Segments whose contents were written again elsewhere, but are not on disk there yet. */
  readonly #outdated: Live[] = [];
  /** The segment that `endSegment` has closed to further appends. */
  #ended: Live | undefined;
  #number = 0;
  #generation: Buffer = Buffer.alloc(GENERATION_BYTES);
  #position = 0;
  #headBytes = 0;
  /** The sequence numbers of the last commit that was appended, and of the last that was applied. */
  #sequence = 0;
  #applied = 0;
  #flushed: FlushMark = { sequence: 0, number: 0 };
  /** Whether the last flush mark, which says how far the log is durable, has also been written into a commit. */
  #isFlushNoted = true;
  #young: Young[] = [];
  /** The bytes found after the flush mark at startup, which may not be durable. */
  #tails: Tail[] = [];
  /** The files with unflushed writes, oldest first. */
  readonly #unflushed = new Set<OpenFile>();
  #writtenBytes = 0;
  #flushedBytes = 0;

  /** Nothing is read before `find`, and nothing written before `begin`. */
  constructor(options: SegmentLogOptions) {
    this.#options = options;
    this.#writer = options.writer ?? bufferedWriter;
    this.#records = new ResidentRecords(options.letter);
    this.marks = new MarkFile(options.platform.files);
    this.#files = new SegmentFiles(options.platform.files, options.limits.segmentBytes);
    this.#free = [...this.#files.all];
  }

  /** The records after all commits that were passed to `apply`. */
  get records(): ResidentRecords {
    return this.#records;
  }

  /** Whether everything that was applied is on disk. */
  get isFlushed(): boolean {
    return this.#flushed.sequence >= this.#applied;
  }

  get unflushedBytes(): number {
    return this.#writtenBytes - this.#flushedBytes;
  }

  get sizeBytes(): number {
    return this.#files.sizeBytes;
  }

  /** Reads the segment files. The result takes effect only when it is passed to `resume`. */
  find(): LogRecovery {
    const recovery = new LogRecovery(this.#files.all, this.marks.found?.log, this.#options.letter);
    this.#number = recovery.lastNumber;
    return recovery;
  }

  /** Adopts the recovered log as the current state. */
  resume(recovery: LogRecovery, found: RecoveredStore | undefined): void {
    const last = found?.chain.at(-1);
    if (found === undefined || last === undefined) return;
    this.#records = found.records;
    this.#records.copySmall();
    this.#sequence = this.#applied = endOf(last);
    this.#flushed = { sequence: this.#sequence, number: last.number };
    for (const { number, sequence: after, logEnd, length } of found.chain) {
      const file = recovery.files.get(number);
      if (file !== undefined)
        this.#live.push({ number, file, after, isOnward: false, logEnd, length, flushedLength: length });
    }
    const used = new Set(this.#live.map(({ file }) => file));
    this.#free = this.#files.all.filter((file) => !used.has(file));
    this.#tails = [...recovery.tailsOf(found.chain)];
    this.#merge(found.chain);
  }

  /**
   * Marks the log records of the last segments as unflushed, up to `mergedBytes`, so that they are rewritten into the
   * next segment, and those segments are freed.
   */
  #merge(chain: readonly Linked[]): void {
    let bytes = 0;
    for (const { ofLog, after, previous } of chain.toReversed()) {
      bytes += totalLength(ofLog.map(({ value }) => value));
      if (bytes > this.#options.limits.mergedBytes) return;
      this.#young = [...ofLog.map((put) => ({ sequence: this.#sequence, put })), ...this.#young];
      this.#flushed = { sequence: after, number: previous };
    }
  }

  /** Begins a new segment at startup. When this returns, all recovered data is durable. */
  begin(): void {
    // Rewrite the tails, and sync the directory (I3). The previous process may have died after a failed flush, which
    // leaves unwritten pages marked clean, or before syncing a new file's name.
    for (const { file, bytes, position } of this.#tails.splice(0)) writeAll(file, [bytes], position);
    this.#options.platform.files.flushNames();
    for (const { file } of this.#live) this.#writer.flushNow(file);
    if (this.#options.isReserved)
      while (this.#files.all.length < RESERVED) this.#free.push(this.#files.make(true));
    this.#free = largestFirst(this.#free);
    this.#beginAgain();
    this.flushNow();
  }

  /** Writes the first records of a log that has just begun. They are on disk when this returns. */
  fill(records: ResidentRecords): void {
    let changes: Put[] = [];
    const write = (): void => {
      this.append([changes]);
      this.#applied += 1;
      this.#records.apply(changes);
      this.#last.logEnd = this.#records.log[1];
      changes = [];
    };
    let bytes = 0;
    for (const put of records.small()) {
      changes.push(put);
      bytes += put.key.length + put.value.length;
      if (bytes < FILL_BYTES) continue;
      write();
      bytes = 0;
    }
    write();
    this.flushNow();
  }

  /** Appends commits. If the write fails, throws the system's error, and none of the commits counts as appended. */
  append(commits: readonly Commit[]): void {
    let pieces = this.#encode(commits);
    const limit = Math.max(this.#options.limits.segmentBytes, HEADS * this.#headBytes);
    const isFull = this.#position > this.#headBytes && this.#position + totalLength(pieces) > limit;
    if (isFull || this.#ended === this.#last) {
      this.#beginSegment({ previous: this.#last.number, after: this.#sequence }, [], true);
      pieces = this.#encode(commits);
    }
    this.#write(pieces);
    this.#sequence += commits.length;
    this.#isFlushNoted = true;
  }

  #encode(commits: readonly Commit[]): readonly Buffer[] {
    const pieces: Buffer[] = [];
    let sequence = this.#sequence;
    for (const changes of commits) {
      const isFirst = sequence === this.#sequence && !this.#isFlushNoted;
      const all = isFirst ? [changeOfFlushMark(this.#flushed), ...changes] : changes;
      addAll(pieces, encodeCommit(all, (sequence += 1), this.#generation));
    }
    return pieces;
  }

  /** Makes the next appended commit visible to readers. */
  apply(changes: Commit): void {
    this.#applied += 1;
    for (const change of changes) {
      if (!this.#records.isOfLog(change)) continue;
      this.#records.forgetLog();
      if (this.#applied > this.#flushed.sequence) this.#young.push({ sequence: this.#applied, put: change });
    }
    this.#records.apply(changes);
    this.#last.logEnd = this.#records.log[1];
  }

  /** Makes all earlier appends durable. Calls must not overlap. */
  *flush(): Task {
    const flush = this.#startFlush();
    for (const file of flush.files) yield* this.#writer.flush(file);
    this.#endFlush(flush);
  }

  flushNow(): void {
    const flush = this.#startFlush();
    for (const file of flush.files) this.#writer.flushNow(file);
    this.#endFlush(flush);
  }

  /**
   * After an error: writes everything that may not be on disk into a new segment, and then these commits. Ends when all of
   * that is on disk.
   */
  *writeAgain(commits: readonly Commit[]): Task {
    this.#sequence = this.#applied;
    this.#beginAgain();
    try {
      this.append(commits);
      yield* this.flush();
    } catch (error) {
      // Free the segments of this attempt: nothing that only they hold has been acknowledged as durable.
      for (const { file } of this.#live.splice(this.#keptLength)) this.#free.push(file);
      throw error;
    }
  }

  /** The segments that the next start would read. */
  get parts(): readonly (SegmentPart & { readonly isLost: boolean })[] {
    return this.#live.map((live) => ({
      file: live.file,
      length: live.flushedLength,
      isLost: live.file.isLost(),
      isNeeded: () => this.#live.includes(live),
    }));
  }

  /** Truncates the files that have been free since the last call, but for two. Throws the system's error. */
  release(): void {
    this.#free = largestFirst(this.#free);
    for (const [index, file] of this.#free.entries())
      if (this.#unused.has(file)) this.#files.release(file, index < RESERVED);
    this.#unused = new Set(this.#free);
  }

  /** Makes the next commit begin a new segment. */
  endSegment(): void {
    this.#ended = this.#last;
  }

  close(): void {
    this.#writer.close();
    this.#files.close();
    this.marks.close();
  }

  get #last(): Live {
    const last = this.#live.at(-1);
    invariant(last, 'a segment has begun');
    return last;
  }

  /** How many segments are known to be on disk. */
  get #keptLength(): number {
    return this.#live.findLastIndex(({ number }) => number <= this.#flushed.number) + 1;
  }

  #beginAgain(): void {
    for (const live of this.#live.splice(this.#keptLength)) {
      const isEmpty = live.isOnward && live.after === this.#sequence;
      if (isEmpty) this.#free.push(live.file);
      else this.#outdated.push(live);
    }
    this.#unflushed.clear();
    const { sequence: after, number: previous } = this.#flushed;
    this.#beginSegment({ previous, after }, this.#young, false);
  }

  #beginSegment(
    place: Pick<WalHeader, 'previous' | 'after'>,
    young: readonly Young[],
    isOnward: boolean,
  ): void {
    const [logStart, logEnd] = this.#records.log;
    const puts = young.map(({ put }) => put).filter(({ key }) => nameOf(key) >= logStart);
    const [first] = puts;
    const youngStart = first === undefined ? logEnd : nameOf(first.key);
    const head: WalHeader = {
      ...place,
      number: (this.#number += 1),
      isBehindFlush: place.after === this.#flushed.sequence,
      log: [logStart, this.#live.length === 0 ? logStart : youngStart],
    };
    this.#generation = this.#options.platform.randomBytes(GENERATION_BYTES);
    const about = { sequence: this.#sequence, generation: this.#generation };
    const pieces = encodeHead(head, [...this.#records.small(), ...puts], about);
    this.#free = this.#free.filter((free) => !free.isLost());
    const file = this.#free.shift() ?? this.#files.make(false);
    this.#unused.delete(file);
    this.#live.push({
      number: head.number,
      file,
      after: this.#sequence,
      isOnward,
      logEnd,
      length: 0,
      flushedLength: 0,
    });
    this.#position = 0;
    try {
      this.#files.shorten(file);
      this.#write(pieces);
    } catch (error) {
      this.#live.pop();
      this.#unflushed.delete(file);
      this.#free.push(file);
      throw error;
    }
    this.#headBytes = this.#position;
  }

  #write(pieces: readonly Buffer[]): void {
    const { file } = this.#last;
    this.#unflushed.add(file);
    const end = this.#writer.write(file, pieces, this.#position);
    this.#writtenBytes += end - this.#position;
    this.#position = this.#last.length = end;
  }

  #startFlush(): Flush {
    const files = [...this.#unflushed];
    const written = this.#live.filter(({ file }) => this.#unflushed.has(file));
    this.#unflushed.clear();
    const [logStart] = this.#records.log;
    return {
      files,
      lengths: written.map((live) => [live, live.length]),
      sequence: this.#sequence,
      number: this.#last.number,
      logStart,
      bytes: this.#writtenBytes,
    };
  }

  #endFlush({ sequence, number, logStart, bytes, lengths }: Flush): void {
    for (const [live, length] of lengths) live.flushedLength = length;
    this.#flushed = { sequence, number };
    this.marks.noteLog(this.#flushed);
    this.#isFlushNoted = false;
    this.#flushedBytes = bytes;
    this.#young = this.#young.filter((young) => young.sequence > sequence);
    addAll(
      this.#free,
      this.#outdated.splice(0).map(({ file }) => file),
    );
    for (let [oldest] = this.#live; oldest !== undefined; [oldest] = this.#live) {
      if (oldest.number >= number || oldest.logEnd > logStart) return;
      this.#free.push(oldest.file);
      this.#live.shift();
    }
  }
}
