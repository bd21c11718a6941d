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

/** An index is at rest after so long without a write. It may then be saved once without waiting for the pause of saves. */
const REST_MS = 2_000;

export class IndexCache {
  saved: SavedIndexes | undefined;
  readonly #graphs: GraphKeeper;
  readonly #context: CacheContext;
  readonly #saves = new TimeShare('indexCache');
  /** For each index, its count of writes at the last review, and when it will be at rest if that stays. */
  readonly #rests = new WeakMap<SearchIndex, { readonly writes: number; readonly atMs: number }>();
  #subject: Subject | undefined;
  #isBusy = false;
  #isGraphing = false;
  /** Whether the folder may have files that nothing needs. */
  #hasGarbage = false;
  #hasFollowed = false;
  #reviewAt = -Infinity;
  #graphsReviewAt = -Infinity;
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
    const task = this.#isBusy ? undefined : this.#nextTask(isReview, nowMs);
    if (task === undefined) return;
    this.#isBusy = true;
    runTask(task, undefined, () => (this.#isBusy = false));
  }

  /** Works on the graphs of the subject's indexes, and of vector sets. */
  tendGraphs(): void {
    const nowMs = this.#context.clock();
    if (this.#isGraphing || nowMs < this.#graphsReviewAt) return;
    this.#graphsReviewAt = nowMs + this.#context.limits().reviewMs;
    const task = this.#graphs.next(this.#subject?.manager);
    if (task === undefined) return;
    this.#isGraphing = true;
    runTask(task, undefined, () => {
      this.#isGraphing = false;
      this.#hasGarbage = true;
      this.#reviewAt = this.#graphsReviewAt = -Infinity;
    });
  }

  noteGarbage(): void {
    this.#hasGarbage = true;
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
    if (nowMs < this.#pausedUntil) return [];
    const isPaused = this.#saves.pauseMs(nowMs) > 0;
    const indexes = this.#subject?.manager.oldestFirst ?? [];
    return indexes.filter(
      (index) => (this.#isAtRest(index, nowMs) || !isPaused) && this.saved?.isSaveDue(index),
    );
  }

  #isAtRest(index: SearchIndex, nowMs: number): boolean {
    const rest = this.#rests.get(index);
    if (rest?.writes === index.writes) return nowMs >= rest.atMs;
    this.#rests.set(index, { writes: index.writes, atMs: nowMs + REST_MS });
    return false;
  }

  *#load(subject: Subject): Task {
    this.saved = new SavedIndexes(this.#context, subject);
    yield* this.saved.load();
    this.#reviewAt = this.#graphsReviewAt = -Infinity;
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
    for (const index of due) {
      if (clock() - beganAt >= ROUND_MS || this.saved !== saved) break;
      this.#rests.set(index, { writes: index.writes, atMs: Infinity });
      yield* saved.save(index);
    }
    // A new charge would replace a pause that is still owed.
    if (due.length > 0 && this.#saves.pauseMs(beganAt) === 0) this.#saves.charge(beganAt, clock());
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
    const ofSets = this.#context.vectorSets()?.graphs.flatMap(({ all }) => all.map(({ file }) => file.name));
    const needed = new Set([this.saved?.fileNames, graphs, ofSets, this.#graphs.building].flat());
    for (const name of names) if (!needed.has(name)) yield* files.remove(name);
  }
}
