/**
 * A slave's cache of search indexes: the files from which a start loads them, and the graphs of their vectors (protocol,
 * Q19 and Q20). The cache is never needed. So a failure only costs time, and on a full disk all files are deleted.
 *
 * Ticks begin its tasks, which then run between the slave's steps, as reads do. One task at a time loads, saves and
 * deletes files, and a second one works on graphs.
 */
import { TimeShare } from '../../../common/scheduler.ts';
import { runTask, type Task } from '../../../common/task.ts';
import { doublingPauseMs } from '../../../common/util/doubling-pause.ts';
import type { SearchIndex } from '../../../redis/search/index/search-index.ts';
import { attempt, type CacheContext, FAILURE_PAUSE, type Subject } from './cache-context.ts';
import { CacheFailure } from './cache-files.ts';
import { GraphKeeper } from './graph-keeper.ts';
import { graphFilesOf } from './saved-index.ts';
import { SavedIndexes } from './saved-indexes.ts';

/** No further index is saved once a round has taken this long, since the log moves on until its commit. */
const ROUND_MS = 200;

export class IndexCache {
  saved: SavedIndexes | undefined;
  readonly #graphs: GraphKeeper;
  readonly #context: CacheContext;
  readonly #saves = new TimeShare('indexCache');
  #subject: Subject | undefined;
  #isBusy = false;
  #isGraphing = false;
  /** Whether the folder may have files that nothing needs. */
  #hasGarbage = false;
  #hasFollowed = false;
  #reviewAt = -Infinity;
  #failures = 0;
  #pausedUntil = -Infinity;
  #givesUpAt: number | undefined;

  constructor(context: CacheContext) {
    this.#context = context;
    this.#graphs = new GraphKeeper(context);
  }

  /** `subject` is undefined if the slave has no indexes, or must give up their files. */
  tend(subject: Subject | undefined): void {
    if (subject?.manager !== this.#subject?.manager || !this.#hasFollowed) this.#follow(subject);
    if (subject === undefined && !this.#hasGarbage) return;
    const nowMs = this.#context.clock();
    const isReview = nowMs >= this.#reviewAt;
    if (isReview) this.#reviewAt = nowMs + this.#context.limits().reviewMs;
    if (isReview && !this.#isGraphing) this.#tendGraphs();
    const task = this.#isBusy ? undefined : this.#nextTask(isReview, nowMs);
    if (task === undefined) return;
    this.#isBusy = true;
    runTask(task, undefined, () => (this.#isBusy = false));
  }

  /** Deletes the files once this has been called for so long. */
  giveUpAfter(ms: number): void {
    const nowMs = this.#context.clock();
    if (nowMs >= (this.#givesUpAt ??= nowMs + ms)) this.tend(undefined);
  }

  #follow(subject: Subject | undefined): void {
    this.saved?.close();
    this.saved = undefined;
    this.#subject?.manager.dropGraphs();
    this.#subject = subject;
    this.#hasFollowed = this.#hasGarbage = true;
  }

  #tendGraphs(): void {
    const task = this.#subject && this.#graphs.next(this.#subject.manager);
    if (task === undefined) return;
    this.#isGraphing = true;
    runTask(task, undefined, () => {
      this.#isGraphing = false;
      this.#hasGarbage = true;
      this.#reviewAt = -Infinity;
    });
  }

  #nextTask(isReview: boolean, nowMs: number): Task | undefined {
    const subject = this.#subject;
    if (subject !== undefined && this.saved === undefined) return this.#load(subject);
    const { saved } = this;
    if (isReview && saved?.prune() === true) this.#hasGarbage = true;
    const due = isReview ? this.#dueSaves(nowMs) : [];
    const isDue = due.length > 0 || this.#hasGarbage || saved?.isCommitDue === true;
    return isDue ? this.#write(saved, due) : undefined;
  }

  #dueSaves(nowMs: number): readonly SearchIndex[] {
    if (nowMs < this.#pausedUntil || this.#saves.pauseMs(nowMs) > 0) return [];
    return this.#subject?.manager.oldestFirst.filter((index) => this.saved?.isSaveDue(index)) ?? [];
  }

  *#load(subject: Subject): Task {
    this.saved = new SavedIndexes(this.#context, subject);
    yield* this.saved.load();
    this.#reviewAt = -Infinity;
  }

  *#write(saved: SavedIndexes | undefined, due: readonly SearchIndex[]): Task {
    const context = this.#context;
    this.#hasGarbage = false;
    const written =
      saved && (yield* attempt(context, 'the search indexes are not saved', this.#round(saved, due)));
    if (saved !== undefined && written === undefined) {
      saved.close();
      this.#pausedUntil = context.clock() + doublingPauseMs(FAILURE_PAUSE, this.#failures);
      this.#failures += 1;
    } else if (due.length > 0) this.#failures = 0;
    yield* attempt(context, 'old files of search indexes remain', this.#removeGarbage());
  }

  *#round(saved: SavedIndexes, due: readonly SearchIndex[]): Task {
    const { clock, files } = this.#context;
    if (!(yield* files.hasRoom(0))) {
      this.#subject?.manager.dropGraphs();
      throw new CacheFailure('the disk is nearly full');
    }
    const beganAt = clock();
    for (const index of due)
      if (clock() - beganAt < ROUND_MS && this.saved === saved) yield* saved.save(index);
    if (due.length > 0) this.#saves.charge(beganAt, clock());
    if (saved.isCommitDue) yield* saved.commit();
  }

  *#removeGarbage(): Task {
    const { files } = this.#context;
    const names = yield* files.names();
    // The files are kept until the indexes have tried to load them.
    if (this.#subject !== undefined && this.saved === undefined) return;
    this.saved?.forgetUnless(new Set(names));
    const indexes = [...(this.#subject?.manager.byName.values() ?? [])];
    const graphs = indexes.flatMap(({ segments }) => segments.flatMap(graphFilesOf));
    const needed = new Set([...(this.saved?.fileNames ?? []), ...graphs, this.#graphs.building]);
    for (const name of names) if (!needed.has(name)) yield* files.remove(name);
  }
}
