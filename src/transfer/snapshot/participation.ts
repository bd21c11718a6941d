/**
 * Finds out whether a ring has ever committed a cross-partition transaction. Its snapshots must then be taken together
 * (Y9). The answer is only a forecast: a slave refuses to be read otherwise, and the reader then begins again.
 */
import { RefusedError } from '../../client/errors.ts';
import { NEEDS_BARRIER } from '../../common/message/snapshot.ts';
import type { Context } from '../context.ts';
import type { SnapshotCommands } from './snapshot-commands.ts';

export async function usesTransactions(
  { cluster, call }: Context,
  commands: SnapshotCommands,
): Promise<boolean> {
  const { owners } = await cluster.ring(call);
  if (owners.length === 1) return false;
  const asked = [...new Set(owners)].filter((owner) => owner >= 0);
  const replies = await Promise.all(asked.map((owner) => commands.hasParticipated(owners.indexOf(owner))));
  return replies.includes(true);
}

/** Whether a slave has refused a snapshot that was taken by itself. */
export const needsBarrier = (error: unknown): boolean =>
  error instanceof RefusedError && error.message === NEEDS_BARRIER;

export const MAY_BE_TORN = 'may have only a part of a transaction over several partitions';
