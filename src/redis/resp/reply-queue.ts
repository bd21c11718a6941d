/**
 * Keeps the replies of a connection in the order of its commands, even if some are known later than others.
 *
 *      commands    GET a     SET b      PING
 *      answers     now       a ticket   now
 *      written     at once   ┄┄┄┄┄┄┄┄►  waits behind the ticket
 *
 * A ticket is a placeholder for a deferred reply. While no ticket is open, replies go straight to the writer. A ticket
 * remembers the RESP version in use when its command arrived, since HELLO may change it meanwhile. The queue only keeps
 * counts; its caller enforces the limits.
 *
 * Invariants
 *   1. The first entry in the queue is an open ticket. Everything before it has been written.
 *   2. `pending` is the number of open tickets, `requestBytes` the weight of their commands, and `heldBytes` the
 *      approximate size of the replies in the queue.
 *   3. Whatever is appended gets the next number. Everything with a number below `written` has been written.
 */
import { encodeUsersError } from './users-errors.ts';
import { addTo } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { invariant } from '../../common/invariant.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { type Protocol, type RespWriter, weightOf } from './writer.ts';

/** A handle for a deferred reply. Use it exactly once. If the connection has closed, the reply is ignored. */
export interface Ticket {
  answer(reply: Reply): void;
  /** Like `answer`, with bytes already encoded for the version of RESP that was in use when the ticket was made. */
  answerRaw(bytes: Buffer): void;
}

/** A ticket that passes its reply on, and then calls `then`. */
export const followedBy = (ticket: Ticket, then: () => void): Ticket => ({
  answer(reply) {
    ticket.answer(reply);
    then();
  },
  answerRaw(raw) {
    ticket.answerRaw(raw);
    then();
  },
});

/** The command of a ticket. */
interface Sized {
  /** In bytes. */
  readonly weight: number;
}

/** The initial estimate of a reply's size (`usualReplyBytes`). */
const FIRST_REPLY_BYTES = 1024 * 1024;

/** The rate at which the estimate decays with each smaller reply. It converges within a few dozen replies. */
const SINKING = 1 / 32;

/** A ticket that keeps its place in the order, but sends nothing. Only `observer` sees the reply. */
export function silent(ticket: Ticket, observer: { noteReply(reply: Reply, raw?: Buffer): void }): Ticket {
  const swallow = (reply: Reply, raw?: Buffer): void => {
    ticket.answerRaw(EMPTY);
    observer.noteReply(reply, raw);
  };
  return { answer: swallow, answerRaw: (raw) => swallow(undefined, raw) };
}

/** A ticket that discards its reply, for commands that follow the one that ended the connection. */
export const unheard: Ticket = { answer: () => undefined, answerRaw: () => undefined };

type Settling<Command> = (command: Command, reply: Reply, raw: Buffer | undefined) => void;

export class ReplyQueue<Command extends Sized = Sized> {
  readonly #writer: RespWriter;
  readonly #settling: Settling<Command>;
  /** Called with the size of a command's reply, when the reply is written or is queued behind a ticket. */
  onMeasured: (command: Command, bytes: number) => void = () => undefined;
  #tellsOrigins = false;
  #first: ReplySlot<Command> | undefined;
  #last: ReplySlot<Command> | undefined;
  #closed = false;
  /** Push messages to write just before a reply, by the number of that reply. */
  #ahead: Map<number, Buffer[]> | undefined;
  #blocking = -1;
  length = 0;
  pending = 0;
  requestBytes = 0;
  heldBytes = 0;
  written = 0;
  #newlyHeld = 0;
  /** The size of recent replies: rises at once to that of the largest, and falls slowly. */
  usualReplyBytes = FIRST_REPLY_BYTES;

  /** `settling` is called with a ticket's command and answer, just before the reply is written or queued. */
  constructor(writer: RespWriter, settling: Settling<Command>) {
    this.#writer = writer;
    this.#settling = settling;
  }

  /** The number of the next reply to be appended. */
  get next(): number {
    return this.written + this.length;
  }

  reply(reply: Reply, protocol: Protocol, command?: Command): void {
    if (this.#first !== undefined) return this.#hold(reply, undefined, protocol, command);
    this.#write(reply, undefined, protocol, command);
    this.written += 1;
  }

  replyRaw(bytes: Buffer): void {
    if (this.#first !== undefined) return this.#hold(undefined, bytes, 2);
    this.#write(undefined, bytes, 2);
    this.written += 1;
  }

  /**
   * Writes a message in front of all replies that are still to come. Returns false if that is impossible: in RESP2 the
   * client would take the message for the first of these replies.
   */
  overtake(bytes: Buffer): boolean {
    if (this.#first?.protocol === 2) return false;
    this.#write(undefined, bytes, 2);
    return true;
  }

  /** From now on, the other end is told which errors a user has worded (`users-errors.ts`). */
  tellOrigins(): void {
    this.#tellsOrigins = true;
  }

  /** Marks the last deferred reply as that of a blocking command, which may wait for ever. */
  noteBlocking(): void {
    this.#blocking = this.next - 1;
  }

  /** Writes a push message after all earlier replies, but ahead of a blocked command's pending reply. */
  push(bytes: Buffer): void {
    if (this.length > 0 && this.#blocking === this.next - 1) this.insertBefore(this.#blocking, bytes);
    else this.replyRaw(bytes);
  }

  /** Writes a message as soon as all replies before the one with this number are written. */
  insertBefore(reply: number, bytes: Buffer): void {
    if (reply <= this.written && this.overtake(bytes)) return;
    if (reply <= this.written || reply >= this.next) return this.replyRaw(bytes);
    addTo((this.#ahead ??= new Map<number, Buffer[]>()), reply, bytes);
    this.#keep(bytes.length);
  }

  /** Like `overtake`, but also in RESP2. Used towards another server, which can tell these messages from replies. */
  notify(bytes: Buffer): void {
    this.#write(undefined, bytes, 2);
  }

  defer(protocol: Protocol, command: Command): Ticket {
    const owed = new ReplySlot(this, protocol, command);
    this.pending += 1;
    this.requestBytes += command.weight;
    this.#append(owed);
    return owed;
  }

  /** Called by a ticket when its reply is known. */
  settle(owed: ReplySlot<Command>, reply: Reply, raw: Buffer | undefined): void {
    if (this.#closed) return;
    const { command } = owed;
    invariant(command !== undefined && !owed.known, 'a command is answered once');
    this.pending -= 1;
    this.requestBytes -= command.weight;
    this.#settling(command, reply, raw);

    owed.know(reply, raw);
    if (owed === this.#first) this.#writeKnown();
    else this.#keepReply(owed);
  }

  /** The client has gone: drops what is in the queue, and ignores later replies. */
  close(): void {
    this.#closed = true;
    this.#ahead = undefined;
    this.#first = undefined;
    this.#last = undefined;
    this.length = 0;
    this.pending = 0;
    this.requestBytes = 0;
    this.heldBytes = 0;
  }

  #append(owed: ReplySlot<Command>): void {
    if (this.#last === undefined) this.#first = owed;
    else this.#last.next = owed;
    this.#last = owed;
    this.length += 1;
  }

  #hold(reply: Reply, raw: Buffer | undefined, protocol: Protocol, command?: Command): void {
    const owed = new ReplySlot(this, protocol, command);
    owed.know(reply, raw);
    this.#keepReply(owed);
    this.#append(owed);
  }

  /** Accounts for a reply that must wait. Its command is released, because `requestBytes` no longer counts it. */
  #keepReply(owed: ReplySlot<Command>): void {
    if (owed.command !== undefined) this.onMeasured(owed.command, owed.weight);
    owed.command = undefined;
    this.#keep(owed.weight);
  }

  #keep(bytes: number): void {
    this.heldBytes += bytes;
    this.#newlyHeld += bytes;
  }

  /** Returns and resets the number of reply bytes that were queued behind a ticket since the last call. */
  takeNewlyHeld(): number {
    const bytes = this.#newlyHeld;
    this.#newlyHeld = 0;
    return bytes;
  }

  #writeKnown(): void {
    let owed = this.#first;
    while (owed?.known === true) {
      this.#write(owed.reply, owed.raw, owed.protocol, owed.command);
      this.written += 1;
      this.length -= 1;
      if (this.#ahead !== undefined) this.#writeAhead(this.#ahead);
      owed = owed.leave();
      // A reply that became known behind an open ticket counts in `heldBytes` until it is first in the queue.
      if (owed?.known === true) this.heldBytes -= owed.weight;
    }
    this.#first = owed;
    if (owed === undefined) this.#last = undefined;
  }

  #writeAhead(ahead: Map<number, Buffer[]>): void {
    for (const bytes of ahead.get(this.written) ?? []) {
      this.#writer.writeRaw(bytes);
      this.heldBytes -= bytes.length;
    }
    ahead.delete(this.written);
    if (ahead.size === 0) this.#ahead = undefined;
  }

  #write(reply: Reply, raw: Buffer | undefined, protocol: Protocol, command?: Command): void {
    const before = this.#writer.size;
    if (raw !== undefined) this.#writer.writeRaw(raw);
    else if (this.#tellsOrigins && reply instanceof Failure && reply.origin === 'user')
      this.#writer.writeRaw(encodeUsersError(reply));
    else this.#writer.write(reply, protocol);
    const bytes = this.#writer.size - before;
    const sunk = this.usualReplyBytes * (1 - SINKING);
    this.usualReplyBytes = bytes > sunk ? bytes : sunk;
    if (command !== undefined) this.onMeasured(command, bytes);
  }
}

/** An entry of the queue: a ticket, or a reply that waits behind one. */
class ReplySlot<Command extends Sized> implements Ticket {
  readonly #queue: ReplyQueue<Command>;
  readonly protocol: Protocol;
  /** Cleared once the reply has been written, or waits behind a ticket. */
  command: Command | undefined;
  known = false;
  reply: Reply;
  raw: Buffer | undefined;
  weight = 0;
  next: ReplySlot<Command> | undefined;

  constructor(queue: ReplyQueue<Command>, protocol: Protocol, command: Command | undefined) {
    this.#queue = queue;
    this.protocol = protocol;
    this.command = command;
    this.reply = undefined;
    this.raw = undefined;
    this.next = undefined;
  }

  answer(reply: Reply): void {
    this.#queue.settle(this, reply, undefined);
  }

  answerRaw(bytes: Buffer): void {
    this.#queue.settle(this, undefined, bytes);
  }

  /**
   * Unlinks this entry and returns the next. Otherwise old replies would keep newer ones in memory
   * (`sequence-buffer.ts`).
   */
  leave(): ReplySlot<Command> | undefined {
    const { next } = this;
    this.next = this.command = undefined;
    return next;
  }

  know(reply: Reply, raw: Buffer | undefined): void {
    this.known = true;
    this.reply = reply;
    this.raw = raw;
    this.weight = raw === undefined ? weightOf(reply) : raw.length;
  }
}
