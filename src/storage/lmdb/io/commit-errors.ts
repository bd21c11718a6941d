/** Extracts the cause of a failed commit from the `lmdb` package's error. */
import { setTimeout as pause } from 'node:timers/promises';

/**
 * How long to wait for the reason of a failed commit. LMDB reports it after the failure, and late on a busy machine.
 */
const REASON_MS = 5_000;

/**
 * The cause of a failed commit, or undefined for other errors. The cause arrives as the rejection of the promise
 * `commitError`, which must be handled.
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

/** Wraps a commit so that it rejects with the underlying cause, if the library provides one. */
export const withReason = <Result>(commit: Promise<Result>): Promise<Result> =>
  commit.catch(async (error: unknown) => {
    throw (await reasonBehind(error)) ?? error;
  });
