/**
 * Speeds up a large transaction by splitting it into child transactions. LMDB keeps a transaction's dirty pages in an
 * ascending array, but allocates free pages in descending order, so each insertion shifts the whole array
 * (`mdb_mid2l_insert`). A child has its own small array, which is merged once.
 *
 *     transaction ─► a batch ─► a child for each of the next batches ─► the rest ─► commit
 *
 * A child cannot spill its parent's dirty pages to disk, so the number of children is limited. If LMDB still reaches
 * its dirty-page limit, the transaction is retried without nesting. A failed child aborts the whole transaction.
 */
import { noteProgress } from '../../common/progress.ts';
import type { WritableTree } from '../table-store.ts';

/** LMDB's error when a transaction has 131,071 dirty pages, and none can be spilled. */
const MDB_TXN_FULL = -30_788;

export interface Nesting {
  /** The number of changes in a batch. */
  readonly changes: number;
  readonly children: number;
}

export const NESTED: Nesting = { changes: 2_048, children: 14 };

/**
 * No nesting, for systems where `malloc` may fail: if a child transaction fails to start, the library does not notice,
 * and commits the parent instead.
 */
export const FLAT: Nesting = { ...NESTED, children: 0 };

export interface Transactor {
  /** Runs a transaction, or a child transaction inside another. If `write` throws, nothing of it is committed. */
  transact(write: () => void): void;
  /** Without a value, the key is removed. */
  change(key: Buffer, value?: Buffer): void;
}

/** `write` may be called twice. The buffers that it passes must not change until this function returns. */
export function writeNested(store: Transactor, write: (tree: WritableTree) => void, nesting: Nesting): void {
  try {
    store.transact(() => writeInBatches(store, write, nesting));
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === MDB_TXN_FULL)) throw error;
    store.transact(() => writeInBatches(store, write, FLAT));
  }
}

function writeInBatches(store: Transactor, write: (tree: WritableTree) => void, nesting: Nesting): void {
  let batch: (readonly [key: Buffer, value: Buffer | undefined])[] = [];
  let written = 0;
  const apply = (): void => {
    for (const [key, value] of batch) {
      noteProgress();
      store.change(key, value);
    }
  };
  const flush = (): void => {
    if (written > 0 && written <= nesting.children) store.transact(apply);
    else apply();
    written += 1;
    batch = [];
  };
  const add = (key: Buffer, value?: Buffer): void => {
    if (batch.length === nesting.changes) flush();
    batch.push([key, value]);
  };
  write({ put: add, remove: add });
  flush();
}
