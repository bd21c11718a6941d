/**
 * The saved indexes of one table, or of a ring's slave (protocol, Q20). One task at a time works on their files.
 *
 *     load     manifest ─► the log behind its origin ─► each index: image, lists, unlisted keys ─► ends the build
 *     save     an index that has no file, or many changes ─► a new file with its image
 *     commit   the keys that have changed ─► a list behind each image ─► a new manifest
 *
 * The builds begin as if there were no files, so nothing ever waits for the disk.
 */
import { sha1 } from '../../../common/util/sha1.ts';
import type { Task } from '../../../common/task.ts';
import type { SearchIndex } from '../../../redis/search/index/search-index.ts';
import { IMAGE_FORMAT } from '../../../redis/search/structures/image.ts';
import { attempt, type CacheContext, type Recovery, type Subject } from './cache-context.ts';
import { CacheFailure } from './cache-files.ts';
import type { Origin } from './log-origin.ts';
import { type Manifest, manifestNameOf, manifestNumbersIn, readManifest, writeManifest } from './manifest.ts';
import { SavedIndex, type Unlisted } from './saved-index.ts';

/** Changed keys are listed in the files once they take this much memory. */
const UNLISTED_BYTES = 1 << 20;

/** An index is not saved while more keys than this are stale, since it is about to change anyway. */
const BACKLOG_MAX = 32_768;

const NOT_LOADED = 'the saved search indexes are not used, and are built anew';

export class SavedIndexes {
  /** The number of indexes whose builds were ended by their files. */
  loads = 0;
  readonly #context: CacheContext;
  readonly #subject: Subject;
  readonly #identity: string;
  readonly #saved = new Map<SearchIndex, SavedIndex>();
  readonly #unlisted: Unlisted = { bytes: 0 };
  #manifestNumber = 0;
  /** Undefined if the last manifest does not list exactly the files in `#saved`. */
  #origins: readonly Origin[] | undefined;
  #recovery: Recovery | undefined;

  constructor(context: CacheContext, subject: Subject) {
    this.#context = context;
    this.#subject = subject;
    this.#identity = [IMAGE_FORMAT, context.version, context.store, subject.identity].join();
  }

  get fileNames(): readonly string[] {
    const listed = [...this.#saved.values()].flatMap(({ listed: { end, graphs } }) => [end.name, ...graphs]);
    return listed.length === 0 ? [] : [manifestNameOf(this.#manifestNumber), ...listed];
  }

  get isCommitDue(): boolean {
    if (this.#saved.size === 0) return false;
    const subject = this.#subject;
    const isDue =
      this.#origins === undefined || this.#unlisted.bytes >= UNLISTED_BYTES || subject.isAging(this.#origins);
    return isDue && subject.origins() !== undefined;
  }

  /** Forgets the files of indexes that were dropped or reset. Returns whether there were any. */
  prune(): boolean {
    const { size } = this.#saved;
    for (const [index, saved] of this.#saved) if (!saved.isValid) this.#forget(index);
    return this.#saved.size < size;
  }

  /** Forgets the files that somebody has deleted, so that their indexes are saved again. */
  forgetUnless(names: ReadonlySet<string>): void {
    for (const [index, { listed }] of this.#saved) if (!names.has(listed.end.name)) this.#forget(index);
  }

  close(): void {
    for (const index of this.#saved.keys()) this.#forget(index);
  }

  isSaveDue(index: SearchIndex): boolean {
    const { segment, isEstablished, broken } = index;
    // The next start builds an index that has skipped its scan, and so gives it the older documents.
    if (index.isPartial) return false;
    if (!isEstablished || broken !== undefined || segment.isAdding || segment.backlog > BACKLOG_MAX)
      return false;
    return this.#saved.get(index)?.isOutdated(this.#context.limits().savedChanges) !== false;
  }

  *load(): Task {
    const context = this.#context;
    yield* attempt(context, NOT_LOADED, this.#readManifest());
    // A small index should not wait for a large one.
    for (const [index, saved] of [...this.#saved].sort(([, a], [, b]) => a.listed.bytes - b.listed.bytes)) {
      const loaded = yield* attempt(context, NOT_LOADED, this.#load(saved));
      if (loaded?.result === true) this.loads += 1;
      else this.#forget(index);
    }
  }

  *save(index: SearchIndex): Task {
    const { files, newName } = this.#context;
    if (!(yield* files.hasRoom(index.segment.memory.bytes)) || !this.isSaveDue(index)) return;
    this.#forget(index);
    const { saved, image } = SavedIndex.of(index, newName('index'), this.#unlisted);
    this.#saved.set(index, saved);
    yield* saved.write(files, image);
  }

  /** The origin and all lists are taken at one moment. After an error the files are useless, and must be `close`d. */
  *commit(): Task {
    const { files } = this.#context;
    this.prune();
    const origins = this.#subject.origins();
    if (origins === undefined || this.#saved.size === 0 || !this.#subject.isCurrent()) return;
    const lists = [...this.#saved.values()].map((saved) => ({ saved, list: saved.takeList() }));
    for (const { saved, list } of lists) if (list !== undefined) yield* saved.write(files, list);
    const indexes = lists.map(({ saved }) => saved.listed);
    yield* writeManifest(files, (this.#manifestNumber += 1), { identity: this.#identity, origins, indexes });
    this.#origins = origins;
  }

  *#load(saved: SavedIndex): Task<boolean> {
    const isLoaded = yield* saved.load(this.#context.files, this.#subject.manager);
    if (isLoaded) this.#recovery?.onLoaded?.();
    return isLoaded;
  }

  *#readManifest(): Task {
    const numbers = manifestNumbersIn(yield* this.#context.files.names());
    this.#manifestNumber = numbers[0] ?? 0;
    const manifest = yield* readManifest(this.#context.files, numbers);
    if (manifest === undefined || !this.#subject.isCurrent()) return;
    if (manifest.identity !== this.#identity)
      throw new CacheFailure('they are of another version, store or database');
    this.#admit(manifest);
    const subject = this.#subject;
    this.#recovery = subject.visitChanges(manifest.origins, (name, isCollection) => {
      for (const index of subject.manager.covering(name)) index.onChange?.(name, isCollection);
    });
    if (this.#recovery !== undefined) return;
    this.close();
    throw new CacheFailure('the log does not have the changes since they were saved');
  }

  /** Chooses the oldest indexes that fit in memory, as far as their schemas are unchanged. */
  #admit({ indexes }: Manifest): void {
    const { manager } = this.#subject;
    const byName = new Map(indexes.map((listed) => [listed.name, listed]));
    let room = manager.freeBytes;
    for (const index of manager.oldestFirst) {
      const listed = byName.get(index.schema.name);
      if (listed?.schema !== sha1(index.layout) || listed.bytes > room || index.unloaded !== undefined)
        continue;
      room -= listed.bytes;
      this.#saved.set(index, new SavedIndex(index, listed, this.#unlisted));
    }
  }

  #forget(index: SearchIndex): void {
    this.#saved.get(index)?.close();
    this.#saved.delete(index);
    this.#origins = undefined;
  }
}
