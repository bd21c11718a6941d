/**
 * A snapshot that lasts for hours. LMDB reuses no page while an old read transaction is open, so this one moves on:
 *
 *     a commit is on disk ─► a view of the new version ─► what it changed is copied from the old view ─► that one is closed
 *
 * Invariant: the snapshot is its view, except where it has an image. That holds at every moment, since images are taken from the
 * view, and the next view counts only when every needed key in which it differs has one. So commits never wait for this.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';

import { Bug } from '../../../common/invariant.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { KeyHeadReader } from '../../integrity/key-heads.ts';
import type {
  LongSnapshot,
  RangeLimit,
  StoredRecord,
  StoreSnapshot,
} from '../../../common/store/ordered-store.ts';
import { ImagedReads, imageOf, Interrupted, type Reads } from '../imaged-reads.ts';
import { ImageFile } from './image-file.ts';

/** What is copied in one turn of the event loop. */
const SLICE = { keys: 1_024, bytes: 4 << 20 };

/** Of keys that wait for their images. Beyond that it stays at its view, and the store's file grows instead. */
const BACKLOG_BYTES_MAX = 64 << 20;

export interface SnapshotSource {
  readonly dir: string;
  /** Of the present version. */
  readonly view: () => StoreSnapshot;
  readonly isStoreClosed: () => boolean;
  readonly isNeeded: (key: Buffer) => boolean;
  /** Its file is closed. */
  readonly onEnd: () => void;
}

export class MovingSnapshot implements LongSnapshot {
  failure: string | undefined;
  /** Resolves when it has done all that it was told. */
  settled: Promise<void> = Promise.resolve();
  readonly #source: SnapshotSource;
  readonly #reads = new ImagedReads(() => ({
    version: this.#view,
    images: this.#images && this.#guarded(this.#images),
  }));
  #view: StoreSnapshot;
  #images: ImageFile | undefined;
  /** The newest version, and the keys of the commits up to it that nothing is being done about yet. */
  #next: { readonly view: StoreSnapshot; readonly changed: readonly Uint8Array[] } | undefined;
  #backlogBytes = 0;
  #isClosed = false;

  constructor(source: SnapshotSource) {
    this.#source = source;
    this.#view = source.view();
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

  /** `heads`: the keys of the transaction that has just ended. */
  follow(heads: Uint8Array): void {
    if (this.#isOver || this.#backlogBytes > BACKLOG_BYTES_MAX) return;
    const before = this.#next;
    this.#next = { view: this.#source.view(), changed: [...(before?.changed ?? []), heads] };
    this.#backlogBytes += heads.length;
    before?.view.close();
    if (before === undefined) this.settled = this.settled.then(() => this.#moveOn());
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#view.close();
    this.settled = this.settled.then(() => this.#images?.close()).then(this.#source.onEnd);
  }

  /** An error of that file says nothing about the store. */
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

  async #moveOn(): Promise<void> {
    const next = this.#next;
    if (next === undefined) return;
    this.#next = undefined;
    // Once a commit was left out, no later version may count.
    if (this.#backlogBytes <= BACKLOG_BYTES_MAX) this.#backlogBytes = 0;
    let unused = next.view;
    try {
      for (const heads of next.changed) await this.#saveImages(new KeyHeadReader(heads));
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

  async #saveImages(keys: KeyHeadReader): Promise<void> {
    while (!this.#isOver && keys.to < keys.bytes.length) {
      const images = this.#nextImages(keys);
      await (images.length === 0
        ? nextTurn()
        : (this.#images ??= new ImageFile(this.#source.dir)).add(images));
    }
  }

  #nextImages(keys: KeyHeadReader): readonly StoredRecord[] {
    const images: StoredRecord[] = [];
    for (let count = 0, bytes = 0; count < SLICE.keys && bytes < SLICE.bytes && keys.next(); count += 1) {
      const key = keys.bytes.subarray(keys.from, keys.to);
      if (!this.#source.isNeeded(key) || this.#images?.has(key) === true) continue;
      const value = imageOf(this.#view.get(key));
      images.push({ key, value });
      bytes += value.length;
    }
    return images;
  }
}
