/** Sockets on `node:net`. */
import { createServer, type Server, type Socket } from 'node:net';

import { formatAddress } from '../../address.ts';
import { codeOf } from '../../util/thrown.ts';
import { listen } from '../listen.ts';
import {
  type SocketListener,
  type ListenerOptions,
  type PlainSocket,
  type SocketEvents,
  socketReads,
  type Sockets,
} from './socket.ts';
import { SlicedWrites } from './sliced-writes.ts';

/**
 * The size of a read that fills Node's buffer. More data usually follows, and Node would deliver it before serving
 * other sockets. For fairness, the socket is therefore paused until the next event-loop turn.
 */
const FULL_READ_BYTES = 64 * 1024;

export const netSockets: Sockets = {
  kind: 'net',
  takeOver: (socket, address) => new NetSocket(socket, address),
  listen: async (options, accept) => (await openServer(options, accept)).listener,
};

export async function openServer(
  { host, port, backlog, keepAliveMs, onRefused }: ListenerOptions,
  accept: (socket: PlainSocket) => void,
): Promise<{ readonly server: Server; readonly listener: SocketListener }> {
  const server = createServer({ noDelay: true, allowHalfOpen: true });
  let silenceMs = keepAliveMs;
  server.on('connection', (socket) => accept(new NetSocket(socket.setKeepAlive(silenceMs > 0, silenceMs))));
  const opened = await listen(server, { host, port, backlog });
  // If a connection cannot be accepted, only its client is affected. The server goes on.
  server.on('error', (error) => onRefused(codeOf(error) ?? error.message));
  const keepAliveAfter = (ms: number): void => void (silenceMs = ms);
  return { server, listener: { port: opened, keepAliveAfter, close: () => void server.close() } };
}

export class NetSocket implements PlainSocket {
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isFromServer = true;
  readonly keepsInput = true;
  readonly #socket: Socket;
  /** Splits large writes into slices. Used only for TLS sockets. */
  readonly #sliced: SlicedWrites | undefined;
  #events: SocketEvents | undefined;
  #isPaused = false;
  #error: string | undefined;

  constructor(socket: Socket, address?: string) {
    this.#socket = socket;
    this.#sliced =
      'encrypted' in socket ? new SlicedWrites(socket, () => this.#events?.drained()) : undefined;
    this.remoteAddress = address ?? addressOf(socket.remoteAddress, socket.remotePort);
    this.localAddress = address ?? addressOf(socket.localAddress, socket.localPort);
  }

  get file(): number | undefined {
    return fileOf(this.#socket);
  }

  get waitingBytes(): number {
    return this.#socket.writableLength + (this.#sliced?.waitingBytes ?? 0);
  }

  open(events: SocketEvents): void {
    this.#events = events;
    this.#socket
      .on('data', (chunk: Buffer) => {
        socketReads.count += 1;
        events.received({ bytes: chunk, at: 0, end: chunk.length });
        if (chunk.length >= FULL_READ_BYTES) this.#letOthers();
      })
      .on('end', () => this.#events?.ended())
      .on('drain', () => {
        if (this.#sliced?.isWriting !== true) this.#events?.drained();
      })
      .on('finish', () => this.#events?.finished())
      // Many clients end with a reset or a broken pipe. A 'close' event follows.
      .on('error', (error) => {
        this.#error = codeOf(error) ?? error.message;
        this.#events?.failed?.();
      })
      .on('close', () => this.#events?.closed(this.#error));
  }

  release(unread: Buffer): Socket {
    this.#events = undefined;
    this.pause();
    this.#socket.removeAllListeners('data').unshift(unread);
    return this.#socket;
  }

  write(pieces: readonly Buffer[]): void {
    if (this.#sliced?.takes(pieces) === true) return;
    const [only] = pieces;
    if (pieces.length === 1 && only !== undefined) {
      this.#socket.write(only);
      return;
    }
    this.#socket.cork();
    for (const piece of pieces) this.#socket.write(piece);
    this.#socket.uncork();
  }

  pause(): void {
    this.#isPaused = true;
    this.#socket.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#socket.resume();
  }

  end(): void {
    (this.#sliced ?? this.#socket).end();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #letOthers(): void {
    if (this.#isPaused) return;
    this.#socket.pause();
    setImmediate(() => {
      if (!this.#isPaused) this.#socket.resume();
    });
  }
}

/** The file descriptor, taken from Node's internals. Undefined if this version of Node does not expose it. */
export function fileOf(holder: Server | Socket): number | undefined {
  const { _handle: handle } = holder as unknown as { readonly _handle?: { readonly fd?: number } };
  return handle?.fd !== undefined && handle.fd >= 0 ? handle.fd : undefined;
}

/** The address as in `CLIENT LIST`. */
export const addressOf = (host: string | undefined, port: number | undefined): string =>
  host === undefined || port === undefined ? '' : formatAddress({ host, port });
