/**
 * Runs a group of jobs (such as checkpoints) in the store's worker thread. First all jobs do their reads; then all
 * write, in one transaction.
 *
 * This file does not know what the jobs do, nor how they get to the thread (`io/job-thread.ts`).
 */
import { KeyHeads } from '../integrity/key-heads.ts';
import { checkedMiss, mappedGet } from '../integrity/table-reads.ts';
import { type Paging, Prefetcher } from '../prefetch/prefetcher.ts';
import { readTogether } from '../prefetch/read-together.ts';
import type { JobProgram, Work, WritableTree } from '../table-store.ts';
import type { CheckedFile, JobReply, Trust } from './lmdb.ts';
import { FLAT, type Nesting, type Transactor, writeNested } from './nested-writes.ts';

/** LMDB as the thread sees it. */
export interface ThreadLmdb extends Transactor {
  readonly file: Pick<CheckedFile, 'tables' | 'meta' | 'refresh'>;
  readonly paging: Paging;
  readonly nesting: Nesting;
  /** Whether `malloc` may fail. */
  mayRefuseMemory(): boolean;
  /** The returned buffer is valid only until the next call. */
  get(key: Buffer): Buffer | undefined;
  /** Ends the read transaction, which would keep pages from being used again, and would not show later commits. */
  endRead(): void;
}

export class StoreJobs {
  readonly #program: JobProgram;
  readonly #lmdb: ThreadLmdb;
  readonly #prefetcher: Prefetcher;
  #plans: readonly unknown[] = [];
  #works: readonly Work[] = [];
  #isSuspect = false;

  constructor(lmdb: ThreadLmdb, program: JobProgram) {
    this.#lmdb = lmdb;
    this.#program = program;
    this.#prefetcher = new Prefetcher(lmdb, (read) => read());
  }

  read(plans: readonly unknown[], { hasIndex, isSuspect }: Trust): JobReply {
    const { file } = this.#lmdb;
    file.refresh();
    const heads = new KeyHeads();
    const get = (key: Buffer): Buffer | undefined => {
      const value = isSuspect ? undefined : mappedGet(this.#lmdb, key, file.tables);
      if (hasIndex) heads.add(key, value);
      return hasIndex ? value : (value ?? checkedMiss(file.tables, key, this.#program.isIntact));
    };
    this.#isSuspect = isSuspect;
    this.#plans = plans;
    this.#works = plans.map(this.#program.workOf);
    try {
      for (const work of this.#works)
        work.read({
          get,
          keys: (from, to) => file.tables.keys(from, to),
          expect: (keys) => this.#expect(keys),
        });
    } finally {
      this.#lmdb.endRead();
    }
    return { heads: heads.packed, results: this.#works.map(({ result }) => result) };
  }

  #expect(keys: () => readonly Buffer[]): void {
    const prefetcher = this.#prefetcher;
    prefetcher.noteDiskReads();
    if (!prefetcher.isCold) return;
    const { tables } = this.#lmdb.file;
    readTogether({ prefetch: (key) => prefetcher.start(key), get: (key) => tables.lookup(key, 0) }, keys());
  }

  write(): JobReply {
    const lmdb = this.#lmdb;
    const heads = new KeyHeads();
    const change = (key: Buffer, value?: Buffer): void => {
      if (this.#isSuspect) lmdb.file.tables.lookup(key, 0);
      lmdb.change(key, value);
      heads.add(key, value);
    };
    const nesting = lmdb.mayRefuseMemory() ? FLAT : lmdb.nesting;
    const writeAll = (tree: WritableTree): void => this.#works.forEach((work) => work.write(tree));
    writeNested({ transact: (write) => lmdb.transact(write), change }, writeAll, nesting);
    const garbage = this.#plans.flatMap(this.#program.memoryOf);
    this.#plans = [];
    this.#works = [];
    return { heads: heads.packed, garbage };
  }

  close(): void {
    this.#prefetcher.close();
  }
}
