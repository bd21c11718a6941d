/** The other end of `job-thread.ts`. It shares the LMDB environment that the main thread has opened, and writes only when asked. */
import { parentPort, workerData } from 'node:worker_threads';

import { open } from 'lmdb';

import { invariant } from '../../../common/invariant.ts';
import { mayRefuseMemory } from '../../../common/io/resources.ts';
import { noteProgressIn } from '../../../common/progress.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { KeyHeads } from '../../integrity/key-heads.ts';
import { FLAT, NESTED, writeNested } from '../nested-writes.ts';
import type { CheckOrder } from '../../integrity/io/check-thread.ts';
import { runCheck } from '../../integrity/io/check-worker.ts';
import type { Audit, StoredRecord, Work, WritableTree } from '../../../common/store/ordered-store.ts';
import { Prefetcher } from '../../prefetch/io/prefetcher.ts';
import { readTogether } from '../../prefetch/read-together.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import type { JobAnswer, JobFailure, JobWorkerData, ToJobWorker, Trust } from './job-thread.ts';
import { DATA, environmentOptions } from './lmdb-environment.ts';
import { LmdbFile } from './lmdb-file.ts';
import { checkedMiss, mappedGet } from '../../integrity/io/table-reads.ts';
import { ExitGuard } from './exit-guard.ts';

interface Program {
  readonly workOf: (plan: unknown) => Work;
  /** The memory of a plan. */
  readonly memoryOf: (plan: unknown) => readonly ArrayBuffer[];
  readonly isIntact: (record: StoredRecord) => boolean;
  readonly newAudit: () => Audit;
}

class Jobs {
  readonly #program: Program;
  readonly #guard: ExitGuard;
  readonly #root;
  readonly #tree;
  readonly #file: LmdbFile;
  readonly #prefetcher: Prefetcher;
  #plans: readonly unknown[] = [];
  #works: readonly Work[] = [];
  #isSuspect = false;

  constructor({ dir, fd, guard }: JobWorkerData, program: Program) {
    this.#file = new LmdbFile(dir, fd);
    // LMDB shares an environment only if it finds the same file. Otherwise it would make an empty one.
    this.#file.checkName();
    this.#prefetcher = new Prefetcher(this.#file, (read) => read());
    this.#guard = new ExitGuard(guard);
    this.#program = program;
    this.#root = this.#guard.during(() => open<Buffer, Buffer>(environmentOptions(dir)));
    this.#tree = this.#guard.during(() => this.#root.openDB<Buffer, Buffer>({ name: 'tables', ...DATA }));
  }

  read(plans: readonly unknown[], { hasIndex, isSuspect }: Trust): JobAnswer {
    const file = this.#file;
    file.refresh();
    const heads = new KeyHeads();
    const tree = { get: (key: Buffer) => this.#viewOf(key) };
    const get = (key: Buffer): Buffer | undefined => {
      const value = isSuspect ? undefined : mappedGet(tree, key, file.tables);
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
      // An open transaction keeps pages from being used again, and would not show later commits.
      this.#root.resetReadTxn();
    }
    return { heads: heads.packed, results: this.#works.map(({ result }) => result) };
  }

  #expect(keys: () => readonly Buffer[]): void {
    const prefetcher = this.#prefetcher;
    prefetcher.noteDiskReads();
    if (!prefetcher.isCold) return;
    const { tables } = this.#file;
    readTogether({ prefetch: (key) => prefetcher.start(key), get: (key) => tables.lookup(key, 0) }, keys());
  }

  write(): JobAnswer {
    const heads = new KeyHeads();
    const change = (key: Buffer, value?: Buffer): void => {
      this.#guard.check();
      if (this.#isSuspect) this.#file.tables.lookup(key, 0);
      if (value === undefined) this.#tree.removeSync(key);
      else this.#tree.putSync(key, value);
      heads.add(key, value);
    };
    const nesting = mayRefuseMemory() ? FLAT : NESTED;
    const transact = (write: () => void): void => this.#root.transactionSync(write);
    const writeAll = (tree: WritableTree): void => this.#works.forEach((work) => work.write(tree));
    this.#guard.during(() => writeNested({ transact, change }, writeAll, nesting));
    const garbage = this.#plans.flatMap(this.#program.memoryOf);
    this.#plans = [];
    this.#works = [];
    return { heads: heads.packed, garbage };
  }

  close(): Promise<void> {
    this.#prefetcher.close();
    return this.#root.close();
  }

  /** Valid until the next read. The library's buffer is longer than its `length` says. */
  #viewOf(key: Buffer): Buffer | undefined {
    const found = this.#tree.getBinaryFast(key);
    return found && Buffer.from(found.buffer, found.byteOffset, found.length);
  }
}

/** Only damage and what LMDB reports say something about the store. Anything else ends the thread. */
function failureOf(error: unknown): JobFailure {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  const isDamage = error instanceof BrokenStore;
  if (!isDamage && typeof code !== 'number') throw error;
  return { failure: messageOf(error), code, isDamage };
}

/** To be called by the thread's program. The deferred check has a thread with the same one. */
export function runJobs(program: Program): void {
  const port = parentPort;
  invariant(port !== null, 'jobs run in a thread');
  const data = workerData as JobWorkerData | CheckOrder;
  if (data.kind === 'check') return runCheck(data, program.newAudit());
  noteProgressIn(data.progress);
  let jobs: Jobs | undefined;
  port.on('message', (message: ToJobWorker) => {
    if (message.kind === 'close') return void Promise.resolve(jobs?.close()).then(() => port.close());
    try {
      jobs ??= new Jobs(data, program);
      const answer = message.kind === 'read' ? jobs.read(message.plans, message) : jobs.write();
      port.postMessage(answer, [answer.heads.buffer as ArrayBuffer, ...(answer.garbage ?? [])]);
    } catch (error) {
      // To open the store can fail for lack of descriptors or memory.
      if (jobs === undefined && !(error instanceof BrokenStore)) throw error;
      port.postMessage(failureOf(error));
    }
  });
}
