/**
 * Asks a ring for a *cut*: log positions of all partitions that together are one instant, without a part of a round.
 */
import { AnswerError } from '../../client/errors.ts';
import { admin } from '../../common/message/admin.ts';
import { isList } from '../../common/reply.ts';
import type { Context } from '../context.ts';

export const NOT_ONE_INSTANT = 'is not of one instant, and may have only a part of a transaction';

/** The sequence number of each partition. With the id of a backup, the owners fix that state in its snapshots. */
export async function askForCut(
  { cluster, call }: Context,
  partitions: number,
  backup?: string,
): Promise<readonly number[]> {
  const args = [admin.word, 'CUT', ...(backup === undefined ? [] : [backup])];
  const reply = await cluster.command(args, { ...call, purpose: 'read' });
  const seqs = isList(reply) ? reply.map((position) => (isList(position) ? position[1] : undefined)) : [];
  if (seqs.length === partitions && seqs.every((seq) => typeof seq === 'number')) return seqs;
  throw new AnswerError(`${admin.word} CUT was answered with something unexpected`);
}
