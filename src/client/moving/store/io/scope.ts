/** Runs something whose connections must not outlast it. */
import { controllerWithin } from '../../run/io/tasks.ts';

/** `body` gets a signal that aborts when it has ended, or when `outer` does. */
export async function inScope<Result>(
  outer: AbortSignal,
  body: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const scope = controllerWithin(outer);
  try {
    return await body(scope.signal);
  } finally {
    scope.abort();
  }
}
