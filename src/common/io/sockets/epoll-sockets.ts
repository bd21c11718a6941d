/**
 * Sockets that use Linux's epoll directly, bypassing Node's streams.
 *
 *     ready ─► read into a buffer that all share ─► handled ─► written pieces ─► end of the turn ─► sent in one call
 *
 * Bytes that the kernel does not accept are sent as soon as the socket is writable again.
 */
import { Socket } from 'node:net';

import { invariant } from '../../invariant.ts';
import { addAll } from '../../util/add-to.ts';
import type { Epoll, Watched } from './epoll.ts';
import { addressOf, fileOf, NetSocket, openServer } from './net-sockets.ts';
import {
  type ListenerOptions,
  type PlainSocket,
  type SocketEvents,
  socketReads,
  type Sockets,
} from './socket.ts';
import { BROKEN, type Client, ENDED, GONE, LATER, READABLE, WRITABLE } from './system.ts';

/** The most bytes that one read takes from a client. */
const INPUT_BYTES = 64 * 1024;

/** The most reads from a failed connection: 32 MiB, the largest receive buffer that Linux gives by default. */
const REST_READS_MAX = 512;

/** Pending buffers up to this total size are concatenated, since a copy costs less than another system call. */
const JOINED_BYTES_MAX = 16 * 1024;

/** The maximum number of connections that are accepted in one event-loop turn. */
const ACCEPTED_MAX = 100;

/** How long to wait when no client can be accepted, for instance because the machine has too many files open. */
const FULL_MS = 100;

const INPUT = READABLE | ENDED;

/** A shared empty list, which is never appended to. */
const NOTHING: Buffer[] = [];

export function epollSockets(epoll: Epoll): Sockets {
  const input = Buffer.alloc(INPUT_BYTES);
  return {
    kind: 'epoll',
    takeOver: (socket, address) => {
      const bound = fileOf(socket);
      const file = bound === undefined ? undefined : epoll.system.duplicate(bound);
      if (file === undefined) return new NetSocket(socket, address);
      const remoteAddress = address ?? addressOf(socket.remoteAddress, socket.remotePort);
      socket.on('error', () => undefined).destroy();
      return new EpollSocket(epoll, input, { file, remoteAddress }, address);
    },
    listen: async (options, accept) => {
      // Node resolves the host and binds the port. A client that connects before we take over gets a Node socket.
      const { server, listener: ofNode } = await openServer(options, accept);
      const bound = fileOf(server);
      // Without the file descriptor, Node's own server goes on serving.
      if (bound === undefined) return ofNode;
      const file = epoll.system.adopt(bound, options.keepAliveMs);
      server.close();
      const listener = new EpollListener(epoll, file, options, (client) =>
        accept(new EpollSocket(epoll, input, client)),
      );
      return {
        port: ofNode.port,
        keepAliveAfter: (ms) => epoll.system.keepAliveAfter(file, ms),
        close: () => listener.close(),
      };
    },
  };
}

class EpollListener implements Watched {
  readonly #epoll: Epoll;
  readonly #file: number;
  readonly #accept: (client: Client) => void;
  readonly #onRefused: ListenerOptions['onRefused'];
  #retry: NodeJS.Timeout | undefined;

  constructor(epoll: Epoll, file: number, { onRefused }: ListenerOptions, accept: (client: Client) => void) {
    this.#epoll = epoll;
    this.#file = file;
    this.#accept = accept;
    this.#onRefused = onRefused;
    const isWatched = epoll.add(file, this, READABLE);
    invariant(isWatched, 'a server can be told of its clients');
  }

  onReady(): void {
    for (let count = 0; count < ACCEPTED_MAX; count += 1) {
      const client = this.#epoll.system.accept(this.#file);
      if (client === LATER) return;
      if (client === BROKEN) return this.#wait();
      this.#accept(client);
    }
  }

  #wait(): void {
    const { system } = this.#epoll;
    this.#onRefused(system.failure);
    system.change(this.#file, 0);
    this.#retry = setTimeout(() => system.change(this.#file, READABLE), FULL_MS);
  }

  close(): void {
    clearTimeout(this.#retry);
    this.#epoll.close(this.#file);
  }
}

class EpollSocket implements PlainSocket, Watched {
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isFromServer = true;
  readonly keepsInput = false;
  waitingBytes = 0;
  readonly #epoll: Epoll;
  /** The read buffer, which all sockets share. */
  readonly #input: Buffer;
  readonly file: number;
  #events: SocketEvents | undefined;
  /** The buffers that were passed to `write`, but not yet to the kernel. */
  #waiting: Buffer[] = NOTHING;
  /** Whether a send is scheduled for the end of this turn. */
  #isDue = false;
  /** Whether the kernel's send buffer is full. */
  #isFull = false;
  #isPaused = false;
  /** The epoll events for which this socket is registered. */
  #wanted = 0;
  #hasInputEnded = false;
  #output: 'open' | 'ending' | 'ended' = 'open';
  #isClosed = false;
  #error: string | undefined;

  constructor(epoll: Epoll, input: Buffer, { file, remoteAddress }: Client, localAddress?: string) {
    this.#epoll = epoll;
    this.#input = input;
    this.file = file;
    this.remoteAddress = remoteAddress;
    this.localAddress = localAddress ?? epoll.system.localAddressOf(file);
  }

  silenceBeforeEndMs(): number | undefined {
    return this.#isClosed ? undefined : this.#epoll.system.silenceBeforeEndMs(this.file);
  }

  open(events: SocketEvents): void {
    this.#events = events;
    this.#wanted = this.#isPaused ? 0 : INPUT;
    if (!this.#epoll.add(this.file, this, this.#wanted)) this.destroy();
  }

  onReady(isReadyFor: number): void {
    if ((isReadyFor & WRITABLE) !== 0) this.#send();
    if (this.#isClosed) return;
    if ((isReadyFor & this.#wanted & READABLE) === 0) {
      if ((isReadyFor & GONE) !== 0) this.#readRest();
      return;
    }
    this.#read();
    // The end is reported in the turn of the last bytes, and so before any input that has arrived after it.
    if ((isReadyFor & this.#wanted & ENDED) !== 0 && this.#isReading) this.#read();
  }

  get #isReading(): boolean {
    return !this.#isClosed && !this.#isPaused && !this.#hasInputEnded;
  }

  /** Hands over what the kernel has received on a failed connection, even during a pause, and closes the socket. */
  #readRest(): void {
    // The peer may still be sending, if only our sending has failed.
    for (let reads = 0; reads < REST_READS_MAX && !this.#isClosed; reads += 1) {
      const length = this.#epoll.system.receive(this.file, this.#input);
      if (length <= 0) break;
      this.#events?.received({ bytes: this.#input, at: 0, end: length });
    }
    if (!this.#isClosed) this.#closeFailed();
  }

  #read(readsLeft = this.#events?.readsPerTurn ?? 1): void {
    const length = this.#epoll.system.receive(this.file, this.#input);
    if (length === LATER) return;
    if (length === BROKEN) return this.#fail();
    socketReads.count += 1;
    if (length === 0) return this.#onInputEnded();
    this.#events?.received({ bytes: this.#input, at: 0, end: length });
    if (readsLeft > 1 && length === INPUT_BYTES && this.#isReading) this.#read(readsLeft - 1);
  }

  #onInputEnded(): void {
    this.#hasInputEnded = true;
    this.#updateWanted();
    this.#events?.ended();
    this.#closeIfOver();
  }

  write(pieces: readonly Buffer[]): void {
    if (this.#isClosed || this.#output !== 'open') return;
    if (this.#waiting.length === 0) this.#waiting = pieces.slice();
    else addAll(this.#waiting, pieces);
    for (const { length } of pieces) this.waitingBytes += length;
    this.#sendSoon();
  }

  #sendSoon(): void {
    if (this.#isDue || this.#isFull) return;
    this.#isDue = true;
    this.#epoll.atTurnEnd(this);
  }

  onTurnEnd(): void {
    this.#isDue = false;
    this.#send();
  }

  /** Sends as much of the pending output as the kernel accepts. */
  #send(): void {
    if (this.#isClosed || this.#output === 'ended') return;
    const isShort = this.#waiting.length > 1 && this.waitingBytes <= JOINED_BYTES_MAX;
    const pieces = isShort ? [Buffer.concat(this.#waiting)] : this.#waiting;
    this.#waiting = NOTHING;
    let left = pieces.length;
    for (const piece of pieces) {
      left -= 1;
      const sent = this.#epoll.system.send(this.file, piece, left > 0);
      if (sent === BROKEN) return this.#onBrokenOutput();
      const taken = Math.max(0, sent);
      this.waitingBytes -= taken;
      if (taken < piece.length)
        return this.#onFull([piece.subarray(taken), ...pieces.slice(pieces.length - left)]);
    }
    this.#isFull = false;
    this.#updateWanted();
    if (this.#output === 'ending') this.#endOutput();
    else this.#events?.drained();
  }

  /** The input is handed over later, since the caller of `write` may be in the middle of handling some. */
  #onBrokenOutput(): void {
    this.#error = this.#epoll.system.failure;
    this.#output = 'ended';
    setImmediate(() => this.#readRest());
  }

  #onFull(rest: Buffer[]): void {
    this.#waiting = rest;
    this.#isFull = true;
    this.#updateWanted();
  }

  pause(): void {
    this.#isPaused = true;
    this.#updateWanted();
  }

  resume(): void {
    this.#isPaused = false;
    this.#updateWanted();
  }

  #updateWanted(): void {
    const wanted = (this.#isPaused || this.#hasInputEnded ? 0 : INPUT) | (this.#isFull ? WRITABLE : 0);
    if (wanted === this.#wanted || this.#isClosed || this.#events === undefined) return;
    this.#wanted = wanted;
    this.#epoll.system.change(this.file, wanted);
  }

  end(): void {
    if (this.#output !== 'open' || this.#isClosed) return;
    this.#output = 'ending';
    this.#sendSoon();
  }

  #endOutput(): void {
    this.#output = 'ended';
    this.#epoll.system.endOutput(this.file);
    this.#events?.finished();
    this.#closeIfOver();
  }

  #closeIfOver(): void {
    if (this.#hasInputEnded && this.#output === 'ended') this.destroy();
  }

  release(unread: Buffer): Socket {
    this.#discard();
    this.#epoll.release(this.file);
    const socket = new Socket({ fd: this.file, allowHalfOpen: true, readable: true, writable: true });
    socket.unshift(unread);
    return socket;
  }

  #fail(): void {
    this.#error = this.#epoll.system.failure;
    this.#closeFailed();
  }

  /** The file stays open during the call, so that the kernel can still be asked for `silenceBeforeEndMs`. */
  #closeFailed(): void {
    this.#events?.failed?.();
    this.destroy();
  }

  destroy(): void {
    if (this.#isClosed) return;
    this.#discard();
    this.#epoll.close(this.file);
    setImmediate(() => this.#events?.closed(this.#error));
  }

  #discard(): void {
    this.#isClosed = true;
    this.#waiting = NOTHING;
    this.waitingBytes = 0;
  }
}
