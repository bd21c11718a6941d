/** Finds out why a commit of LMDB's library has failed. */
import { setTimeout as pause } from 'node:timers/promises';

/**
 * How long to wait for the reason of a failed commit. LMDB reports it after the failure, and late on a busy machine.
 */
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

/** Resolves with undefined if `reason` takes longer than `REASON_MS`. */
export const soon = <Result>(reason: Promise<Result>): Promise<Result | undefined> =>
  Promise.race([reason, pause(REASON_MS, undefined, { ref: false })]);

/** Rejects with the reason itself, where the library has one. */
export const withReason = <Result>(commit: Promise<Result>): Promise<Result> =>
  commit.catch(async (error: unknown) => {
    throw (await reasonBehind(error)) ?? error;
  });
