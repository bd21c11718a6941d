/**
 * Looks now and then whether the next start would find a store's files whole (I14).
 *
 * A new segment has all small records again. So a damaged one is mended by beginning another, unless it holds records of
 * the log that are still needed.
 */
import { type Part, SegmentCheck } from './segment-check.ts';
import type { SegmentLog } from './segment-log.ts';

export interface Watched {
  readonly log: Pick<SegmentLog, 'parts' | 'endSegment' | 'marks'>;
  checkTables(): void;
  /** Commits nothing, and resolves when that is on disk. */
  flush(): Promise<void>;
  damaged(why: string): void;
  failed(error: unknown): void;
}

export class FileWatch {
  readonly #store: Watched;
  readonly #everyMs: number | undefined;
  readonly #segments = new SegmentCheck();
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(store: Watched, everyMs: number | undefined) {
    this.#store = store;
    this.#everyMs = everyMs;
    this.#schedule();
  }

  async check(): Promise<void> {
    if (this.#isStopped) return;
    const { log } = this.#store;
    this.#store.checkTables();
    log.marks.renew();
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
    await this.#segments.idle;
  }

  async #mend(part: Part, what: string): Promise<void> {
    if (!part.isNeeded()) return;
    this.#store.log.endSegment();
    await this.#store.flush();
    if (part.isNeeded()) this.#store.damaged(`a file of the write-ahead log ${what}`);
  }

  #schedule(): void {
    if (this.#isStopped || this.#everyMs === undefined) return;
    const run = (): void => {
      this.check().then(
        () => this.#schedule(),
        (error: unknown) => this.#store.failed(error),
      );
    };
    this.#timer = setTimeout(run, this.#everyMs).unref();
  }
}
