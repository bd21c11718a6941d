/** Asks the cluster for one of its settings. */
import { isList } from '../../common/reply.ts';
import type { Context } from '../context.ts';
import { AnswerError } from '../../client/errors.ts';

export async function numberSetting(
  { cluster, call }: Pick<Context, 'cluster' | 'call'>,
  name: 'databases' | 'maxmemory',
): Promise<number> {
  const reply = await cluster.command(['CONFIG', 'GET', name], { ...call, purpose: 'read' });
  const value = isList(reply) ? reply[1] : undefined;
  if (!Buffer.isBuffer(value)) throw new AnswerError(`the cluster does not answer CONFIG GET ${name}`);
  return Number(value.toString());
}
