/** What `supervisor.ts` and `cut-over.ts` need to know of a move, in or out. All errors are `PiazzaError`s of one line. */
import type { MoveProgress } from './progress.ts';
import type { CutOverOptions } from './orders.ts';

export interface Mover {
  readonly progress: MoveProgress;
  /** Resolves when the signal aborts, and rejects if it cannot go on. */
  run(signal: AbortSignal): Promise<void>;
  /** While it runs: resolves when all that the source has done before this call is copied. */
  catchUp(): Promise<void>;
  /** The same once writers stand still, with whatever is copied only then. */
  finish(): Promise<void>;
}

/** Keeps writers from the source. Each cut-over calls these in this order, up to the first that fails; `lift` only then. */
export interface Fence {
  /** All that can be done before writers are held. It makes durable what `lift` needs after a crash. */
  prepare(options: CutOverOptions, signal: AbortSignal): Promise<void>;
  raise(signal: AbortSignal): Promise<void>;
  /** Just before the commit: rejects if a write has passed, or could have. */
  verify(signal: AbortSignal): Promise<void>;
  /** The step before may still be under way. It never rejects: what it cannot undo, it says. */
  lift(): Promise<void>;
}

export interface Plan {
  readonly mover: Mover;
  readonly fence: Fence;
  /** One line for each difference between the two sides, while writers stand still. */
  differences(signal: AbortSignal): Promise<readonly string[]>;
  /** Lets the destination take writes. Nothing interrupts it, so it bounds its own time. */
  commit(): Promise<void>;
}
