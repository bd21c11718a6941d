/** Decides whether a finished script's writes are kept, and which reply its client gets (protocol, L2 and L3). */
import type { ScriptErrors } from '../../common/script-errors.ts';
import { faults, isUncertain, refusalIn, saysNothingWasDone } from '../../common/fault.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import type { Ending } from '../lua/task.ts';
import type { ScriptKind } from './long-scripts.ts';

/** Whether the script ended with an error that would also end it in Redis, rather than at a limit of Piazza. */
export const hasOwnError = ({ cause, reply }: Ending): boolean =>
  cause === 'error' && !(reply instanceof Failure && saysNothingWasDone(reply.text));

export const isKept = (ending: Ending, errors: ScriptErrors | undefined): boolean =>
  ending.cause === 'return' || (errors === 'keep' && hasOwnError(ending));

/**
 * Prefixes `ERR` to a script's error if its code is reserved for servers, because it asks for a retry or reports an
 * unknown outcome. With `hasKeptWrites` (the script failed, but its writes are kept), codes that promise that nothing
 * was done are prefixed too.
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
