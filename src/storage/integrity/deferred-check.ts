/**
 * The integrity check of tables that are too large to check at startup. A thread checks a snapshot, and builds the
 * in-memory key index, while the store is in use (I16).
 *
 *     the version at the start is held ─► its pages, records and keys are read ─► the index catches up ─► over
 *                 └── too much was written meanwhile ──────────────────────────── without an index ────► over
 *
 * Invariant: the key index is handed over between transactions, and reflects all finished transactions.
 */
import { Deque } from '../../common/util/deque.ts';
import { runTask, type Task } from '../../common/task.ts';
import type { CheckedFile, RunningCheck, StartCheck } from '../lmdb/lmdb.ts';
import { pause } from '../platform.ts';
import type { DeferredCheck } from '../table-store.ts';
import { inSlices, type Pacing } from './in-slices.ts';
import { KeyIndex } from './key-index.ts';
import type { CheckReply } from './table-check.ts';

/**
 * LMDB reuses no pages while the snapshot is held. The check is abandoned if the file grows by more than this, or by a
 * tenth if that is more.
 */
const GROWTH_BYTES_MAX = 2 * 2 ** 30;

/**
 * The minimum growth allowance. The file's free pages are deducted from the allowance, so that the file does not grow
 * again with every restart. A minimum remains because a large value may not fit into any run of free pages.
 */
const GROWTH_BYTES_MIN = 128 << 20;

const WRITING_PAUSE_MS = 2;

export interface CheckOptions extends Pacing {
  readonly start: StartCheck;
  /** The random seed of the key index's hash function. */
  readonly random: Buffer;
  /** Called when the check is over. `trouble` says why it was given up, if it was. */
  readonly onOver: (trouble: string | undefined) => void;
}

export interface Checked {
  readonly file: Pick<CheckedFile, 'meta' | 'reusableBytes'>;
  /** Keeps the file's present version from being overwritten. */
  readonly view: { close(): void };
  isWriting(): boolean;
  damaged(why: string): void;
  /**
   * Called when the check is over, so that reads may use LMDB's memory map. `index` is undefined if no key index was
   * built.
   */
  checked(index: KeyIndex | undefined): void;
}

export class BackgroundCheck implements DeferredCheck {
  isOver = false;
  #audit: unknown;
  readonly #options: CheckOptions;
  readonly #tables: Checked;
  readonly #lastPageMax: number;
  /** The keys written since the version that is being checked (`key-heads.ts`). */
  readonly #backlog = new Deque<Uint8Array>();
  #backlogBytes = 0;
  readonly #thread: RunningCheck;
  #isReading = true;

  constructor(options: CheckOptions, tables: Checked) {
    const { start, random, limits } = options;
    const { meta, reusableBytes } = tables.file;
    this.#options = options;
    this.#tables = tables;
    const growthBytes = Math.max(GROWTH_BYTES_MAX, (meta.lastPage * meta.pageSize) / 10) - reusableBytes;
    this.#lastPageMax = meta.lastPage + Math.max(GROWTH_BYTES_MIN, growthBytes) / meta.pageSize;
    this.#thread = start({ random, indexBytesMax: limits.indexBytesMax }, (reply) => this.#onReply(reply));
  }

  takeAudit(): unknown {
    const audit = this.#audit;
    this.#audit = undefined;
    return audit;
  }

  /** Queues the keys written by a finished transaction, to be added to the index later. */
  noteWritten(heads: () => Uint8Array): void {
    if (this.isOver) return;
    // Copy the keys, since they may lie in a larger buffer.
    const copy = new Uint8Array(heads());
    this.#backlog.push(copy);
    this.#backlogBytes += copy.length;
    const hasGrown = this.#isReading && this.#tables.file.meta.lastPage > this.#lastPageMax;
    if (hasGrown || this.#backlogBytes > this.#options.limits.checkBacklogBytesMax)
      this.#giveUp('too much was written meanwhile');
  }

  /** Stops the check, and waits until the thread no longer uses the file. */
  *stop(): Task {
    this.#end();
    yield* this.#thread.stop();
  }

  #onReply(reply: CheckReply): void {
    if (this.isOver) return;
    if (reply.kind === 'failed') return this.#giveUp(reply.why);
    if (reply.kind === 'damaged') return this.#tables.damaged(reply.why);
    this.#release();
    this.#audit = reply.audit;
    const { random, limits } = this.#options;
    if (reply.shards === undefined) this.#finish(undefined);
    else runTask(this.#catchUp(new KeyIndex(random, limits.indexBytesMax, reply.shards)));
  }

  *#catchUp(index: KeyIndex): Task {
    while (!this.isOver) {
      const heads = this.#backlog.shift();
      this.#backlogBytes -= heads?.length ?? 0;
      if (heads !== undefined) yield* inSlices(this.#options, heads, (one) => index.note(one));
      else if (this.#tables.isWriting())
        yield* pause(this.#options.platform.loop, WRITING_PAUSE_MS, 'background');
      else this.#finish(index);
    }
  }

  #giveUp(why: string): void {
    if (this.isOver) return;
    runTask(this.#thread.stop());
    this.#finish(undefined, why);
  }

  #finish(index: KeyIndex | undefined, trouble?: string): void {
    this.#end();
    this.#tables.checked(index);
    this.#options.onOver(trouble);
  }

  #end(): void {
    this.isOver = true;
    this.#backlog.clear();
    this.#release();
  }

  #release(): void {
    if (this.#isReading) this.#tables.view.close();
    this.#isReading = false;
  }
}
