/**
 * What a store does when its disk is full: it waits, and writes when there is space again.
 *
 * A full disk is not a broken one, so nobody needs to give up a store because of another program's log file. Whoever
 * repeats work here writes everything again that no good flush has covered: NFS and thin volumes may say only with a flush
 * that there was no space, and have dropped it by then (fsync(2), ENOSPC).
 */
import { statfs } from 'node:fs/promises';
import { constants } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';

import { spaceOf } from '../../common/disk-space.ts';

/** They differ between systems. Windows has no EDQUOT. */
const FULL_NUMBERS = [constants.errno.ENOSPC, constants.errno.EDQUOT].filter(Number.isInteger);

/** Node names the errors of the system, LMDB gives their numbers. */
const FULL_CODES: readonly unknown[] = ['ENOSPC', 'EDQUOT', ...FULL_NUMBERS];

/** LMDB says this, "input/output error", also when the disk took only the first part of a write because it is full. */
const SHORT_WRITE_CODE = 5;

const LOOK_MS = 250;

/** With less than this, another try is not worth it. */
const FREE_BYTES_MIN = 1_048_576;

/** It is tried after this time in any case: a quota has space of its own. */
const LOOKS_MAX = 40;

/**
 * A thin volume says that it has space when it has none. So each try that fails is followed by a longer pause, up to this
 * one. LMDB prints a line for each.
 */
const PAUSE_MS_MAX = 4_000;

/** LMDB reports the reason for a failed commit a moment after the failure. On a busy machine a moment is long. */
const REASON_MS = 5_000;

export class FullDisk {
  readonly #dir: string;
  readonly #onChange: (isFull: boolean) => void;
  #waiting = 0;

  /** `onChange`: called when something begins to wait, and when nothing waits any more. */
  constructor(dir: string, onChange: (isFull: boolean) => void) {
    this.#dir = dir;
    this.#onChange = onChange;
  }

  /** Repeats work that has failed, until there is space for it. Rejects with the first error that has another reason. */
  async retry<Result>(error: unknown, work: () => Result | Promise<Result>): Promise<Result> {
    await this.#checkIsFull(error);
    this.#waiting += 1;
    if (this.#waiting === 1) this.#onChange(true);
    try {
      return await this.#repeat(work);
    } finally {
      this.#waiting -= 1;
      if (this.#waiting === 0) this.#onChange(false);
    }
  }

  async #repeat<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    for (let pauseMs = LOOK_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
      await pause(pauseMs);
      await this.#space();
      try {
        return await work();
      } catch (error) {
        await this.#checkIsFull(error);
      }
    }
  }

  async #space(): Promise<void> {
    for (let looks = 0; looks < LOOKS_MAX; looks += 1) {
      if (await this.#hasSpace()) return;
      await pause(LOOK_MS);
    }
  }

  async #hasSpace(): Promise<boolean> {
    return spaceOf(await statfs(this.#dir)).freeBytes >= FREE_BYTES_MIN;
  }

  /** Rejects with the error unless it says that the disk is full. */
  async #checkIsFull(error: unknown): Promise<void> {
    const reason = (await reasonBehind(error)) ?? error;
    if (saysFull(reason)) return;
    if (hasCode(reason, [SHORT_WRITE_CODE]) && !(await this.#hasSpace())) return;
    throw error;
  }
}

/** libuv has no name for EDQUOT: the `code` of such an error is "Unknown system error", and its `errno` the negative number. */
export const saysFull = (error: unknown): boolean =>
  hasCode(error, FULL_CODES) ||
  (error instanceof Error && 'errno' in error && FULL_NUMBERS.some((number) => error.errno === -number));

const hasCode = (error: unknown, codes: readonly unknown[]): boolean =>
  error instanceof Error && 'code' in error && codes.includes(error.code);

/**
 * The error of a failed LMDB commit has a promise, which is rejected with the reason. It must be handled. Undefined for
 * other errors.
 */
export function reasonBehind(error: unknown): Promise<unknown> | undefined {
  if (!(error instanceof Error) || !('commitError' in error)) return undefined;
  const told = Promise.resolve(error.commitError).then(
    () => undefined,
    (reason: unknown) => reason,
  );
  return soon(told);
}

/** Undefined if it takes too long. */
export const soon = <Result>(reason: Promise<Result>): Promise<Result | undefined> =>
  Promise.race([reason, pause(REASON_MS, undefined, { ref: false })]);
