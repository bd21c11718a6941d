/**
 * The interfaces through which `supervisor.ts` and `cut-over.ts` drive a move: a live migration into or out of this
 * cluster. All errors are `PiazzaError`s with a one-line message.
 */
import type { MoveProgress } from './progress.ts';
import type { CutOverOptions } from './control-socket.ts';

export interface Mover {
  readonly progress: MoveProgress;
  /** Copies data until the signal aborts. Rejects if the move cannot continue. */
  run(signal: AbortSignal): Promise<void>;
  /** Resolves when all of the source's changes before this call are copied. Call only while `run` is active. */
  catchUp(): Promise<void>;
  /** Like `catchUp`, but called once writers are stopped. Also copies anything that was deferred to the cut-over. */
  finish(): Promise<void>;
}

/**
 * Blocks writes at the source. A cut-over calls `prepare`, `raise` and `verify` in order, and `lift` only after a
 * failure.
 */
export interface Fence {
  /** Does everything that can be done before writers are blocked, and persists what `lift` needs after a crash. */
  prepare(options: CutOverOptions, signal: AbortSignal): Promise<void>;
  raise(signal: AbortSignal): Promise<void>;
  /** Called just before the commit. Rejects if a write got past the fence, or could have. */
  verify(signal: AbortSignal): Promise<void>;
  /** May be called while the previous step is still running. Never rejects, but reports what it cannot undo. */
  lift(): Promise<void>;
}

export interface MovePlan {
  readonly mover: Mover;
  readonly fence: Fence;
  /** One line for each difference between source and target. Writers must be stopped. */
  differences(signal: AbortSignal): Promise<readonly string[]>;
  /** Lets the target accept writes. The commit cannot be aborted, so it needs its own timeout. */
  commit(): Promise<void>;
}
