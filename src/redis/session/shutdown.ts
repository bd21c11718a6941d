/**
 * SHUTDOWN, which stops `piazza-server` as SIGTERM does. SAVE, NOSAVE, NOW and FORCE make no difference: what is acknowledged is
 * on disk.
 *
 * Invariant: the server begins to stop only when the client's earlier commands are answered, and none of its later ones is run.
 */
import { Failure, type Reply } from '../../common/reply.ts';
import type { Clock } from '../../common/runner.ts';
import { syntaxError, textOf } from '../commands/errors.ts';
import type { Patient } from './client/client-pause.ts';
import type { Session } from './session.ts';

export interface StoppingClient extends Patient, Pick<Session, 'user' | 'remoteAddress'> {
  /** How many of its commands have no answer yet. */
  readonly pending: number;
  reply(reply: Reply): void;
}

export interface Stoppable {
  readonly clock: Clock;
  /** Stops the process. `why` is for the log. Left out where clients cannot do that. */
  readonly shutDown?: ((why: string) => void) | undefined;
}

/** How often a client's earlier commands are looked at. They are answered within `--request-timeout`. */
const LOOK_MS = 10;

const WORDS: ReadonlySet<string> = new Set(['save', 'nosave', 'now', 'force']);

const notHere = new Failure(
  "ERR unknown command 'shutdown': only piazza-server takes it, so send SIGTERM instead",
);
const nothingToAbort = new Failure('ERR No shutdown in progress.');

/** As in Redis, success has no answer: the connection ends with the server. */
export function shutdown(
  client: StoppingClient,
  args: readonly Buffer[],
  { clock, shutDown }: Stoppable,
): void {
  if (shutDown === undefined) return client.reply(notHere);
  const refusal = refusalOf(new Set(args.slice(1).map((word) => textOf(word).toLowerCase())));
  if (refusal !== undefined) return client.reply(refusal);
  client.holdBack();
  if (client.pending > 0) clock.after(LOOK_MS, () => client.letGo());
  else shutDown(`SHUTDOWN by ${client.user?.name ?? 'nobody'} at ${client.remoteAddress}`);
}

function refusalOf(words: ReadonlySet<string>): Failure | undefined {
  if (words.size === 1 && words.has('abort')) return nothingToAbort;
  const isKnown = [...words].every((word) => WORDS.has(word));
  return isKnown && !(words.has('save') && words.has('nosave')) ? undefined : syntaxError;
}
