/** Reads the function libraries of a remote Redis or Piazza. */
import { AnswerError } from '../../client/errors.ts';
import { Failure } from '../../common/reply.ts';
import { textsIn } from '../../redis/frontend/scripting/library-dump.ts';
import { hasNoLibraries } from '../cluster/info.ts';
import { refusalOf, type RemoteServer } from './server.ts';

/** The libraries' source code, sorted. Undefined if this user may not see it. */
export async function librariesAt(
  server: Pick<RemoteServer, 'name' | 'endpoint' | 'ask' | 'info'>,
): Promise<readonly string[] | undefined> {
  const reply = await server.ask(['FUNCTION', 'DUMP']);
  if (reply instanceof Failure && /^NOPERM|unknown command/.test(reply.text))
    return hasNoLibraries(reply.text, await server.info('memory')) ? [] : undefined;
  if (reply instanceof Failure) throw refusalOf(server.endpoint, 'FUNCTION DUMP', reply.text);
  const texts = reply instanceof Buffer ? textsIn(reply) : undefined;
  if (texts === undefined || texts instanceof Failure)
    throw new AnswerError(`${server.name} does not answer FUNCTION DUMP as Redis does`);
  return [...texts].sort();
}
