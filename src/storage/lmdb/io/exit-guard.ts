/**
 * Keeps the process from exiting during a transaction of the worker thread. Node stops a worker wherever it is, and
 * LMDB's cleanup then waits for ever for the lock that the worker itself holds (`cleanupStrayTxns`).
 *
 * Each thread sets its own flag in `cells` before it reads the other thread's, so at least one of them sees both flags
 * set.
 */
const WRITING = 0;
const EXITING = 1;

/** How long an exit waits for the transaction. Only a disk that hangs needs longer. */
const EXIT_TIMEOUT_MS = 3_000;

export class Exiting extends Error {
  override readonly name = 'Exiting';
}

export class ExitGuard {
  readonly cells: Int32Array;

  /** The main thread allocates the shared flags. The worker passes in the main thread's `cells`. */
  constructor(cells: Int32Array = new Int32Array(new SharedArrayBuffer(8))) {
    this.cells = cells;
  }

  /** Runs a transaction in the worker, and holds off the exit meanwhile. */
  during<Result>(transact: () => Result): Result {
    Atomics.store(this.cells, WRITING, 1);
    try {
      this.check();
      return transact();
    } finally {
      Atomics.store(this.cells, WRITING, 0);
      Atomics.notify(this.cells, WRITING);
    }
  }

  /** Throws if the process is exiting. The worker calls this to give up a long transaction. */
  check(): void {
    if (Atomics.load(this.cells, EXITING) === 1) throw new Exiting();
  }

  /** Runs in the main thread when the process exits, and waits for the worker's transaction to end. */
  readonly onExit = (): void => {
    Atomics.store(this.cells, EXITING, 1);
    if (Atomics.wait(this.cells, WRITING, 1, EXIT_TIMEOUT_MS) === 'timed-out')
      process.kill(process.pid, 'SIGKILL');
  };
}
