/**
 * The worker thread behind `job-thread.ts`, which runs checkpoints. It shares the main thread's LMDB environment, and
 * writes only on request.
 */
import { parentPort, workerData } from 'node:worker_threads';

import { open } from 'lmdb';

import { invariant } from '../../../common/invariant.ts';
import { mayRefuseMemory } from '../../../common/io/resources.ts';
import { noteProgressIn } from '../../../common/progress.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { type CheckJob, runCheck } from '../../integrity/io/check-thread.ts';
import { pagingOf } from '../../prefetch/io/paging.ts';
import type { JobProgram } from '../../table-store.ts';
import { StoreJobs, type ThreadLmdb } from '../jobs.ts';
import { NESTED } from '../nested-writes.ts';
import { ExitGuard } from './exit-guard.ts';
import type { JobFailure, JobWorkerData, ToJobWorker } from './job-thread.ts';
import { DATA, environmentOptions } from './lmdb-environment.ts';
import { LmdbFile } from './lmdb-file.ts';

interface OpenJobs extends Pick<StoreJobs, 'read' | 'write'> {
  close(): Promise<void>;
}

function openJobs({ dir, fd, guard: cells }: JobWorkerData, program: JobProgram): OpenJobs {
  const file = new LmdbFile(dir, fd);
  // LMDB shares an environment only if it finds the same file. Otherwise it would make an empty one.
  file.checkName();
  const guard = new ExitGuard(cells);
  const root = guard.during(() => open<Buffer, Buffer>(environmentOptions(dir)));
  const tree = guard.during(() => root.openDB<Buffer, Buffer>({ name: 'tables', ...DATA }));
  const lmdb: ThreadLmdb = {
    file,
    paging: pagingOf(fd),
    nesting: NESTED,
    mayRefuseMemory,
    get(key) {
      const found = tree.getBinaryFast(key);
      // The library reuses one large buffer and overrides its `length`, so make a view of the right size.
      return found && Buffer.from(found.buffer, found.byteOffset, found.length);
    },
    endRead: () => root.resetReadTxn(),
    transact: (write) => root.transactionSync(write),
    change(key, value) {
      guard.check();
      if (value === undefined) tree.removeSync(key);
      else tree.putSync(key, value);
    },
  };
  const jobs = new StoreJobs(lmdb, program);
  return {
    read: (plans, trust) => jobs.read(plans, trust),
    write: () => guard.during(() => jobs.write()),
    close() {
      jobs.close();
      return root.close();
    },
  };
}

/**
 * Converts damage and LMDB errors into a reply. Other errors are not about the store, and are rethrown to end the
 * thread.
 */
function failureOf(error: unknown): JobFailure {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  const isDamage = error instanceof BrokenStore;
  if (!isDamage && typeof code !== 'number') throw error;
  return { failure: messageOf(error), code, isDamage };
}

/**
 * The entry point of the worker thread. The thread that checks large tables for damage after startup begins here, too.
 */
export function runJobs(program: JobProgram): void {
  const port = parentPort;
  invariant(port !== null, 'jobs run in a thread');
  const data = workerData as JobWorkerData | CheckJob;
  if (data.kind === 'check') return runCheck(data, program.newAudit());
  noteProgressIn(data.progress);
  let jobs: OpenJobs | undefined;
  port.on('message', (message: ToJobWorker) => {
    if (message.kind === 'close') return void Promise.resolve(jobs?.close()).then(() => port.close());
    try {
      jobs ??= openJobs(data, program);
      const reply = message.kind === 'read' ? jobs.read(message.plans, message) : jobs.write();
      port.postMessage(reply, [reply.heads.buffer as ArrayBuffer, ...(reply.garbage ?? [])]);
    } catch (error) {
      // Opening can fail for lack of descriptors or memory. That is not a store failure, so just end the thread.
      if (jobs === undefined && !(error instanceof BrokenStore)) throw error;
      port.postMessage(failureOf(error));
    }
  });
}
