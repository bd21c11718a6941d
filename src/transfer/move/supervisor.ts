/**
 * Runs a move (a live migration into or out of Piazza), and shows its progress. Lets `piazza-client compare` wait for
 * the move to catch up, and carries out the operator's `--cut-over` and `--give-up` (see `control-socket.ts`).
 */
import type { Context } from '../context.ts';
import { PiazzaError } from '../../client/errors.ts';
import { serveBarriers } from '../compare/barrier.ts';
import { secondsText } from './progress.ts';
import { UnknownCommitError } from './commit.ts';
import { cutOver, notCutOver } from './cut-over.ts';
import type { ControlSocket } from './control-socket.ts';
import type { MovePlan } from './plan.ts';
import type { Reporter } from './reporter.ts';
import { RestartError } from '../psync/restart.ts';
import { controllerWithin, firstOf } from '../tasks.ts';

export interface SupervisorDeps {
  readonly context: Context;
  readonly reporter: Reporter;
  readonly socket: ControlSocket;
}

/** After `cut-over` and `give-up`, the caller cleans up, and then calls `ControlSocket.end`. */
export type MoveOutcome = 'cut-over' | 'give-up' | 'interrupted';

/**
 * Rejects if the mover cannot go on, if the outcome of a cut-over is unknown, or if a cut-over from this process's own
 * command line fails. The mover has stopped by then.
 */
export async function supervise(
  plan: MovePlan,
  deps: SupervisorDeps,
  signal: AbortSignal,
): Promise<MoveOutcome> {
  const { mover } = plan;
  const end: { outcome: MoveOutcome | UnknownCommitError } = { outcome: 'interrupted' };
  try {
    await firstOf(signal, [
      (stop) => mover.run(stop),
      (stop) => deps.reporter.follow(mover, stop),
      (stop) => serveBarriers(deps.context, () => mover.catchUp(), stop),
      async (stop) => void (end.outcome = await serveRequests(plan, deps, stop)),
    ]);
  } catch (error) {
    // Once the cut-over is committed, the target refuses further migrated writes. That error is expected, and ignored.
    // Nor may the move begin anew.
    const mayBeCommitted = end.outcome === 'cut-over' || end.outcome instanceof UnknownCommitError;
    if (!mayBeCommitted || !(error instanceof PiazzaError || error instanceof RestartError)) throw error;
  }
  if (end.outcome instanceof UnknownCommitError) throw end.outcome;
  return end.outcome;
}

/** Carries out requests. A request that the signal interrupts stays pending, so that a restarted move resumes it. */
async function serveRequests(
  plan: MovePlan,
  { context, reporter, socket }: SupervisorDeps,
  signal: AbortSignal,
): Promise<MoveOutcome | UnknownCommitError> {
  const { say } = reporter;
  for (let request = await socket.next(signal); request !== undefined; request = await socket.next(signal)) {
    if (request.options.kind === 'give-up') return 'give-up';
    const attempt = controllerWithin(signal, request.signal);
    try {
      const heldMs = await cutOver(plan, request.options, {
        world: context.world,
        say,
        signal: attempt.signal,
      });
      say(`cut over in ${secondsText(heldMs)}: switch the applications now`);
      return 'cut-over';
    } catch (error) {
      if (!(error instanceof PiazzaError)) throw error;
      if (error instanceof UnknownCommitError) return error;
      if (signal.aborted) break;
      if (request.isOwn) throw notCutOver(error);
      socket.end(notCutOver(error));
      say(notCutOver(error).message);
    } finally {
      attempt.abort();
    }
  }
  return 'interrupted';
}
