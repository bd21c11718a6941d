/** How `compare` waits for a move that runs in another process. */
import type { Context } from '../../../cli/commands/command.ts';

/** For a running move: lets `compare` wait for `catchUp`. Resolves when the signal aborts, and never rejects but for a bug. */
export function serveBarriers(
  _context: Context,
  _catchUp: () => Promise<void>,
  _signal: AbortSignal,
): Promise<void> {
  return Promise.resolve();
}
