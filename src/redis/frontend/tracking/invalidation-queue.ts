/**
 * Queues the invalidation messages for one tracking client, and orders them relative to its replies.
 *
 *     GET k     SET k v                  GET k      pipelined commands
 *     old       OK        invalidate k   v          a message follows the reply to the last command that has run
 *
 * Invariant: if an invalidation is sent before a reply that may contain the old value, it is repeated after that reply.
 */
import type { Mark } from '../../../common/mark.ts';
import { Push, type Reply } from '../../../common/reply.ts';
import { Deque } from '../../../common/util/deque.ts';
import { noteProgress } from '../../../common/progress.ts';
import { joined } from '../../../common/util/slices.ts';
import { encodeReply } from '../../resp/writer.ts';
import type { Listener } from '../pubsub/channels.ts';

/** A client's connection. */
export interface Client extends Listener {
  readonly id: number;
  /** Whether the connection is closing, and so gets no more messages. */
  readonly isClosing: boolean;
  /** The id of the current command for client-side caching, if any (`common/mark.ts`). */
  mark?: Mark | undefined;
  /** The number of the first reply that is not written yet. */
  readonly firstUnwritten: number;
  /** Sends a push message just before the reply numbered `reply`, once all earlier replies have been sent. */
  pushBefore(bytes: Buffer, reply: number): void;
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
  /** The number of the command's first reply. */
  readonly replyNumber: number;
}

/** A reply number that means "no reply". */
export const NOWHERE = -1;

const INVALIDATE = Buffer.from('invalidate');
const MESSAGE = Buffer.from('message');
const BROKEN = Buffer.from('tracking-redir-broken');

/** The channel for clients that use RESP2. They subscribe to it on a second connection. */
const CHANNEL = Buffer.from('__redis__:invalidate');

export class InvalidationQueue {
  /** The connection that gets the messages; undefined if it has closed. */
  target: Target | undefined;
  /** The id after REDIRECT; 0: none. */
  redirect = 0;
  /** Whether an invalidation was lost because the redirect target had closed. */
  isBroken = false;
  readonly #client: Client;
  #messages: Names[] = [];
  /** The client's commands that come after the last one known to have run. */
  readonly #commands = new Deque<Command>();
  /** The reply number of the latest read whose execution the slave will not report, so that its order is unknown. */
  #unreportedRead = NOWHERE;

  constructor(client: Client) {
    this.target = this.#client = client;
  }

  /** Registers the client's next command under the given number. */
  begin(number: number, isUnreportedRead: boolean): void {
    const { nextReply: reply, firstUnwritten } = this.#client;
    const commands = this.#commands;
    commands.push({ number, replyNumber: reply });
    while ((commands.at(1)?.replyNumber ?? Infinity) <= firstUnwritten) commands.shift();
    if (isUnreportedRead) this.#unreportedRead = reply;
  }

  /** Notes that the command with this number has run, so that later invalidations are sent after its reply. */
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
    // Messages on another connection cannot be ordered relative to this client's replies.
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
    const next = this.#commands.at(0)?.replyNumber ?? client.nextReply;
    if (this.#unreportedRead < client.firstUnwritten) client.pushBefore(bytes, next);
    else client.pushFirst(bytes, this.#unreportedRead);
  }
}

/** Sends invalidations to a REDIRECT target. */
export function redirectTo(target: Client, messages: readonly Reply[]): void {
  const bytes = bytesFor(target, messages, true);
  if (bytes !== undefined) target.pushFirst(bytes, NOWHERE);
}

/** Encodes invalidations. In RESP2 only a subscribed REDIRECT target can receive them; others get undefined. */
function bytesFor(target: Client, messages: readonly Reply[], isRedirected: boolean): Buffer | undefined {
  const { protocol, subscriptions } = target;
  if (protocol === 2 && !(isRedirected && subscriptions > 0)) return undefined;
  const encoded = messages.map((names) => {
    noteProgress();
    return encodeReply(new Push(protocol === 3 ? [INVALIDATE, names] : [MESSAGE, CHANNEL, names]), protocol);
  });
  return joined(encoded);
}
