/**
 * A snapshot that can stay open for hours. LMDB reuses no pages while an old read transaction (a *view*) is open. So
 * the snapshot keeps switching to the newest view, and saves the old values of changed keys as *before-images*:
 *
 *     a commit is on disk ─► open a new view ─► copy the changed keys from the old view ─► close the old view
 *
 * Invariant: a key's value in the snapshot is its before-image if it has one, and otherwise its value in the current
 * view. This always holds, since the view is switched only after every needed key that changed has its image. So
 * commits never wait for the snapshot.
 */
import { Bug } from '../../common/invariant.ts';
import type { RangeLimit, StoredRecord } from '../../common/store/ordered-store.ts';
import { runTask, type Task, until } from '../../common/task.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { KeyHeadReader } from '../integrity/key-heads.ts';
import type { StorageLimits } from '../limits.ts';
import { type EventLoop, nextTurn } from '../platform.ts';
import type { LongSnapshot, StoreSnapshot } from '../table-store.ts';
import { ImagedReads, imageOf, Interrupted, type Reads } from './imaged-reads.ts';

/** The before-images of one snapshot (`io/image-file.ts`). */
export interface Images extends Reads {
  has(key: Buffer): boolean;
  /** Adds images, and waits until they are readable. */
  add(images: readonly StoredRecord[]): Task;
  close(): Task;
}

export interface SnapshotSource {
  readonly loop: EventLoop;
  readonly limits: StorageLimits;
  readonly openImages: () => Images;
  /** Opens a view of the store's present version. */
  readonly view: () => StoreSnapshot;
  readonly isStoreClosed: () => boolean;
  readonly isNeeded: (key: Buffer) => boolean;
  /** Called when the snapshot and its file of images are closed. */
  readonly onEnd: () => void;
}

export class MovingSnapshot implements LongSnapshot {
  failure: string | undefined;
  readonly #source: SnapshotSource;
  readonly #reads = new ImagedReads(() => ({
    version: this.#view,
    images: this.#images && this.#guarded(this.#images),
  }));
  #view: StoreSnapshot;
  #images: Images | undefined;
  /** The newest view, and the changed keys up to that view that are still queued for saving their images. */
  #next: { readonly view: StoreSnapshot; readonly changed: readonly Uint8Array[] } | undefined;
  #backlogBytes = 0;
  #isWorking = false;
  #isClosed = false;

  constructor(source: SnapshotSource) {
    this.#source = source;
    this.#view = source.view();
  }

  /** Whether the snapshot has followed all commits so far. */
  get isIdle(): boolean {
    return !this.#isWorking;
  }

  get(key: Buffer): Buffer | undefined {
    return this.#reads.get(key);
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    return this.#reads.range(from, to, limit);
  }

  attempt<Result>(read: () => Result): Result | undefined {
    return this.#reads.attempt(read);
  }

  /** Call after each transaction. `heads` lists the keys that it changed (`key-heads.ts`). */
  follow(heads: Uint8Array): void {
    if (this.#isOver || this.#backlogBytes > this.#source.limits.imageBacklogBytesMax) return;
    const before = this.#next;
    this.#next = { view: this.#source.view(), changed: [...(before?.changed ?? []), heads] };
    this.#backlogBytes += heads.length;
    before?.view.close();
    if (!this.#isWorking) runTask(this.#work());
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#view.close();
    if (!this.#isWorking) runTask(this.#work());
  }

  /** Moves on to the newest version, and closes the images if the snapshot is closed. */
  *#work(): Task {
    this.#isWorking = true;
    yield* until((resolve) => this.#source.loop.soon(resolve));
    while (this.#next !== undefined) yield* this.#moveOn();
    this.#isWorking = false;
    if (!this.#isClosed) return;
    if (this.#images !== undefined) yield* this.#images.close();
    this.#source.onEnd();
  }

  /** Wraps reads of the image file, so that an error fails only this snapshot, not the store. */
  #guarded(images: Reads): Reads {
    const reading = <Result>(read: () => Result): Result => {
      try {
        return read();
      } catch (error) {
        if (error instanceof Bug) throw error;
        this.failure = messageOf(error);
        throw new Interrupted();
      }
    };
    return {
      get: (key) => reading(() => images.get(key)),
      range: (from, to, limit) => reading(() => images.range(from, to, limit)),
    };
  }

  get #isOver(): boolean {
    return this.#isClosed || this.#source.isStoreClosed() || this.failure !== undefined;
  }

  *#moveOn(): Task {
    const next = this.#next;
    if (next === undefined) return;
    this.#next = undefined;
    // Above the backlog limit, `follow` ignores commits, so their keys get no before-images. The snapshot must never
    // move past such a commit, so the counter then stays above the limit for good.
    if (this.#backlogBytes <= this.#source.limits.imageBacklogBytesMax) this.#backlogBytes = 0;
    let unused = next.view;
    try {
      for (const heads of next.changed) yield* this.#saveImages(new KeyHeadReader(heads));
      if (!this.#isOver) {
        unused = this.#view;
        this.#view = next.view;
      }
    } catch (error) {
      if (error instanceof Bug) throw error;
      this.failure = messageOf(error);
    } finally {
      unused.close();
    }
  }

  *#saveImages(keys: KeyHeadReader): Task {
    while (!this.#isOver && keys.to < keys.bytes.length) {
      const images = this.#nextImages(keys);
      yield* images.length === 0
        ? nextTurn(this.#source.loop)
        : (this.#images ??= this.#source.openImages()).add(images);
    }
  }

  #nextImages(keys: KeyHeadReader): readonly StoredRecord[] {
    const { imageSlice } = this.#source.limits;
    const images: StoredRecord[] = [];
    for (
      let count = 0, bytes = 0;
      count < imageSlice.keys && bytes < imageSlice.bytes && keys.next();
      count += 1
    ) {
      const key = keys.bytes.subarray(keys.from, keys.to);
      if (!this.#source.isNeeded(key) || this.#images?.has(key) === true) continue;
      const value = imageOf(this.#view.get(key));
      images.push({ key, value });
      bytes += value.length;
    }
    return images;
  }
}
