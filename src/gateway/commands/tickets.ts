/** Wrappers for tickets (the callbacks that deliver a reply to a client), which observe or transform the reply. */
import { spansWhenNumbered } from '../../redis/commands/piazza/once.ts';
import { usersErrorIn } from '../../redis/resp/users-errors.ts';
import type { Finish } from '../../redis/frontend/session/dispatcher.ts';
import { Failure, OK, type Reply } from '../../common/reply.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { ElementCursor, withEncodedElements } from '../../redis/resp/encoded-elements.ts';
import { decodeReply, SIGN } from '../../redis/resp/scanner.ts';
import type { Protocol } from '../../redis/resp/writer.ts';
import { CROSS_SLOT, forNumbering, isError } from '../refusal.ts';

export type TicketWrapper = (ticket: Ticket) => Ticket;

/** Calls `first` with the reply, decoded or raw, before passing the reply on. */
export const after = (first: (reply?: Reply, raw?: Buffer) => void, ticket: Ticket): Ticket => ({
  answer: (reply) => {
    first(reply);
    ticket.answer(reply);
  },
  answerRaw: (raw) => {
    first(undefined, raw);
    ticket.answerRaw(raw);
  },
});

/** Passes the owner's reply through `finish`, for example if the owner runs only part of a transaction. */
export function completed(finish: Finish, ticket: Ticket, decode = decodeReply): Ticket {
  const complete = (theirs: Reply): void => ticket.answer(finish(theirs));
  return { answer: complete, answerRaw: (raw) => complete(decode(raw)) };
}

/** Wraps the ticket of a transaction step. The owner's reply to each command reaches the client byte for byte. */
export function forTransaction(finish: Finish | undefined, protocol: Protocol): TicketWrapper | undefined {
  if (finish === undefined) return protocol === 3 ? withNulls : undefined;
  const decode = (raw: Buffer): Reply =>
    withEncodedElements(protocol === 3 ? nullsInThree(raw) : raw, protocol);
  return (ticket) => completed(finish, ticket, decode);
}

/** A ticket that takes `count` replies, and then passes on the first error among them, or OK. */
export function joinedTicket(count: number, ticket: Ticket): Ticket {
  let left = count;
  let failure: Failure | undefined;
  const hear = (reply: Reply): void => {
    if (reply instanceof Failure) failure ??= reply;
    if ((left -= 1) === 0) ticket.answer(failure ?? OK);
  };
  return { answer: hear, answerRaw: (raw) => hear(decodeReply(raw)) };
}

const ONE = '*1\r\n';

/**
 * Unwraps the reply to a single command that was sent as a transaction. An error of the transaction passes unchanged.
 * The wire does not tell the origin of an error inside the reply, so a script's counts as a user's.
 */
export const onlyReply = (ticket: Ticket, isScript = false): Ticket => ({
  answer: (reply) => ticket.answer(reply),
  answerRaw: (raw) => {
    if (raw[0] !== SIGN.array) return ticket.answerRaw(raw);
    const only = raw.subarray(ONE.length);
    return isScript && isError(only) ? ticket.answer(usersErrorIn(only)) : ticket.answerRaw(only);
  },
});

/**
 * Wraps the ticket of an idempotent write (`PIAZZA ONCE`), so that the error for a lost reply has its documented text,
 * on which clients may match.
 */
export const numbered = (ticket: Ticket): Ticket => ({
  answer: (reply) => ticket.answer(reply),
  answerRaw: (raw) =>
    raw.equals(CROSS_SLOT) ? ticket.answer(spansWhenNumbered) : ticket.answerRaw(forNumbering(raw)),
});

const NULL3 = Buffer.from('_\r\n');

/** Converts the nulls in a RESP2 list to their RESP3 form. */
export const withNulls = (ticket: Ticket): Ticket => ({
  answer: (reply) => ticket.answer(reply),
  answerRaw: (raw) => ticket.answerRaw(nullsInThree(raw)),
});

/** Replaces RESP2 nulls by RESP3 nulls, at any depth. An invalid reply stays as it is. */
function nullsInThree(raw: Buffer): Buffer {
  if (!raw.includes('-1\r\n')) return raw;
  const pieces: Buffer[] = [];
  const cursor = new ElementCursor(raw);
  let from = 0;
  while (cursor.next()) {
    if (cursor.length !== -1) continue;
    pieces.push(raw.subarray(from, cursor.from), NULL3);
    from = cursor.end;
  }
  return pieces.length === 0 || !cursor.isAtEnd ? raw : Buffer.concat([...pieces, raw.subarray(from)]);
}
