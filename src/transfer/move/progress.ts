/**
 * The progress of a live migration (a "move"), and the status line that shows it.
 *
 *     copying  [##########··········]   51%  12345 keys  about 2 min 5 s left
 */
import { durationText } from '../../common/text/amounts.ts';

export interface MoveProgress {
  /**
   * `receiving` and `checking` occur only if the source sends an RDB dump. In `following`, the initial copy is done,
   * and new changes are applied. `waiting` means that the source cannot report changes, so all data is copied during
   * the final cut-over, while writes are stopped.
   */
  readonly phase: 'receiving' | 'checking' | 'copying' | 'following' | 'waiting';
  /** The keys done in this phase, and the estimated number at the source. */
  readonly keys: number;
  readonly keysInAll: number;
  /** The replication lag: all writes older than this are copied. Undefined outside the phase `following`. */
  readonly lagMs: number | undefined;
}

const CAUGHT_UP_MS = 1_000;

export const isCaughtUp = ({ lagMs = Infinity }: MoveProgress): boolean => lagMs < CAUGHT_UP_MS;

/** What is left of the present phase: keys, or milliseconds of lag. */
export const leftOf = ({ phase, keys, keysInAll, lagMs = Infinity }: MoveProgress): number =>
  phase === 'following' ? lagMs : Math.max(0, keysInAll - keys);

/** Formats the status line. `bar` renders a fraction between 0 and 1. */
export function progressLine(
  progress: MoveProgress,
  leftMs: number | undefined,
  bar: (share: number) => string,
): string {
  const { phase, keys, keysInAll, lagMs } = progress;
  if (phase === 'waiting') return 'waiting for the cut-over';
  const estimate = leftMs === undefined || isCaughtUp(progress) ? '' : `  about ${durationText(leftMs)} left`;
  if (phase === 'following')
    return lagMs === undefined ? phase : `${phase}  lag ${secondsText(lagMs)}${estimate}`;
  return `${phase}  ${bar(Math.min(1, keys / Math.max(1, keysInAll)))}  ${keys} keys${estimate}`;
}

export const secondsText = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
