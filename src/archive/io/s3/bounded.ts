/**
 * Adds a timeout to the AWS SDK's credential provider chain, which supports neither timeouts nor abort signals. Child
 * processes that the chain starts are killed at the same timeout; otherwise each retry would leave another
 * `credential_process` hanging.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';

interface Limit {
  readonly ms: number;
  readonly signal: AbortSignal;
}

/** The limit of the current async context, which also covers a renewal that the chain begins in the background. */
const limits = new AsyncLocalStorage<Limit>();

subscribe('child_process', (message) => {
  const limit = limits.getStore();
  if (limit === undefined) return;
  const { process: child } = message as { readonly process: ChildProcess }; // The documented message type.
  const cancel = whenOver(limit, () => {
    child.kill('SIGKILL');
    // The program's children may hold its pipes open. A program that could not be started has no pipes.
    if (child.pid !== undefined) for (const pipe of child.stdio) pipe?.destroy();
  });
  child.once('close', cancel);
});

/** Runs `work`, but rejects at the timeout or when the signal aborts, even if the work is still running. */
export function bounded<Result>(limit: Limit, work: () => Promise<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    const { ms, signal } = limit;
    const fail = (): void =>
      reject(
        new Error(signal.aborted ? 'interrupted' : `their source has not answered within ${ms / 1_000} s`),
      );
    if (signal.aborted) return fail();
    const cancel = whenOver(limit, fail);
    void limits.run(limit, work).then(resolve, reject).finally(cancel);
  });
}

/** Calls `then` at the timeout or when the signal aborts. Returns a function that cancels the call. */
function whenOver({ ms, signal }: Limit, then: () => void): () => void {
  const cancel = (): void => {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
  };
  const end = (): void => {
    cancel();
    then();
  };
  const timer = setTimeout(end, signal.aborted ? 0 : ms);
  signal.addEventListener('abort', end);
  return cancel;
}
