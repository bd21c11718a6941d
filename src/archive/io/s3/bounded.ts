/**
 * A time limit for AWS' chain of credentials, which has none and takes no signal. The programs that it starts have the same limit:
 * otherwise each new try would leave another `credential_process` hanging.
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
  const { process: child } = message as { readonly process: ChildProcess }; // As Node.js documents this channel.
  const cancel = whenOver(limit, () => {
    child.kill('SIGKILL');
    // The program's children may hold its pipes open. A program that could not be started has no pipes.
    if (child.pid !== undefined) for (const pipe of child.stdio) pipe?.destroy();
  });
  child.once('close', cancel);
});

/** Rejects when the time is over or the signal comes, whatever becomes of the work. */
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

/** Calls `then` at the timeout or the signal. Returns a function that cancels this. */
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
