/** Asks the cluster for one of its settings. */
import { isList } from '../../common/reply.ts';
import type { Context } from '../context.ts';
import { AnswerError } from '../../client/errors.ts';

type Asker = Pick<Context, 'cluster' | 'call'>;

export async function textSetting({ cluster, call }: Asker, name: string): Promise<string> {
  const reply = await cluster.command(['CONFIG', 'GET', name], { ...call, purpose: 'read' });
  const value = isList(reply) ? reply[1] : undefined;
  if (!Buffer.isBuffer(value)) throw new AnswerError(`the cluster does not answer CONFIG GET ${name}`);
  return value.toString();
}

export async function numberSetting(asker: Asker, name: 'databases' | 'maxmemory'): Promise<number> {
  return Number(await textSetting(asker, name));
}
