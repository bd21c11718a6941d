/**
 * The check that a start leaves out for large tables. A thread does it while the store is in use (I16).
 *
 *     the version at the start is held ─► its pages, records and keys are read ─► the index catches up ─► over
 *                 └── too much was written meanwhile ──────────────────────────── without an index ────► over
 *
 * Invariant: the index that it hands over has every transaction that has ended, and none is under way then.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';

import { scaledToMemory } from '../../../common/memory-limit.ts';
import { Deque } from '../../../common/util/deque.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import type { LmdbFile } from '../../lmdb/io/lmdb-file.ts';
import { inSlices } from '../../lmdb/io/in-slices.ts';
import { KeyIndex, type Shards } from '../key-index.ts';
import type { Meta } from '../../lmdb/meta.ts';
import type { DeferredCheck } from '../../../common/store/ordered-store.ts';

/** LMDB reuses no page while the version is held. The file may grow by so much, or by a tenth. */
const GROWTH_BYTES_MAX = 2 * 2 ** 30;

/** Free pages count as growth, or each restart would add as much again. But a large value may fit into none of them. */
const GROWTH_BYTES_MIN = 128 << 20;

const BACKLOG_BYTES_MAX = 128 << 20;

const WRITING_PAUSE_MS = 2;

export interface CheckOrder {
  readonly kind: 'check';
  readonly dir: string;
  readonly fd: number;
  readonly meta: Meta;
  /** For the index. */
  readonly random: Uint8Array;
  readonly indexBytesMax: number;
}

export type CheckAnswer =
  { readonly damage: string } | { readonly shards: Shards | undefined; readonly audit: unknown };

export interface CheckOptions extends Pick<CheckOrder, 'dir' | 'random' | 'indexBytesMax'> {
  readonly program: URL;
  /** `trouble`: why it was given up. */
  readonly onOver: (trouble: string | undefined) => void;
}

export interface Checked {
  readonly file: Pick<LmdbFile, 'fd' | 'meta' | 'reusableBytes'>;
  /** Keeps the file's present version from being overwritten. */
  readonly view: { close(): void };
  isWriting(): boolean;
  damaged(why: string): void;
  /** From now on LMDB may read the tables. */
  checked(index: KeyIndex | undefined): void;
}

export class CheckThread implements DeferredCheck {
  isOver = false;
  #audit: unknown;
  readonly #options: CheckOptions;
  readonly #tables: Checked;
  readonly #lastPageMax: number;
  /** What was written since that version (`key-heads.ts`). */
  readonly #backlog = new Deque<Uint8Array>();
  #backlogBytes = 0;
  readonly #worker: Worker;
  #isReading = true;

  constructor(options: CheckOptions, tables: Checked) {
    const { program, dir, random, indexBytesMax } = options;
    const { fd, meta, reusableBytes } = tables.file;
    this.#options = options;
    this.#tables = tables;
    const growthBytes = Math.max(GROWTH_BYTES_MAX, (meta.lastPage * meta.pageSize) / 10) - reusableBytes;
    this.#lastPageMax = meta.lastPage + Math.max(GROWTH_BYTES_MIN, growthBytes) / meta.pageSize;
    const workerData: CheckOrder = { kind: 'check', dir, fd, meta, random, indexBytesMax };
    this.#worker = new Worker(program, { name: 'check', workerData });
    this.#worker.on('message', (answer: CheckAnswer) => this.#onAnswer(answer));
    this.#worker.on('error', (error) => this.#giveUp(messageOf(error)));
    this.#worker.unref();
  }

  takeAudit(): unknown {
    const audit = this.#audit;
    this.#audit = undefined;
    return audit;
  }

  /** A transaction has ended. */
  noteWritten(heads: () => Uint8Array): void {
    if (this.isOver) return;
    // A copy, since they may lie in a larger buffer.
    const copy = new Uint8Array(heads());
    this.#backlog.push(copy);
    this.#backlogBytes += copy.length;
    const hasGrown = this.#isReading && this.#tables.file.meta.lastPage > this.#lastPageMax;
    if (hasGrown || this.#backlogBytes > scaledToMemory(BACKLOG_BYTES_MAX))
      this.#giveUp('too much was written meanwhile');
  }

  /** Resolves when the thread uses the file no more. */
  async stop(): Promise<void> {
    this.#end();
    await this.#worker.terminate();
  }

  #onAnswer(answer: CheckAnswer): void {
    if (this.isOver) return;
    if ('damage' in answer) return this.#tables.damaged(answer.damage);
    this.#release();
    this.#audit = answer.audit;
    const { random, indexBytesMax } = this.#options;
    if (answer.shards === undefined) this.#finish(undefined);
    else void this.#catchUp(new KeyIndex(Buffer.from(random), indexBytesMax, answer.shards));
  }

  async #catchUp(index: KeyIndex): Promise<void> {
    while (!this.isOver) {
      const heads = this.#backlog.shift();
      this.#backlogBytes -= heads?.length ?? 0;
      if (heads !== undefined) await inSlices(heads, (one) => index.note(one));
      else if (this.#tables.isWriting()) await pause(WRITING_PAUSE_MS, undefined, { ref: false });
      else this.#finish(index);
    }
  }

  #giveUp(why: string): void {
    if (this.isOver) return;
    void this.#worker.terminate();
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
