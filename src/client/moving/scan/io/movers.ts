/** The scan mover of a move into this cluster. */
import type { Context } from '../../../cli/commands/command.ts';
import type { Endpoint } from '../../source/io/server.ts';

export interface ScanProgress {
  /** `waiting`: the source reports no changes, so the one copy is made by `finish`. */
  readonly phase: 'copying' | 'following' | 'waiting';
  /** Found by the present scan, and how many the source had at its start. */
  readonly keys: number;
  readonly keysInAll: number;
  /** The age of the oldest report whose key is not copied yet. Undefined unless it is following. */
  readonly lagMs: number | undefined;
}

export interface ScanMover {
  readonly progress: ScanProgress;
  /** Resolves when the signal aborts. It repairs broken links by itself. Rejects with a one-line `PiazzaError` if it cannot go on. */
  run(signal: AbortSignal): Promise<void>;
  /** While it runs: resolves when all that the source has done before this call is copied. */
  catchUp(): Promise<void>;
  /** The same once writers stand still, with what no source reports: groups of streams, and functions. */
  finish(): Promise<void>;
}

export interface MoveInWish {
  /** Any node of the source. */
  readonly from: Endpoint;
  /** The move must have begun. */
  readonly moveId: string;
  /** Patterns of keys to leave out, as in KEYS. */
  readonly skip: readonly string[];
  /** Takes a line for the operator. */
  readonly say: (line: string) => void;
}

export function scanMoverIn(_context: Context, _wish: MoveInWish): ScanMover {
  throw new Error('the scan mover is not built yet');
}
