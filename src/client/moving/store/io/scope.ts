/** Runs something whose connections must not outlast it. */
import { setMaxListeners } from 'node:events';

/** `body` gets a signal that aborts when it has ended, or when `outer` does. */
export async function inScope<Result>(
  outer: AbortSignal,
  body: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const scope = new AbortController();
  const abort = (): void => scope.abort();
  // Each connection listens, and a Redis Cluster needs several for each master.
  setMaxListeners(0, scope.signal);
  if (outer.aborted) abort();
  outer.addEventListener('abort', abort);
  try {
    return await body(scope.signal);
  } finally {
    outer.removeEventListener('abort', abort);
    abort();
  }
}
