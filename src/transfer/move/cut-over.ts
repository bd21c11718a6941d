/**
 * Ends a live migration (a move): waits until the lag is small, blocks writes at the source (the fence), copies the
 * rest, compares both sides, and commits, which lets the target accept writes.
 *
 * Invariant: when a cut-over returns or throws, either the move is known to be committed, or the fence is lifted.
 */
import type { World } from '../context.ts';
import { AbortedError, type PiazzaError } from '../../client/errors.ts';
import { moveError } from '../move-error.ts';
import { isCaughtUp, leftOf, progressLine, secondsText } from './progress.ts';
import type { CutOverOptions } from './control-socket.ts';
import type { Mover, MovePlan } from './plan.ts';
import { percentText, type Reporter } from './reporter.ts';
import { controllerWithin, unlessAborted } from '../tasks.ts';

/** The cut-over fails if the move makes no progress towards catching up for this long. */
const STALLED_MS = 60_000;
const LOOK_MS = 50;

/** The fraction of the allowed pause that is reserved for the commit, or for lifting the fence. */
const COMMIT_SHARE = 0.15;

export interface CutOverDeps {
  readonly world: Pick<World, 'monotonicMs' | 'sleep'>;
  readonly say: Reporter['say'];
  readonly signal: AbortSignal;
}

/** Returns how long writers were blocked, in milliseconds. */
export async function cutOver(plan: MovePlan, options: CutOverOptions, deps: CutOverDeps): Promise<number> {
  const { world, signal } = deps;
  await untilCaughtUp(plan.mover, options, deps);
  const pause = controllerWithin(signal);
  try {
    await plan.fence.prepare(options, signal);
    const startMs = world.monotonicMs();
    if (!options.areWritersStopped)
      void world.sleep(options.pauseMs * (1 - COMMIT_SHARE), pause.signal).then(() => pause.abort());
    await copyRest(plan, pause.signal);
    await plan.commit();
    return world.monotonicMs() - startMs;
  } catch (error) {
    const isLate = pause.signal.aborted && !signal.aborted && error instanceof AbortedError;
    pause.abort();
    await plan.fence.lift();
    if (!isLate) throw error;
    throw moveError(
      `it would hold writers for more than ${secondsText(options.pauseMs)}: try again, or allow more with --pause`,
    );
  } finally {
    pause.abort();
  }
}

async function copyRest(plan: MovePlan, signal: AbortSignal): Promise<void> {
  if (signal.aborted) throw new AbortedError(true);
  await unlessAborted(plan.fence.raise(signal), signal);
  await unlessAborted(plan.mover.finish(), signal);
  const [first, ...others] = await unlessAborted(plan.differences(signal), signal);
  // Verify first: a write that got past the fence would explain any difference.
  await unlessAborted(plan.fence.verify(signal), signal);
  if (first !== undefined)
    throw moveError(
      `the two sides differ: ${first}${others.length === 0 ? '' : `, and ${others.length} more`}`,
    );
}

async function untilCaughtUp(
  mover: Mover,
  options: CutOverOptions,
  { world, say, signal }: CutOverDeps,
): Promise<void> {
  const line = (): string => progressLine(mover.progress, undefined, percentText);
  let best = { phase: '', left: Infinity, atMs: 0 };
  if (!isCaughtUp(mover.progress) && mover.progress.phase !== 'waiting')
    say('the cut-over waits until the move has caught up');
  for (; !isCaughtUp(mover.progress); await world.sleep(LOOK_MS, signal)) {
    const now = { phase: mover.progress.phase, left: leftOf(mover.progress), atMs: world.monotonicMs() };
    if (signal.aborted) throw new AbortedError(true);
    if (now.phase === 'waiting' && options.areWritersStopped) return;
    if (now.phase === 'waiting')
      throw moveError(
        'all keys are still to be copied: stop the writers, and run this again with --writers-stopped',
      );
    if (now.phase !== best.phase || now.left < best.left) best = now;
    if (now.atMs - best.atMs > STALLED_MS) throw moveError(`the move does not catch up (${line()})`);
  }
}

/** Rewords an error as the outcome of `--cut-over`. */
export const notCutOver = (error: PiazzaError): PiazzaError =>
  moveError(`not cut over: ${error instanceof AbortedError ? 'interrupted' : error.message}`);
