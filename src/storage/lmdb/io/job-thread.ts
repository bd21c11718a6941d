/**
 * The main thread's handle on the worker that runs a store's jobs, such as checkpoints (`job-worker.ts`). The worker is
 * started before the first job. Each batch of jobs takes two round trips:
 *
 *     read: send the plans ─► results, and the keys read ─► write: one transaction ─► the keys written
 */
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';

import { Bug, invariant } from '../../../common/invariant.ts';
import { startPrompt } from '../../../common/io/priority.ts';
import { PROGRESS_CELLS, progressIn } from '../../../common/progress.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import type { Task } from '../../../common/task.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { codeOf, messageOf } from '../../../common/util/thrown.ts';
import { awaited } from '../../io/promises.ts';
import type { Job } from '../../table-store.ts';
import type { JobReply, JobRunner, Trust } from '../lmdb.ts';
import { ExitGuard } from './exit-guard.ts';

export type ToJobWorker =
  | ({ readonly kind: 'read'; readonly plans: readonly unknown[] } & Trust)
  | { readonly kind: 'write' }
  | { readonly kind: 'close' };

export interface JobWorkerData {
  readonly kind: 'jobs';
  readonly dir: string;
  /** The file descriptor of `data.mdb`. */
  readonly fd: number;
  readonly guard: Int32Array;
  /** Shared memory in which the worker reports its progress (`common/progress.ts`). */
  readonly progress: Uint32Array;
}

export interface JobFailure {
  readonly failure: string;
  readonly code: unknown;
  readonly isDamage: boolean;
}

export class JobThread implements JobRunner {
  readonly #program: URL;
  readonly #dir: string;
  readonly #fd: number;
  #worker: Worker | undefined;
  #end: Bug | undefined;
  #hasFailed = false;
  #onReply: (reply: JobReply | JobFailure) => void = () => undefined;
  #onEnd: (error: unknown) => void = () => undefined;

  readonly #guard = new ExitGuard();
  readonly #progress = new Uint32Array(new SharedArrayBuffer(PROGRESS_CELLS * Uint32Array.BYTES_PER_ELEMENT));
  /** The checksum of the thread's program file at the start of the process. */
  readonly #fingerprint: number | undefined;
  isOutdated = false;

  constructor(program: URL, dir: string, fd: number) {
    this.#program = program;
    this.#dir = dir;
    this.#fd = fd;
    this.#fingerprint = fingerprintOf(program);
  }

  get progress(): number | undefined {
    return this.#hasFailed ? undefined : progressIn(this.#progress).progress;
  }

  /**
   * Starts the thread if needed, and returns whether it runs. It is not started if an upgrade has replaced its script
   * on disk, since the new script may expect a different job format.
   */
  start(): boolean {
    if (this.#worker !== undefined) return true;
    const fingerprint = fingerprintOf(this.#program);
    if (fingerprint === undefined && existsSync(this.#program)) return false;
    this.isOutdated = fingerprint === undefined || fingerprint !== this.#fingerprint;
    if (!this.isOutdated) this.#worker = this.#started();
    return !this.isOutdated;
  }

  read(jobs: readonly Job[], { hasIndex, isSuspect }: Trust): Task<JobReply> {
    const plans = jobs.map(({ plan }) => plan);
    const memory = jobs.flatMap((job) => job.memory);
    return awaited(() => this.#ask({ kind: 'read', plans, hasIndex, isSuspect }, memory));
  }

  write(): Task<JobReply> {
    return awaited(() => this.#ask({ kind: 'write' }, []));
  }

  *close(): Task {
    const worker = this.#worker;
    if (worker === undefined || this.#end !== undefined) return;
    worker.ref();
    worker.postMessage({ kind: 'close' } satisfies ToJobWorker);
    yield* awaited(() => once(worker, 'exit'));
    process.off('exit', this.#guard.onExit);
  }

  async #ask(message: ToJobWorker, memory: readonly ArrayBuffer[]): Promise<JobReply> {
    if (this.#end !== undefined) throw this.#end;
    const worker = this.#worker;
    invariant(worker !== undefined, 'the thread is started before its first job');
    worker.ref();
    const reply = await new Promise<JobReply | JobFailure>((resolve, reject) => {
      this.#onReply = resolve;
      this.#onEnd = reject;
      worker.postMessage(message, memory);
    });
    worker.unref();
    this.#hasFailed = 'failure' in reply;
    if (!('failure' in reply)) return reply;
    const { failure, code, isDamage } = reply;
    throw isDamage ? new BrokenStore(failure) : Object.assign(new Error(failure), { code });
  }

  #started(): Worker {
    const workerData: JobWorkerData = {
      kind: 'jobs',
      dir: this.#dir,
      fd: this.#fd,
      guard: this.#guard.cells,
      progress: this.#progress,
    };
    const worker = startPrompt(() => new Worker(this.#program, { name: 'checkpoints', workerData }));
    // The thread's exit does not imply damaged data. So report a `Bug`, not a store failure, which would abandon the
    // data.
    const end = (why: string): void =>
      this.#onEnd((this.#end ??= new Bug(`the checkpoint thread has ended: ${why}`)));
    worker.on('message', (reply: JobReply | JobFailure) => this.#onReply(reply));
    worker.on('error', (error) => end(messageOf(error)));
    worker.on('exit', (status) => end(`status ${status}`));
    worker.unref();
    process.on('exit', this.#guard.onExit);
    return worker;
  }
}

/** Returns undefined if the program cannot be read at present. */
function fingerprintOf(program: URL): number | undefined {
  try {
    return checksum(readFileSync(program));
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
    return undefined;
  }
}
