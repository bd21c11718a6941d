/**
 * A TCP connection to a server that speaks RESP. Commands are sent in order, and replies come back in the same order.
 *
 * Many operations share a connection. Each queued command has an `Exchange`, a set of callbacks. `sent` is called
 * before the first byte is written, and then exactly one of `answered` and `broken`. So `broken` without `sent` means
 * that no byte was sent. A cancelled exchange gets no further calls.
 *
 * A connection that was too slow is *retired*: it takes no new exchanges, and closes after its last one. Retries,
 * deadlines and MOVED are the business of `session.ts`.
 *
 * At most EXCHANGES_MAX commands may be unanswered, and UNSENT_BYTES_MAX bytes buffered. Beyond that, a new command
 * fails at once with `broken`, without being sent, and the session retries it soon.
 */
import { Deque } from '../../common/util/deque.ts';
import { invariant } from '../../common/invariant.ts';
import type { Reply } from '../../common/reply.ts';
import { ClientConnection, type Entry } from '../../redis/resp/io/client-connection.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import type { Address } from '../../common/address.ts';
import type { Args } from '../args.ts';
import { CommandWriter } from './command-writer.ts';

/** The limit on unanswered commands. Reaching it means that the server hangs, or the caller does not await replies. */
const EXCHANGES_MAX = 10_000;

/** The maximum bytes buffered for sending, not counting the last command. */
const UNSENT_BYTES_MAX = 80 * 1024 * 1024;

/** Idle connections are probed after this time, so that a peer that has vanished is noticed without traffic. */
const KEEP_ALIVE_MS = 10_000;

export interface Exchange {
  sent(): void;
  answered(reply: Reply): void;
  broken(why: string): void;
}

interface Pending {
  readonly args: Args;
  exchange: Exchange | undefined;
}

type Stage = 'connecting' | 'open' | 'closed';

export class Connection {
  readonly address: Address;
  readonly #wire: ClientConnection;
  readonly #writer: CommandWriter;
  /** While connecting, the commands that wait to be sent. Once open, the commands that wait for their replies. */
  readonly #pending = new Deque<Pending>();
  #stage: Stage = 'connecting';
  #retired = false;
  #awaited = 0;

  constructor(address: Address, entry: Entry) {
    this.address = address;
    this.#wire = new ClientConnection(
      { ...address, keepAliveMs: KEEP_ALIVE_MS, ...entry },
      {
        opened: () => this.#onOpened(),
        replies: (replies) => this.#onReplies(replies),
        closed: (why) => this.#onClosed(why),
      },
    );
    this.#writer = new CommandWriter(this.#wire);
  }

  /** Whether the connection accepts new exchanges. */
  get usable(): boolean {
    return this.#stage !== 'closed' && !this.#retired;
  }

  get idle(): boolean {
    return this.#awaited === 0;
  }

  /** Sends or queues a command. Returns a function that cancels the exchange. */
  ask(args: Args, exchange: Exchange): () => void {
    const refusal = this.#refusal();
    if (refusal !== undefined) {
      exchange.broken(refusal);
      return () => undefined;
    }
    const pending: Pending = { args, exchange };
    this.#pending.push(pending);
    this.#awaited += 1;
    if (this.#stage === 'open') this.#write(pending);
    return () => {
      if (pending.exchange === undefined) return;
      pending.exchange = undefined;
      this.#release();
    };
  }

  /** Takes no new exchanges, and closes when nobody waits for a reply any more. */
  retire(): void {
    this.#retired = true;
    if (this.#awaited === 0) this.close('retired');
  }

  close(why: string): void {
    this.#wire.close(why);
  }

  #onClosed(why: string): void {
    this.#stage = 'closed';
    for (let next = this.#pending.shift(); next !== undefined; next = this.#pending.shift()) {
      const { exchange } = next;
      next.exchange = undefined;
      exchange?.broken(why);
    }
    this.#awaited = 0;
  }

  #refusal(): string | undefined {
    if (this.#stage === 'closed') return 'the connection is closed';
    if (this.#retired) return 'the connection is being closed';
    if (this.#pending.length >= EXCHANGES_MAX)
      return `${EXCHANGES_MAX} commands are already waiting for an answer`;
    if (this.#wire.waitingBytes > UNSENT_BYTES_MAX) return 'too many bytes are already waiting to be sent';
    return undefined;
  }

  #onOpened(): void {
    this.#stage = 'open';
    const waiting = this.#pending.length;
    for (let index = 0; index < waiting; index += 1) {
      const next = this.#pending.shift();
      invariant(next, 'a queue holds as many as it says');
      // The caller gave up before the command was sent.
      if (next.exchange === undefined) continue;
      this.#pending.push(next);
      this.#write(next);
    }
  }

  #write({ args, exchange }: Pending): void {
    exchange?.sent();
    this.#writer.write(args);
  }

  #onReplies(replies: readonly Buffer[]): void {
    for (const raw of replies) if (!this.#answer(raw)) return;
  }

  /** Passes on one reply. Returns false if the connection has closed. */
  #answer(raw: Buffer): boolean {
    const pending = this.#pending.shift();
    if (pending === undefined) {
      this.close('the server sent a reply that belongs to no command');
      return false;
    }
    const { exchange } = pending;
    // The caller has given up, so the reply is discarded.
    if (exchange === undefined) return true;
    pending.exchange = undefined;
    exchange.answered(decodeReply(raw));
    this.#release();
    return this.#stage === 'open';
  }

  #release(): void {
    this.#awaited -= 1;
    if (this.#retired && this.#awaited === 0) this.close('retired');
  }
}
