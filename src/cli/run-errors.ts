/** Turns errors into an exit status and a message on standard error, for all commands alike. */
import { PiazzaError, UsageError } from '../client/errors.ts';
import { OTHER_PROTOCOL } from '../client/handshake.ts';
import { exit, type ExitStatus, type World } from './world.ts';

/** An invalid command line. Used instead of the parser's plain error, which would look like a bug. */
export class Misuse extends Error {
  override readonly name = 'Misuse';
}

/** Writes the message to standard error. A bug is thrown again, with its stack. */
export function explain(error: unknown, { complain }: Pick<World, 'complain'>): ExitStatus {
  if (error instanceof Misuse || error instanceof UsageError) {
    complain(`piazza-client: ${error.message}`);
    if (error instanceof Misuse) complain('piazza-client: --help lists all commands and options');
    return exit.usage;
  }
  if (!(error instanceof PiazzaError)) throw error;
  complain(`${error.code} ${error.message}`);
  return statusOf(error);
}

export function statusOf(error: PiazzaError): ExitStatus {
  if (error.code === OTHER_PROTOCOL) return exit.refused;
  switch (error.name) {
    case 'RefusedError':
      return exit.refused;
    case 'UsageError':
      return exit.usage;
    case 'UnreachableError':
    case 'TimeoutError':
      return exit.unreachable;
    default:
      // A definite error here means that the command was interrupted before it was sent. Otherwise its outcome is
      // unknown.
      return error.definite ? exit.unreachable : exit.uncertain;
  }
}
