/** CLIENT KILL: closes connections of this process, after all their replies so far have been sent. */
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { textOf } from '../../resp/errors.ts';
import type { Session, SessionDeps } from '../session/session.ts';
import { type Asking, filterOf, type Test } from './client-filter.ts';

export const noSuchClient = new Failure('ERR No such client');

const SKIP_ME = ['skipme', 'yes'].map((arg) => Buffer.from(arg));

/**
 * `CLIENT KILL host:port` closes one connection. The filter form closes all matching connections and returns their
 * number; by default it skips the caller's own connection.
 */
export function killClients(
  [, , ...args]: readonly Buffer[],
  self: Session | undefined,
  deps: SessionDeps,
): Reply {
  const asking = { self, deps };
  if (args.length === 1)
    return killed(asking, (session) => session.remoteAddress === textOf(args[0])) > 0 ? OK : noSuchClient;
  const isMeant = filterOf([...SKIP_ME, ...args], asking);
  return isMeant instanceof Failure ? isMeant : killed(asking, isMeant);
}

function killed({ self, deps }: Asking, isMeant: Test): number {
  const found = [...deps.sessions()].filter(isMeant);
  for (const session of found) {
    // A client that kills its own connection gets its reply first.
    if (session.id === self?.id) session.closeAfterThis();
    else session.closeAfterReplies();
  }
  return found.length;
}
