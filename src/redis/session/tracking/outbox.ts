/**
 * The invalidations for one client that tracks, and their place among its replies.
 *
 *     GET k     SET k v                  GET k      what the client has sent at once
 *     old       OK        invalidate k   v          a message follows the reply to the last command that has run
 *
 * Invariant: no message comes before a reply that may hold an older value, unless it comes again behind that reply.
 */
import type { Mark } from '../../../common/mark.ts';
import { Push, type Reply } from '../../../common/reply.ts';
import { Deque } from '../../../common/util/deque.ts';
import { noteProgress } from '../../../common/progress.ts';
import { joined } from '../../../common/util/slices.ts';
import { encodeReply } from '../../protocol/writer.ts';
import type { Listener } from '../../pubsub/channels.ts';

/** A client's connection. */
export interface Client extends Listener {
  readonly id: number;
  /** Whether the connection is closing, and so gets no more messages. */
  readonly isClosing: boolean;
  /** The mark of the current command, if it has one (`common/mark.ts`). */
  mark?: Mark | undefined;
  /** The number of the first answer that is not written yet. */
  readonly firstUnwritten: number;
  /** Sends bytes that answer no command as soon as all answers before the one with this number have left. */
  pushBefore(bytes: Buffer, answer: number): void;
}

/** A client of another machine that gets the messages (`redirects.ts`). */
export interface RemoteTarget {
  readonly id: number;
  /** Invalidates these keys, or all keys if `names` is undefined. */
  invalidate(names: Reply): void;
}

export type Target = Client | RemoteTarget;

/** The keys of an invalidation; undefined means all keys. */
export type Names = readonly Buffer[] | undefined;

interface Command {
  readonly number: number;
  /** The number of the command's first answer. */
  readonly answer: number;
}

/** No answer has this number. */
export const NOWHERE = -1;

const INVALIDATE = Buffer.from('invalidate');
const MESSAGE = Buffer.from('message');
const BROKEN = Buffer.from('tracking-redir-broken');

/** The channel for clients that use RESP2. They subscribe to it on a second connection. */
const CHANNEL = Buffer.from('__redis__:invalidate');

export class Outbox {
  /** The connection that gets the messages; undefined if it has closed. */
  target: Target | undefined;
  /** The id after REDIRECT; 0: none. */
  redirect = 0;
  /** Whether a message has found no target. */
  isBroken = false;
  readonly #client: Client;
  #messages: Names[] = [];
  /** The client's commands that come after the last one known to have run. */
  readonly #commands = new Deque<Command>();
  /** The last answer to a read whose slave does not report when it runs. */
  #unreportedRead = NOWHERE;

  constructor(client: Client) {
    this.target = this.#client = client;
  }

  /** The client's next command has this number. */
  begin(number: number, isUnreportedRead: boolean): void {
    const { nextAnswer: answer, firstUnwritten } = this.#client;
    const commands = this.#commands;
    commands.push({ number, answer });
    while ((commands.at(1)?.answer ?? Infinity) <= firstUnwritten) commands.shift();
    if (isUnreportedRead) this.#unreportedRead = answer;
  }

  /** Later messages follow the reply to the command with this number. */
  ran(number: number): void {
    this.send();
    while ((this.#commands.at(0)?.number ?? Infinity) <= number) this.#commands.shift();
  }

  add(names: Names): void {
    this.#messages.push(names);
  }

  send(): void {
    const messages = this.#messages;
    if (messages.length === 0) return;
    this.#messages = [];
    const { target } = this;
    if (target !== undefined && 'invalidate' in target)
      for (const names of messages) target.invalidate(names);
    else if (target === undefined || target.isClosing) this.#sendBroken(messages.length);
    else if (target === this.#client) this.#push(bytesFor(target, messages, this.redirect !== 0));
    // Messages on another connection cannot be put behind a reply on this one.
    else redirectTo(target, messages);
  }

  /** Sends the client one `tracking-redir-broken` for each invalidation that it misses. */
  #sendBroken(count: number): void {
    this.isBroken = true;
    if (this.#client.protocol === 2) return;
    const bytes = encodeReply(new Push([BROKEN, this.redirect]), 3);
    this.#push(Buffer.alloc(count * bytes.length, bytes));
  }

  #push(bytes: Buffer | undefined): void {
    const client = this.#client;
    if (bytes === undefined) return;
    const next = this.#commands.at(0)?.answer ?? client.nextAnswer;
    if (this.#unreportedRead < client.firstUnwritten) client.pushBefore(bytes, next);
    else client.pushFirst(bytes, this.#unreportedRead);
  }
}

/** Sends messages that are meant for another client. */
export function redirectTo(target: Client, messages: readonly Reply[]): void {
  const bytes = bytesFor(target, messages, true);
  if (bytes !== undefined) target.pushFirst(bytes, NOWHERE);
}

/** In RESP2 only a subscriber can tell a message from a reply. */
function bytesFor(target: Client, messages: readonly Reply[], isRedirected: boolean): Buffer | undefined {
  const { protocol, subscriptions } = target;
  if (protocol === 2 && !(isRedirected && subscriptions > 0)) return undefined;
  const encoded = messages.map((names) => {
    noteProgress();
    return encodeReply(new Push(protocol === 3 ? [INVALIDATE, names] : [MESSAGE, CHANNEL, names]), protocol);
  });
  return joined(encoded);
}
