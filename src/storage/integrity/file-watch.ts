/**
 * Periodically checks that a store's files are intact, so that a restart would succeed (I14).
 *
 * The WAL holds log records, which are needed only for recovery, and small records, which are also kept in memory
 * (`wal/records.ts`). Each new WAL segment starts with a copy of all small records, so starting a new segment repairs
 * damage to those. If a damaged segment also holds log records, the store's user is asked to checkpoint and delete
 * them. Damage is reported only if they still exist at the next check.
 */
import { runTask, type Task } from '../../common/task.ts';
import type { EventLoop } from '../platform.ts';
import { type SegmentPart, SegmentCheck } from '../wal/segment-check.ts';
import type { SegmentLog } from '../wal/segment-log.ts';

export interface Watched {
  readonly log: Pick<SegmentLog, 'parts' | 'endSegment' | 'marks'>;
  checkTables(): void;
  /** Checks only that the tables' file was not deleted or replaced. */
  checkName(): void;
  /** Makes an empty commit, and ends when that is on disk. */
  flush(): Task;
  logDamaged(why: string): void;
  damaged(why: string): void;
  failed(error: unknown): void;
}

/**
 * How long the store's user has to delete damaged log records: enough for a checkpoint of all tables on a slow disk.
 */
const DELETING_MS = 10_000;

/**
 * How often to check that the file still exists, which costs two system calls. Writes to deleted files succeed, and
 * would count as durable.
 */
const NAME_EVERY_MS = 1_000;

export class FileWatch {
  readonly #store: Watched;
  readonly #everyMs: number | undefined;
  readonly #loop: EventLoop;
  readonly #segments: SegmentCheck;
  #cancelCheck: (() => void) | undefined;
  #cancelNameCheck: (() => void) | undefined;
  #isStopped = false;
  /** Damaged segments whose records are to be deleted before the next check. */
  readonly #damaged: { readonly part: SegmentPart; readonly why: string }[] = [];
  #hasGivenUp = false;

  constructor(store: Watched, loop: EventLoop, everyMs: number | undefined) {
    this.#store = store;
    this.#loop = loop;
    this.#segments = new SegmentCheck(loop);
    this.#everyMs = everyMs;
    if (everyMs !== undefined) this.#scheduleNameCheck();
    this.#schedule();
  }

  *check(): Task {
    if (this.#isStopped) return;
    const { log } = this.#store;
    this.#store.checkTables();
    log.marks.renew();
    yield* this.#reportNeeded();
    for (const { isLost, ...found } of log.parts) {
      const part = { ...found, isNeeded: () => !this.#isStopped && found.isNeeded() };
      if (isLost) yield* this.#mend(part, 'was deleted or replaced');
      else if (yield* this.#segments.isDamaged(part)) yield* this.#mend(part, 'is damaged');
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelCheck?.();
    this.#cancelNameCheck?.();
  }

  /** After `stop`, this ends when the files may be closed. */
  idle(): Task {
    return this.#segments.idle();
  }

  #scheduleNameCheck(): void {
    const run = (): void => {
      this.#scheduleNameCheck();
      try {
        this.#store.checkName();
      } catch (error) {
        this.#store.failed(error);
      }
    };
    this.#cancelNameCheck = this.#loop.after(NAME_EVERY_MS, run, 'background');
  }

  *#mend(part: SegmentPart, what: string): Task {
    if (!part.isNeeded()) return;
    this.#store.log.endSegment();
    yield* this.#store.flush();
    if (!part.isNeeded() || this.#hasGivenUp) return;
    const why = `a file of the write-ahead log ${what}`;
    this.#damaged.push({ part, why });
    this.#store.logDamaged(why);
  }

  *#reportNeeded(): Task {
    if (this.#damaged.length === 0) return;
    // A segment counts as needed until the deletion of its log records is durable, so flush first.
    yield* this.#store.flush();
    const needed = this.#damaged.splice(0).find(({ part }) => part.isNeeded());
    if (needed === undefined) return;
    this.#hasGivenUp = true;
    this.#store.damaged(needed.why);
  }

  #schedule(): void {
    if (this.#isStopped || this.#everyMs === undefined) return;
    const run = (): void =>
      runTask(
        this.check(),
        (error) => this.#store.failed(error),
        () => this.#schedule(),
      );
    const pauseMs = this.#damaged.length > 0 ? DELETING_MS : this.#everyMs;
    this.#cancelCheck = this.#loop.after(pauseMs, run, 'background');
  }
}
