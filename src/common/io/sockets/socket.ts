/**
 * Sockets of clients and of other servers. There are two kinds, which behave alike:
 *
 *     `net-sockets.ts`     on `node:net`; works everywhere
 *     `epoll-sockets.ts`   on Linux: direct system calls, which take less than half the CPU time
 *
 * `sockets.ts` chooses between them. A connection of either kind can be upgraded to TLS (`tls-or-plain.ts`).
 */
import type { Socket } from 'node:net';

import type { Input } from '../../wire/in-place.ts';

/** How often this thread has read from any socket. */
export const socketReads = { count: 0 };

/** The callbacks of a socket. None is called after `closed`. */
export interface SocketEvents {
  /** How often an epoll socket may be read in one turn, as long as each read fills the buffer. Default: once. */
  readonly readsPerTurn?: number;
  /** The bytes are valid only during the call, unless `keepsInput` is true. */
  received(input: Input): void;
  /** The peer has closed its side of the connection (EOF). */
  ended(): void;
  /** The connection has failed, and no more input comes. This is told at once, whereas `closed` follows later. */
  failed?(): void;
  /** The kernel has accepted all written bytes. This call may be skipped if a write has left no `waitingBytes`. */
  drained(): void;
  /** Everything was sent, and our side of the connection has ended. */
  finished(): void;
  /**
   * Called once: after `destroy`, when both sides have ended, or when the connection has failed. `error` is the
   * system's name for the failure.
   */
  closed(error?: string): void;
}

export interface ClientSocket {
  /** `host:port`; empty if it is not known. */
  readonly remoteAddress: string;
  readonly localAddress: string;
  /**
   * Whether the peer is another server of the cluster. Valid once the first bytes have arrived. Always true if the
   * cluster has no secret, since peers cannot be authenticated then.
   */
  readonly isFromServer: boolean;
  /** The number of written bytes that the kernel has not accepted yet. */
  readonly waitingBytes: number;
  /** Whether the bytes that have arrived may be kept without a copy. */
  readonly keepsInput: boolean;
  /**
   * For how long the connection was silent before the peer ended it, even if that end has not been read yet. Undefined
   * if the peer has not ended it, or if the system cannot tell. A reset has no time, so after a long silence it counts as having come just now.
   */
  silenceBeforeEndMs?(): number | undefined;
  /** Starts reading. To be called once. */
  open(events: SocketEvents): void;
  /** The pieces must not be changed afterwards. */
  write(pieces: readonly Buffer[]): void;
  /** Stops reading until `resume`, or until the connection fails. */
  pause(): void;
  resume(): void;
  /** Flushes the output, and then half-closes the connection. Reading continues. */
  end(): void;
  /** Closes the socket at once. What has not been sent is lost. */
  destroy(): void;
}

/** A socket whose connection can be taken over. */
export interface PlainSocket extends ClientSocket {
  /** The file descriptor, if it is known. The system always assigns the lowest free one. */
  readonly file: number | undefined;
  /**
   * Detaches the connection, and returns it as a Node socket whose input starts with `unread`. Call this only from
   * `received`. No further events are delivered.
   */
  release(unread: Buffer): Socket;
}

/** A listening socket. */
export interface SocketListener {
  readonly port: number;
  /** Changes `keepAliveMs` for future connections. */
  keepAliveAfter(ms: number): void;
  /** Accepts no more clients. Those that are connected stay. */
  close(): void;
}

export interface ListenerOptions {
  readonly host: string;
  /** 0: chosen by the system. */
  readonly port: number;
  /** How many connections the system may hold before we accept them. */
  readonly backlog: number;
  /**
   * The silence after which TCP keep-alive probes begin, since a client's machine may vanish without closing the
   * connection. If they go unanswered for as long again (ten seconds with Node's own sockets), the connection is
   * closed. 0 turns probes off.
   */
  readonly keepAliveMs: number;
  /** Called when nobody can be accepted for the moment. `why` is the name of the system's error. */
  readonly onRefused: (why: string) => void;
}

export interface Sockets {
  readonly kind: 'net' | 'epoll';
  /**
   * Takes over a connection that Node has just opened, before anything has been read from it. `address` names both ends if they
   * have no host and port.
   */
  takeOver(socket: Socket, address?: string): PlainSocket;
  /** Rejects if it cannot listen, for instance because the port is taken. */
  listen(options: ListenerOptions, accept: (socket: PlainSocket) => void): Promise<SocketListener>;
}
