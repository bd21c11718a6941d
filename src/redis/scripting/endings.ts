/** What becomes of a script's writes when it ends, and what its client hears then (protocol, L2 and L3). */
import type { ScriptErrors } from '../../common/script-errors.ts';
import { faults, isUncertain, refusalIn, saysNothingWasDone } from '../../common/fault.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import type { Ending } from '../lua/task.ts';
import type { ScriptKind } from './long-scripts.ts';

/** Whether an error has ended it that would also end it in Redis, and not a limit of Piazza. */
export const hasOwnError = ({ cause, reply }: Ending): boolean =>
  cause === 'error' && !(reply instanceof Failure && saysNothingWasDone(reply.text));

export const isKept = (ending: Ending, errors: ScriptErrors | undefined): boolean =>
  ending.cause === 'return' || (errors === 'keep' && hasOwnError(ending));

/**
 * Only a server refuses a command so that it is sent again, or says that nobody knows what it did. `hasKeptWrites`: an error has
 * ended the script, and its writes stay, so no code may say that nothing was done.
 */
export function inOwnWords(reply: Reply, hasKeptWrites: boolean): Reply {
  if (!(reply instanceof Failure)) return reply;
  const [code = ''] = reply.text.split(' ', 1);
  const isServers =
    refusalIn(reply.text) !== undefined ||
    isUncertain(reply) ||
    reply.text.startsWith('ASK ') ||
    (hasKeptWrites && Object.hasOwn(faults, code));
  return isServers ? new Failure(`ERR ${reply.text}`) : reply;
}

export const killed: Readonly<Record<ScriptKind, Failure>> = {
  script: new Failure('ERR Script killed by user with SCRIPT KILL.'),
  function: new Failure('ERR Script killed by user with FUNCTION KILL.'),
};
