/**
 * Starts and runs the thread that checks large tables in the background. The thread reads the file without LMDB, so it
 * can be terminated at any moment.
 */
import { parentPort, Worker } from 'node:worker_threads';

import { lowerThreadPriority } from '../../../common/io/priority.ts';
import type { StoredRecord } from '../../../common/store/ordered-store.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { awaited } from '../../io/promises.ts';
import { LmdbFile } from '../../lmdb/io/lmdb-file.ts';
import type { StartCheck } from '../../lmdb/lmdb.ts';
import type { Meta } from '../../lmdb/meta.ts';
import type { Audit } from '../../table-store.ts';
import { checkTables, type IndexRecipe } from '../table-check.ts';

export interface CheckJob {
  readonly kind: 'check';
  readonly dir: string;
  readonly fd: number;
  readonly meta: Meta;
  readonly recipe: IndexRecipe;
}

export function checkInThread(program: URL, dir: string, file: LmdbFile): StartCheck {
  return (recipe, onReply) => {
    const workerData: CheckJob = { kind: 'check', dir, fd: file.fd, meta: file.meta, recipe };
    const worker = new Worker(program, { name: 'check', workerData });
    worker.on('message', onReply);
    worker.on('error', (error) => onReply({ kind: 'failed', why: messageOf(error) }));
    worker.unref();
    return {
      *stop() {
        yield* awaited(() => worker.terminate());
      },
    };
  };
}

export function runCheck({ dir, fd, meta, recipe }: CheckJob, audit: Audit): void {
  lowerThreadPriority();
  const forEachRecord = (take: (record: StoredRecord) => void): void => {
    const file = new LmdbFile(dir, fd, meta);
    file.checkTables(file.checkRoots(), (page, index) =>
      take({ key: page.keyAt(index), value: file.valueAt({ page, index }) }),
    );
  };
  const reply = checkTables(forEachRecord, recipe, audit);
  const shards = reply.kind === 'sound' ? reply.shards : undefined;
  const memory = shards?.flatMap((shard) => (shard?.slots.buffer as ArrayBuffer | undefined) ?? []);
  parentPort?.postMessage(reply, memory);
}
