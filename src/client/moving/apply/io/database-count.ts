/** How many databases the cluster has. */
import { isList } from '../../../../common/reply.ts';
import type { Context } from '../../../cli/commands/command.ts';
import { AnswerError } from '../../../errors.ts';

export async function databaseCount({ cluster, call }: Pick<Context, 'cluster' | 'call'>): Promise<number> {
  const reply = await cluster.command(['CONFIG', 'GET', 'databases'], { ...call, purpose: 'read' });
  const value = isList(reply) ? reply[1] : undefined;
  if (!Buffer.isBuffer(value)) throw new AnswerError('the cluster does not say how many databases it has');
  return Number(value.toString());
}
