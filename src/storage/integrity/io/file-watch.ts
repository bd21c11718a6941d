/**
 * Looks now and then whether the next start would find a store's files whole (I14).
 *
 * A new segment has all small records again. So a damaged one is mended by beginning another. If it holds records of the
 * log, the store's user is asked to delete them. It is damage only if they are still there at the next check.
 */
import { type Part, SegmentCheck } from '../../wal/io/segment-check.ts';
import type { SegmentLog } from '../../wal/io/segment-log.ts';

export interface Watched {
  readonly log: Pick<SegmentLog, 'parts' | 'endSegment' | 'marks'>;
  checkTables(): void;
  /** Only whether their file still has its name. */
  checkName(): void;
  /** Commits nothing, and resolves when that is on disk. */
  flush(): Promise<void>;
  logDamaged(why: string): void;
  damaged(why: string): void;
  failed(error: unknown): void;
}

/** The time for a checkpoint of all tables, on a slow disk. */
const DELETING_MS = 10_000;

/** A deleted directory takes writes as before, and each counts as a copy on disk. To look costs two system calls. */
const NAME_EVERY_MS = 1_000;

export class FileWatch {
  readonly #store: Watched;
  readonly #everyMs: number | undefined;
  readonly #segments = new SegmentCheck();
  #timer: NodeJS.Timeout | undefined;
  readonly #nameTimer: NodeJS.Timeout | undefined;
  #isStopped = false;
  /** Damaged segments whose records are to be deleted before the next check. */
  readonly #damaged: { readonly part: Part; readonly why: string }[] = [];
  #hasGivenUp = false;

  constructor(store: Watched, everyMs: number | undefined) {
    this.#store = store;
    this.#everyMs = everyMs;
    if (everyMs !== undefined) this.#nameTimer = setInterval(() => this.#checkName(), NAME_EVERY_MS).unref();
    this.#schedule();
  }

  async check(): Promise<void> {
    if (this.#isStopped) return;
    const { log } = this.#store;
    this.#store.checkTables();
    log.marks.renew();
    await this.#reportNeeded();
    for (const { isLost, ...found } of log.parts) {
      const part = { ...found, isNeeded: () => !this.#isStopped && found.isNeeded() };
      if (isLost) await this.#mend(part, 'was deleted or replaced');
      else if (await this.#segments.isDamaged(part)) await this.#mend(part, 'is damaged');
    }
  }

  /** Resolves when the files may be closed. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    clearInterval(this.#nameTimer);
    await this.#segments.idle;
  }

  #checkName(): void {
    try {
      this.#store.checkName();
    } catch (error) {
      clearInterval(this.#nameTimer);
      this.#store.failed(error);
    }
  }

  async #mend(part: Part, what: string): Promise<void> {
    if (!part.isNeeded()) return;
    this.#store.log.endSegment();
    await this.#store.flush();
    if (!part.isNeeded() || this.#hasGivenUp) return;
    const why = `a file of the write-ahead log ${what}`;
    this.#damaged.push({ part, why });
    this.#store.logDamaged(why);
  }

  async #reportNeeded(): Promise<void> {
    if (this.#damaged.length === 0) return;
    // A segment is free only after a flush that began behind the deletion.
    await this.#store.flush();
    const needed = this.#damaged.splice(0).find(({ part }) => part.isNeeded());
    if (needed === undefined) return;
    this.#hasGivenUp = true;
    this.#store.damaged(needed.why);
  }

  #schedule(): void {
    if (this.#isStopped || this.#everyMs === undefined) return;
    const run = (): void => {
      this.check().then(
        () => this.#schedule(),
        (error: unknown) => this.#store.failed(error),
      );
    };
    this.#timer = setTimeout(run, this.#damaged.length > 0 ? DELETING_MS : this.#everyMs).unref();
  }
}
