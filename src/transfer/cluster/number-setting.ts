/** Asks the cluster for one of its settings. */
import { isList } from '../../common/reply.ts';
import type { Context } from '../context.ts';
import { AnswerError } from '../../client/errors.ts';

type Asker = Pick<Context, 'cluster' | 'call'>;

/** Undefined if the cluster does not know the setting. */
export async function textSetting({ cluster, call }: Asker, name: string): Promise<string | undefined> {
  const reply = await cluster.command(['CONFIG', 'GET', name], { ...call, purpose: 'read' });
  const value = isList(reply) ? reply[1] : undefined;
  return Buffer.isBuffer(value) ? value.toString() : undefined;
}

export async function numberSetting(asker: Asker, name: 'databases' | 'maxmemory'): Promise<number> {
  const text = await textSetting(asker, name);
  if (text === undefined) throw new AnswerError(`the cluster does not answer CONFIG GET ${name}`);
  return Number(text);
}
