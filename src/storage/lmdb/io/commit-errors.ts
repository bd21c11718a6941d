/** Finds out why a commit of LMDB's library has failed. */
import { setTimeout as pause } from 'node:timers/promises';

/** LMDB reports the reason for a failed commit a moment after the failure. On a busy machine a moment is long. */
const REASON_MS = 5_000;

/**
 * The error of a failed LMDB commit has a promise, which is rejected with the reason. It must be handled. Undefined for
 * other errors.
 */
function reasonBehind(error: unknown): Promise<unknown> | undefined {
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

/** Rejects with the reason itself, where the library has one. */
export const withReason = <Result>(commit: Promise<Result>): Promise<Result> =>
  commit.catch(async (error: unknown) => {
    throw (await reasonBehind(error)) ?? error;
  });
