/** The other end of `check-thread.ts`. It reads the file without LMDB, so it may be stopped at any moment. */
import { parentPort } from 'node:worker_threads';

import { lowerThreadPriority } from '../../../common/io/priority.ts';
import { LmdbFile } from '../../lmdb/io/lmdb-file.ts';
import { headOf, KeyIndex } from '../key-index.ts';
import type { Audit } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import type { CheckAnswer, CheckOrder } from './check-thread.ts';

export function runCheck({ dir, fd, meta, random, indexBytesMax }: CheckOrder, audit: Audit): void {
  lowerThreadPriority();
  const index = new KeyIndex(Buffer.from(random), indexBytesMax);
  try {
    const file = new LmdbFile(dir, fd, meta);
    file.checkTables(file.checkRoots(), (page, at) => {
      const record = { key: page.keyAt(at), value: file.valueAt({ page, index: at }) };
      index.set(record.key, headOf(record.value));
      // An index with a damaged key would attest the absence of the right one.
      if (!audit.take(record)) index.drop();
    });
  } catch (error) {
    if (!(error instanceof BrokenStore)) throw error;
    return parentPort?.postMessage({ damage: error.message } satisfies CheckAnswer);
  }
  const { shards } = index;
  const memory = shards?.flatMap((shard) => (shard?.slots.buffer as ArrayBuffer | undefined) ?? []);
  parentPort?.postMessage({ shards, audit: audit.result } satisfies CheckAnswer, memory);
}
