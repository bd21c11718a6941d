/** A faster `ClientConnection` for high-traffic links. It uses epoll sockets, and supports neither TLS nor login. */
import { createConnection, type Socket } from 'node:net';

import { dialling } from '../../common/io/names.ts';
import type { ClientSocket } from '../../common/io/sockets/socket.ts';
import { takeOver } from '../../common/io/sockets/sockets.ts';
import { copyOfPart } from '../../common/util/short-copy.ts';
import type { Input } from '../../common/wire/in-place.ts';
import {
  type ClientHandler,
  type ClientOptions,
  reasonOf,
  reasonOfCode,
} from '../../redis/protocol/io/client-connection.ts';
import { LongWrites } from '../../redis/protocol/io/long-writes.ts';
import { ReplyScanner } from '../../redis/protocol/scanner.ts';

/** One link carries the replies for all clients, so it may read 2 MiB per event-loop turn, as a Node socket does. */
const READS_PER_TURN = 32;

export class BusyConnection {
  readonly #dialled: Socket;
  readonly #handler: ClientHandler;
  readonly #scanner = new ReplyScanner();
  #socket: ClientSocket | undefined;
  #isClosed = false;
  #onDrained: (() => void) | undefined;
  readonly #output = new LongWrites({
    write: (bytes, then) => {
      this.#onDrained = then;
      this.#socket?.write([bytes]);
      if (this.#socket?.waitingBytes === 0) this.#drained();
    },
    progressed: () => this.#handler.progressed?.(),
  });

  constructor({ host, port, keepAliveMs }: ClientOptions, handler: ClientHandler) {
    this.#handler = handler;
    const tcp = { host, port, noDelay: true, keepAlive: true, keepAliveInitialDelay: keepAliveMs };
    this.#dialled = dialling(host, (byName) => createConnection({ ...tcp, ...byName }))
      .on('error', (error: Error) => this.#onDialError(error))
      .on('connect', () => this.#onConnected());
  }

  /** The peer's IP address, or undefined if the connection was never established. */
  get remoteAddress(): string | undefined {
    return this.#dialled.remoteAddress;
  }

  /** Call this only after `opened`. While epoll events are being handled, the write is deferred until they are done. */
  send(bytes: Buffer): void {
    this.#output.send(bytes);
  }

  close(why: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    (this.#socket ?? this.#dialled).destroy();
    this.#handler.closed(why);
  }

  #onDialError(error: Error): void {
    if (this.#socket === undefined) this.close(reasonOf(error));
  }

  #onConnected(): void {
    this.#socket = takeOver(this.#dialled);
    this.#socket.open({
      readsPerTurn: READS_PER_TURN,
      received: (input) => this.#receive(input),
      ended: () => this.close('the server closed the connection'),
      drained: () => this.#drained(),
      finished: () => undefined,
      closed: (code) => this.close(code === undefined ? 'the connection was closed' : reasonOfCode(code)),
    });
    this.#handler.opened();
  }

  /** Writes the next slice of a long write. This is deferred, since a socket may signal "drained" inside `write`. */
  #drained(): void {
    const then = this.#onDrained;
    this.#onDrained = undefined;
    if (then !== undefined) setImmediate(() => this.#isClosed || then());
  }

  #receive({ bytes, at, end }: Input): void {
    if (this.#isClosed) return;
    this.#scanner.push(
      this.#socket?.keepsInput === true ? bytes.subarray(at, end) : copyOfPart(bytes, at, end),
    );
    const replies: Buffer[] = [];
    let next = this.#scanner.next();
    for (; next?.kind === 'reply'; next = this.#scanner.next()) replies.push(next.raw);
    if (replies.length > 0) this.#handler.replies(replies);
    else if (next === undefined) this.#handler.progressed?.();
    if (next !== undefined) this.close(next.why);
  }
}
