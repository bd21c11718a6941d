/**
 * Runs scripts at the read port, which poses as a Redis replica. A Redis replica runs any script until it tries to
 * write, so client libraries send it plain `EVAL` for reads. To match that, a script is run in its `_RO` form, and
 * the error at its first write is replaced by a replica's READONLY error.
 */
import { beginsWith } from '../../common/fault.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { Failure, isList, type Reply } from '../../common/reply.ts';
import { type CommandSpec, commandOf } from '../../redis/commands/registry.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { type Request, requestOf } from '../../redis/resp/request.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { onlyReads } from '../../redis/frontend/scripting/calls.ts';
import { mayWrite } from '../../redis/frontend/scripting/interpreter.ts';
import { isScript } from '../../redis/frontend/scripting/script-args.ts';
import type { Finish, Restated } from '../../redis/frontend/session/role.ts';
import type { Session } from '../../redis/frontend/session/session.ts';
import type { Queued } from '../../redis/frontend/transactions/transaction.ts';
import { readOnlyReplica, type Standalone } from '../../redis/frontend/session/standalone.ts';
import { isLibrariesChange } from '../../redis/frontend/session/functions.ts';
import { isFlush } from '../../redis/commands/generic/flush.ts';

const ERROR = 0x2d;

/** The requests that the gateway has rewritten to their `_RO` form. */
const restated = new WeakSet<Request>();

export const isRestated = (request: Request): boolean => restated.has(request);

/**
 * The error with which the read port refuses a command, if any. A client that supports REDIRECT is redirected to the
 * master for writes, and also for reads unless it has sent READONLY.
 */
export function refusalOfReplica(
  { takesRedirects, hasSaidReadOnly }: Session,
  { spec, args }: Queued,
  standalone: () => Standalone | undefined,
): Failure | undefined {
  const isRead = (spec.kind === 'read' || spec.kind === 'ring') && hasSaidReadOnly !== true;
  const master =
    takesRedirects === true && (isRead || isChange(spec, args)) ? standalone()?.master : undefined;
  if (master !== undefined) return new Failure(`REDIRECT ${master.host}:${master.port}`);
  return isChange(spec, args) ? readOnlyReplica : undefined;
}

const isChange = (spec: CommandSpec, args: readonly Buffer[]): boolean =>
  spec.kind === 'write' || isFlush(spec) || isLibrariesChange(spec, args);

/** Rewrites a script call to its `_RO` form. Undefined unless the command is a script that may write. */
export function asReadOnly(given: CommandSpec, { args }: Request): Restated | undefined {
  const name = isScript(given) && given.kind === 'write' ? Buffer.from(`${given.name}_ro`) : EMPTY;
  const spec = commandOf(name);
  if (spec === undefined) return undefined;
  const request = requestOf([name, ...args.slice(1)]);
  restated.add(request);
  return { spec, request };
}

function asReplica(reply: Reply): Reply {
  if (!(reply instanceof Failure)) return reply;
  if (beginsWith(reply, mayWrite.text)) return readOnlyReplica;
  const isWrite = beginsWith(reply, onlyReads.text);
  return isWrite ? new Failure(readOnlyReplica.text + reply.text.slice(onlyReads.text.length)) : reply;
}

export const answeringAsReplica = (ticket: Ticket): Ticket => ({
  answer: (reply) => ticket.answer(asReplica(reply)),
  answerRaw: (raw) => (raw[0] === ERROR ? ticket.answer(asReplica(decodeReply(raw))) : ticket.answerRaw(raw)),
});

/** Like `answeringAsReplica`, for the scripts of a transaction. */
export const finishingAsReplica =
  (finish: Finish = (theirs) => theirs): Finish =>
  (theirs) =>
    finish(isList(theirs) ? theirs.map(asReplica) : theirs);
