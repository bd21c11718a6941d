/**
 * Serialises LMDB's transactions. A transaction is finished when its meta page (the root) is on disk.
 *
 * A transaction that hits a full disk is retried later. But if writing the root fails, LMDB rejects all operations,
 * even reads, until the process exits (`MDB_PANIC`). All later transactions then fail with the error of that write.
 */
import type { StoreFailure } from '../../../common/store/ordered-store.ts';
import type { Task } from '../../../common/task.ts';
import type { FullDisk } from '../../full-disk.ts';
import { awaited, promiseOf } from '../../io/promises.ts';
import { failureOf } from '../../store-failures.ts';
import type { LmdbRoots } from '../lmdb-roots.ts';

export class TransactionQueue {
  readonly #roots: LmdbRoots;
  readonly #disk: FullDisk;
  readonly #isRefused: () => boolean;
  #last: Promise<unknown> = Promise.resolve();
  #end: StoreFailure | undefined;

  /** `isRefused` tests whether LMDB has panicked. */
  constructor(roots: LmdbRoots, disk: FullDisk, isRefused: () => boolean) {
    this.#roots = roots;
    this.#disk = disk;
    this.#isRefused = isRefused;
  }

  /** Runs a transaction after all earlier ones, and returns when it is on disk. On a full disk, waits for space. */
  take<Result>(transact: () => Promise<Result>): Task<Result> {
    const turn = (): Promise<Result> => {
      const now = this.#last.then(() => this.#carryOut(transact));
      // The result is not kept, since it may hold the buffers of a checkpoint.
      this.#last = now.then(
        () => undefined,
        (error: unknown) => this.#look(error),
      );
      return now;
    };
    return this.#disk.attempt(() => awaited(turn));
  }

  /** The error that made LMDB panic, if any. Waits for the last transaction first, which may be the cause. */
  async end(): Promise<StoreFailure | undefined> {
    await this.#last;
    return this.#end;
  }

  async #carryOut<Result>(transact: () => Promise<Result>): Promise<Result> {
    // After a panic, LMDB would never answer.
    if (this.#end !== undefined) throw this.#end;
    const result = await transact();
    await promiseOf(this.#roots.settle(this.#disk));
    return result;
  }

  #look(error: unknown): void {
    if (this.#end !== undefined || !this.#isRefused()) return;
    this.#end = failureOf(error, 'the database could not write its root');
  }
}
