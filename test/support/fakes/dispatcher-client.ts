/**
 * A client at a dispatcher, without a socket.
 *
 * As in `redis/frontend/connections/io/connection.ts` each command is claimed by one reply, in order, and a command
 * that is held back comes again after `resume`, with all behind it.
 */
import { invariant } from '../../../src/common/invariant.ts';
import type { Reply } from '../../../src/common/reply.ts';
import type { Ticket } from '../../../src/redis/resp/reply-queue.ts';
import { contextOf, DEFAULT_CONTEXT } from '../../../src/redis/commands/context.ts';
import type { Request } from '../../../src/redis/resp/request.ts';
import { encodeCommand, encodeReply } from '../../../src/redis/resp/writer.ts';
import type { DispatcherConnection } from '../../../src/redis/frontend/session/dispatcher.ts';
import { fakeSession } from '../../redis/commands/fake-session.ts';
import { capturable } from './capturable.ts';

interface Connection extends DispatcherConnection {
  readonly isFromServer: boolean;
  defer(): Ticket;
  accept(args: readonly Buffer[], size: number): void;
  hasRoom(): boolean;
}

interface CommandHandler {
  opened(connection: Connection): void;
  commands(connection: Connection, requests: readonly Request[]): void;
  closed(connection: Connection): void;
}

export const requestOf = (line: string): Request =>
  requestWith(line.split(' ').map((arg) => Buffer.from(arg)));

const requestWith = (args: readonly Buffer[]): Request => ({ args, raw: encodeCommand(args) });

const shown = (bytes: Buffer): string => bytes.toString('latin1').trimEnd().replaceAll('\r\n', ' ');

interface Answer {
  text: string | undefined;
  readonly number?: number;
}

export class DispatcherClient {
  readonly connection: Connection;
  readonly #dispatcher: CommandHandler;
  /** Answers in their order; undefined: one that is owed. */
  readonly #replies: Answer[] = [];
  #batch: readonly Request[] = [];
  #claimed = 0;
  #nextReply = 0;
  /** Commands that the dispatcher has taken itself and not answered yet. */
  #accepted = 0;
  #isSuspended = false;
  #isLast = false;

  constructor(
    dispatcher: CommandHandler,
    { id = 7, isForReads = false, isFromServer = true, remoteAddress = '127.0.0.1:50000' } = {},
  ) {
    const push = (bytes: Buffer): void => void this.#replies.push({ text: shown(bytes) });
    const nextReply = (): number => this.#nextReply;
    const isOpen = (): boolean => !this.#isSuspended && !(this.#isLast && this.#claimed > 0);
    const replies = this.#replies;
    let context = DEFAULT_CONTEXT;
    this.#dispatcher = dispatcher;
    this.connection = {
      ...fakeSession(id),
      isForReads,
      isFromServer,
      remoteAddress,
      push,
      pushFirst: push,
      pushBefore: push,
      get context() {
        return (context = contextOf(this, context));
      },
      get isOpen() {
        return isOpen();
      },
      get nextReply() {
        return nextReply();
      },
      get pending() {
        return replies.filter(({ text }) => text === undefined).length;
      },
      get firstUnwritten() {
        return replies.find(({ text }) => text === undefined)?.number ?? nextReply();
      },
      withhold: () => {
        const reply = this.#place();
        return () => void replies.splice(replies.indexOf(reply), 1);
      },
      reply: (reply) => this.#claim().answer(reply),
      replyRaw: (bytes) => this.#claim().answerRaw(bytes),
      defer: () => this.#claim(),
      hasRoom: isOpen,
      accept: () => void (this.#accepted += 1),
      keptBytes: 0,
      suspend: () => void (this.#isSuspended = true),
      resume: () => void (this.#isSuspended = false),
      closeAfterThis: () => void (this.#isLast = true),
    };
    capturable(this.connection);
    dispatcher.opened(this.connection);
  }

  /** Sends these in one batch; what it hears before the next turn. */
  say(...lines: readonly string[]): readonly string[] {
    this.#batch = [...this.#batch, ...lines.map(requestOf)];
    return this.heard();
  }

  /** The same with a single command, whose arguments may contain anything. */
  sayArgs(args: readonly Buffer[]): readonly string[] {
    this.#batch = [...this.#batch, requestWith(args)];
    return this.heard();
  }

  /** What it has heard since the last time. What was held back, and may go on, is handed over first. */
  heard(): readonly string[] {
    this.connection.onAnswered?.();
    if (this.connection.pending === 0) this.connection.suspended?.interrupt('drained');
    if (!this.#isSuspended && this.#batch.length > 0) this.#give();
    const isOwed = ({ text }: { text: string | undefined }): boolean => text === undefined;
    const first = this.#replies.findIndex(isOwed);
    const known = this.#replies.splice(0, first === -1 ? this.#replies.length : first);
    return known.map(({ text = '' }) => text);
  }

  leave(): void {
    this.#dispatcher.closed(this.connection);
  }

  #give(): void {
    this.#claimed = 0;
    this.#dispatcher.commands(this.connection, this.#batch);
    this.#batch = this.#isLast ? [] : this.#batch.slice(this.#claimed);
    invariant(
      this.#batch.length === 0 || this.#isSuspended,
      'each command is answered, deferred or held back',
    );
  }

  #place(): Answer {
    const reply = { text: undefined, number: this.#nextReply };
    this.#replies.push(reply);
    this.#nextReply += 1;
    return reply;
  }

  #claim(): Ticket {
    if (this.#accepted > 0) this.#accepted -= 1;
    else {
      invariant(this.#claimed < this.#batch.length, 'an answer belongs to a command');
      this.#claimed += 1;
    }
    const response = this.#place();
    const { protocol } = this.connection;
    return {
      answer: (reply: Reply) => void (response.text = shown(encodeReply(reply, protocol))),
      answerRaw: (bytes) => void (response.text = shown(bytes)),
    };
  }
}
