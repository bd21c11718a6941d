/**
 * Commits the cut-over of a move (a live data migration): sends the command that lets the target Piazza cluster accept
 * writes. If an error occurs after that command was sent, the outcome is unknown.
 */
import type { Context } from '../context.ts';
import { AbortedError, PiazzaError } from '../../client/errors.ts';
import { MoveApi } from '../cluster/move-api.ts';
import { moveError } from '../move-error.ts';
import { withSignal } from '../tasks.ts';

export class UnknownCommitError extends PiazzaError {
  override readonly name = 'UnknownCommitError';

  constructor(id: string, cause: PiazzaError) {
    const what = `it is not known whether the target takes writes (${reasonOf(cause)})`;
    super(
      'UNCERTAIN',
      `${what}: do not switch the applications; if its PIAZZA MOVE shows ${id} as ended, it does, and the move cannot go on`,
      false,
    );
  }
}

const reasonOf = (error: PiazzaError): string =>
  error instanceof AbortedError ? 'the cluster has not answered in time' : error.message;

/** Ends the move at the target cluster. @throws UnknownCommitError, or another PiazzaError if nothing was done. */
export async function endMove(piazza: Context, id: string, withinMs: number): Promise<void> {
  const request = { isSent: false };
  try {
    const api = await MoveApi.open(withSignal(piazza, AbortSignal.timeout(withinMs)));
    await api.end(id, () => (request.isSent = true));
  } catch (error) {
    if (!(error instanceof PiazzaError)) throw error;
    if (!request.isSent) throw moveError(reasonOf(error));
    throw new UnknownCommitError(id, error);
  }
}
