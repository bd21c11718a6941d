/**
 * Publishes a connection's messages in command order, and delays each reply until its messages have reached the other
 * servers (M4). For example, three pipelined commands run at these times:
 *
 *     SET k v     PUBLISH a 1              EVAL …publish a 2…
 *     at once     when SET is answered     when PUBLISH is answered: the key owner sends this message
 *
 * Messages sent by this server stay in order anyway, so consecutive PUBLISH commands do not wait for each other.
 */
import type { Message } from '../../../common/pubsub.ts';
import { Deque } from '../../../common/util/deque.ts';
import type { Reply } from '../../../common/reply.ts';
import type { Ticket } from '../../resp/reply-queue.ts';
import type { PubSub } from './pubsub.ts';
import { suspend, type Suspendable, type SuspendedCommand } from '../../resp/suspension/suspended-command.ts';

export interface Publisher extends Suspendable {
  /** How many of the client's replies are still to come. */
  readonly pending: number;
  subscriptions: number;
  /** The number of the next reply, and of the first one that is not written yet. */
  readonly nextReply: number;
  readonly firstUnwritten: number;
  /** Called in each turn in which a reply has come. */
  onAnswered?: (() => void) | undefined;
  reply(reply: Reply): void;
  defer(blocks?: boolean): Ticket;
  /**
   * Holds back all further replies until the returned function is called. Meanwhile `bytes` count as unanswered input.
   */
  withhold(bytes: number): () => void;
}

/** A publishing command whose reply is still pending. */
interface Publication {
  readonly replyNumber: number;
  /** Undefined until its transaction has run. */
  messages: readonly Message[] | undefined;
  readonly done: (count: number) => void;
}

/** A connection with unanswered publications. */
interface Line {
  readonly waiting: Deque<Publication>;
  /** The number of publications that are waiting or in flight. */
  open: number;
  /** The command that waits behind the publications. */
  next: SuspendedCommand | undefined;
  isClosed: boolean;
}

export class Publishers {
  readonly #pubsub: PubSub;
  readonly #lines = new Map<Publisher, Line>();

  constructor(pubsub: PubSub) {
    this.#pubsub = pubsub;
  }

  /** Whether `holds` would return false for every client. */
  get isIdle(): boolean {
    return this.#lines.size === 0 && !this.#pubsub.isStarting;
  }

  /**
   * Pauses the client if this process is starting, or if its command must wait for the client's unanswered publications
   * (`isBehind`) and there are any. Returns whether the client was paused.
   */
  holds(client: Publisher, isBehind: boolean): boolean {
    const line = isBehind ? this.#lines.get(client) : undefined;
    if (line === undefined && !this.#pubsub.isStarting) return false;
    const command = suspend(client);
    if (line === undefined) this.#pubsub.whenStarted(() => command.resume());
    else line.next = command;
    return true;
  }

  /** Whether the client has messages that wait for its earlier commands. */
  hasWaiting(client: Publisher): boolean {
    return this.#lines.size > 0 && this.#lines.has(client);
  }

  /** Runs and answers PUBLISH. */
  publish(client: Publisher, message: Message): void {
    if (client.pending > 0) {
      const reply = client.nextReply;
      const ticket = client.defer();
      return this.#add(client, {
        replyNumber: reply,
        messages: [message],
        done: (count) => ticket.answer(count),
      });
    }
    // A client that gets its own message gets the reply first.
    const early = client.subscriptions > 0 ? client.defer() : undefined;
    const receipt = this.#pubsub.publish([message]);
    if (receipt.isDone)
      return early === undefined ? client.reply(receipt.count) : early.answer(receipt.count);
    const ticket = early ?? client.defer();
    const line = this.#open(client);
    receipt.whenDone(() => {
      ticket.answer(receipt.count);
      this.#close(client, line);
    });
  }

  /**
   * Reserves a place in the client's order for the messages of a script or transaction, before that is answered or
   * deferred. The returned function must be called with whether it has run.
   */
  reserve(client: Publisher, messages: readonly Message[]): (hasRun: boolean) => void {
    const reply = client.nextReply;
    const done = client.withhold(messages.reduce((sum, { payload }) => sum + payload.length, 0));
    const publication: Publication = { replyNumber: reply, messages: undefined, done };
    const line = this.#open(client);
    line.waiting.push(publication);
    return (hasRun) => {
      publication.messages = hasRun ? messages : [];
      if (line.isClosed) this.#pubsub.publish(publication.messages);
      else this.#send(client, line);
    };
  }

  /** Like `reserve`, for a script that has already run. `client` is undefined if it has disconnected. */
  reserveFor(client: Publisher | undefined, messages: readonly Message[]): () => void {
    if (messages.length === 0) return () => undefined;
    if (client === undefined) return () => void this.#pubsub.publish(messages);
    const publish = this.reserve(client, messages);
    return () => publish(true);
  }

  /** Handles a disconnect. The client's queued messages are still published. */
  closed(client: Publisher): void {
    const line = this.#lines.get(client);
    if (line === undefined) return;
    this.#lines.delete(client);
    line.isClosed = true;
    while (line.waiting.length > 0) {
      const messages = line.waiting.shift()?.messages;
      if (messages !== undefined) this.#pubsub.publish(messages);
    }
  }

  #add(client: Publisher, publication: Publication): void {
    const line = this.#open(client);
    line.waiting.push(publication);
    this.#send(client, line);
  }

  #open(client: Publisher): Line {
    const line = this.#lines.get(client) ?? this.#begin(client);
    line.open += 1;
    return line;
  }

  #begin(client: Publisher): Line {
    const line: Line = { waiting: new Deque(), open: 0, next: undefined, isClosed: false };
    this.#lines.set(client, line);
    client.onAnswered = () => this.#send(client, line);
    return line;
  }

  /** Sends queued publications in order, stopping at the first that must wait for an earlier non-publishing command. */
  #send(client: Publisher, line: Line): void {
    for (let first = line.waiting.at(0); first?.messages !== undefined; first = line.waiting.at(0)) {
      if (client.pending > line.open && client.firstUnwritten < first.replyNumber) return;
      line.waiting.shift();
      const { done } = first;
      const receipt = this.#pubsub.publish(first.messages);
      receipt.whenDone(() => {
        done(receipt.count);
        this.#close(client, line);
      });
    }
  }

  #close(client: Publisher, line: Line): void {
    line.open -= 1;
    if (line.open > 0) return;
    this.#lines.delete(client);
    client.onAnswered = undefined;
    line.next?.resume();
  }
}
