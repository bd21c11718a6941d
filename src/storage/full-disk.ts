/**
 * What a store does when its disk is full: it waits, and writes when there is space again.
 *
 * A full disk is not treated as a failure: a store should not be abandoned because of another program's log file.
 * Retried work must rewrite everything since the last successful flush, because NFS and thin volumes may report ENOSPC
 * only at the flush, after dropping the data (fsync(2)).
 */
import { doublingPauseMs } from '../common/util/doubling-pause.ts';
import type { Task } from '../common/task.ts';
import { pause, type Platform } from './platform.ts';

/** `ENOSPC`, and `EDQUOT` on Linux and on macOS and BSD. */
const FULL_NUMBERS = [28, 122, 69];

/** Node reports system errors by name, and LMDB by number. */
const FULL_CODES: readonly unknown[] = ['ENOSPC', 'EDQUOT', ...FULL_NUMBERS];

/** `EIO`, which LMDB also reports when a full disk has taken only the first part of a write. */
const SHORT_WRITE_CODE = 5;

/** How often work must fail with that code, each time with space free afterwards, before the disk counts as broken. */
const SHORT_WRITES_MAX = 3;

const LOOK_MS = 250;

/** With less free space than this, another try is not worth it. */
const FREE_BYTES_MIN = 1_048_576;

/**
 * After this many checks of the free space, the work is retried regardless, since the reported free space does not
 * reflect quotas.
 */
const LOOKS_MAX = 40;

/**
 * The pause between retries. A thin volume reports free space when it has none, so the pause grows with each
 * failed try. LMDB prints a line for each failure.
 */
const PAUSE = { firstMs: LOOK_MS, maxMs: 4_000 };

export class FullDisk {
  readonly #platform: Platform;
  readonly #onChange: (isFull: boolean) => void;
  #waiting = 0;

  /** `onChange` is called when the first operation starts waiting for space, and when the last one stops. */
  constructor(platform: Platform, onChange: (isFull: boolean) => void = () => undefined) {
    this.#platform = platform;
    this.#onChange = onChange;
  }

  /** Runs `work`, and repeats it while the disk is full. The work must be safe to repeat. */
  *attempt<Result>(work: () => Task<Result>): Task<Result> {
    try {
      return yield* this.#run(work);
    } catch (error) {
      return yield* this.retry(error, work);
    }
  }

  /** Retries failed work until there is space for it. Rethrows any error other than a full disk. */
  *retry<Result>(error: unknown, work: () => Task<Result>): Task<Result> {
    if (!saysFull(error)) throw error;
    this.#waiting += 1;
    if (this.#waiting === 1) this.#onChange(true);
    try {
      return yield* this.#repeat(work);
    } finally {
      this.#waiting -= 1;
      if (this.#waiting === 0) this.#onChange(false);
    }
  }

  *#repeat<Result>(work: () => Task<Result>): Task<Result> {
    for (let pauses = 0; ; pauses += 1) {
      yield* pause(this.#platform.loop, doublingPauseMs(PAUSE, pauses));
      yield* this.#space();
      try {
        return yield* this.#run(work);
      } catch (error) {
        if (!saysFull(error)) throw error;
      }
    }
  }

  *#space(): Task {
    for (let looks = 0; looks < LOOKS_MAX; looks += 1) {
      if (yield* this.#hasSpace()) return;
      yield* pause(this.#platform.loop, LOOK_MS);
    }
  }

  *#hasSpace(): Task<boolean> {
    return (yield* this.#platform.files.freeBytes()) >= FREE_BYTES_MIN;
  }

  /**
   * Runs `work`, and reports a short write on a full disk as ENOSPC. Free space after one short write proves nothing,
   * since it may have been freed in between, so the work is then repeated at once.
   */
  *#run<Result>(work: () => Task<Result>): Task<Result> {
    for (let tries = 1; ; tries += 1) {
      try {
        return yield* work();
      } catch (error) {
        if (!hasCode(error, [SHORT_WRITE_CODE])) throw error;
        if (!(yield* this.#hasSpace()))
          throw Object.assign(new Error('a write was cut short', { cause: error }), { code: 'ENOSPC' });
        if (tries === SHORT_WRITES_MAX) throw error;
      }
    }
  }
}

/** libuv has no name for EDQUOT: the `code` of such an error is "Unknown system error", and its `errno` the negative number. */
export const saysFull = (error: unknown): boolean =>
  hasCode(error, FULL_CODES) ||
  (error instanceof Error && 'errno' in error && FULL_NUMBERS.some((number) => error.errno === -number));

const hasCode = (error: unknown, codes: readonly unknown[]): boolean =>
  error instanceof Error && 'code' in error && codes.includes(error.code);
