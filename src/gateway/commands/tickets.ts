/** Wrappers for tickets (the callbacks that deliver a reply to a client), which observe or transform the reply. */
import { spansWhenNumbered } from '../../redis/commands/piazza/once.ts';
import { usersErrorIn } from '../../redis/resp/users-errors.ts';
import type { Finish } from '../../redis/frontend/session/dispatcher.ts';
import { Failure, OK, type Reply } from '../../common/reply.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { withEncodedElements } from '../../redis/resp/encoded-elements.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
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
    if (raw[0] !== ARRAY) return ticket.answerRaw(raw);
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
const BULK = 0x24;
const ARRAY = 0x2a;
const LF = 0x0a;

/** Converts the nulls in a RESP2 list to their RESP3 form. */
export const withNulls = (ticket: Ticket): Ticket => ({
  answer: (reply) => ticket.answer(reply),
  answerRaw: (raw) => ticket.answerRaw(nullsInThree(raw)),
});

/** Replaces RESP2 nulls by RESP3 nulls. No recursion is needed, since RESP lays out nested elements sequentially. */
function nullsInThree(raw: Buffer): Buffer {
  if (!raw.includes('-1\r\n')) return raw;
  const pieces: Buffer[] = [];
  let from = 0;
  for (let at = 0; at < raw.length;) {
    const end = raw.indexOf(LF, at) + 1;
    if (end <= at) return raw;
    const isCounted = raw[at] === BULK || raw[at] === ARRAY;
    const length = isCounted ? Number(raw.toString('latin1', at + 1, end - 2)) : 0;
    if (length === -1) {
      pieces.push(raw.subarray(from, at), NULL3);
      from = end;
    }
    at = raw[at] === BULK && length >= 0 ? end + length + 2 : end;
  }
  return pieces.length === 0 ? raw : Buffer.concat([...pieces, raw.subarray(from)]);
}
