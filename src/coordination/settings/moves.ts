/** Applies the admin commands that advance a move (a data migration into or out of the cluster) (T1). */
import { moveAfter, type MoveChange } from '../../common/move.ts';
import type { Shared } from '../membership/order.ts';

/**
 * Applies one step of a move. A repeated step is stored and sent to all servers again, since some may not have
 * confirmed the first attempt.
 */
export function withMove(shared: Shared, change: MoveChange): Shared | string {
  const move = moveAfter(shared.move, change);
  return typeof move === 'string' ? move : { ...shared, move };
}

/**
 * Whether a move is in its first stage. With `raft`, members that were declared dead must confirm that stage, too: a
 * member that is merely cut off from this server could be elected unaware of the move, and would then accept writes and
 * expire keys (T1).
 */
export const isFirstStage = ({ move }: Shared): boolean =>
  move?.stage === 'checking' || move?.stage === 'out';

export const moveText = ({ step, id }: MoveChange): string => `${step.toUpperCase()} of the move ${id}`;
