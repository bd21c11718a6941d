/**
 * SHUTDOWN, which stops `piazza-server` gracefully. Unlike SIGTERM, it waits for the final RDB dump however long that
 * takes, and without FORCE the server keeps running if the dump fails. NOW makes no difference.
 *
 * Invariant: shutdown starts only after the client's earlier commands are answered. Its later commands never run.
 */
import { decoded } from '../../../common/text/decoded.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { syntaxError, textOf } from '../../resp/errors.ts';
import type { Saving } from './saving.ts';
import type { Session } from './session.ts';
import { awaitsReplies, suspend, type Suspendable } from '../../resp/suspension/suspended-command.ts';

export interface StoppingClient extends Suspendable, Pick<Session, 'user' | 'remoteAddress'> {
  /** How many of the client's commands have no reply yet. */
  readonly pending: number;
  reply(reply: Reply): void;
}

export interface Stoppable {
  /** Stops the process, and logs `why`. Absent on servers that clients cannot shut down. */
  readonly shutDown?: ((why: string) => void) | undefined;
  /** Absent on servers that do not write dumps. */
  readonly saving?: Saving | undefined;
}

const ARGS: ReadonlySet<string> = new Set(['save', 'nosave', 'now', 'force']);

const notHere = new Failure(
  "ERR unknown command 'shutdown': only piazza-server takes it, so send SIGTERM instead",
);
const unsaved = new Failure('ERR Errors trying to SHUTDOWN. Check logs.');
const nothingToAbort = new Failure('ERR No shutdown in progress.');

/** Clients whose final dump failed. Their held-back SHUTDOWN is dispatched again, and then gets the error. */
const failed = new WeakSet<StoppingClient>();

/** As in Redis, success has no reply: the connection ends with the server. */
export function shutdown(
  client: StoppingClient,
  args: readonly Buffer[],
  { shutDown, saving }: Stoppable,
): void {
  if (shutDown === undefined) return client.reply(notHere);
  const texts = new Set(args.slice(1).map((arg) => textOf(arg).toLowerCase()));
  const refusal = refusalOf(texts) ?? (failed.delete(client) ? unsaved : undefined);
  if (refusal !== undefined) return client.reply(refusal);
  if (awaitsReplies(client)) return;
  const command = suspend(client);
  const stop = (isSaved: boolean): void => {
    if (isSaved || texts.has('force'))
      return shutDown(`SHUTDOWN by ${decoded(client.user?.name ?? 'nobody')} at ${client.remoteAddress}`);
    failed.add(client);
    command.resume();
  };
  if (saving === undefined) stop(true);
  else
    saving.beforeShutdown(
      (['save', 'nosave'] as const).find((arg) => texts.has(arg)),
      stop,
    );
}

function refusalOf(args: ReadonlySet<string>): Failure | undefined {
  if (args.size === 1 && args.has('abort')) return nothingToAbort;
  const isKnown = [...args].every((arg) => ARGS.has(arg));
  return isKnown && !(args.has('save') && args.has('nosave')) ? undefined : syntaxError;
}
