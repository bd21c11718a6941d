/**
 * The client's end of a RESP connection: sends bytes and receives whole replies.
 *
 * Everything that is sent in one turn of the event loop leaves in a single write. The caller matches replies to
 * commands, and makes a new connection after a failure.
 *
 * Invariants
 *   1. `closed` is called exactly once, whichever side ends the connection, and nothing is called after it.
 *   2. Complete replies are handed over before the connection ends.
 *   3. With a `login`, the first reply belongs to AUTH, and is not passed to the handler. The exception is an error
 *      other than WRONGPASS: it concerns the connection itself, and no further reply will come.
 */
import { createConnection, type Socket } from 'node:net';
import { connect as connectSecurely, type ConnectionOptions } from 'node:tls';

import { dialling } from '../../../common/io/names.ts';
import type { ClientSocket } from '../../../common/io/sockets/socket.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { copyOfPart } from '../../../common/util/short-copy.ts';
import { codeOf, messageOf } from '../../../common/util/thrown.ts';
import { ReplyScanner, SIGN } from '../scanner.ts';
import { encodeCommand } from '../writer.ts';
import { LongWrites } from './long-writes.ts';

const NO_AUTH = Buffer.from('-NOAUTH ');
const WRONG_PASSWORD = Buffer.from('-WRONGPASS ');

const ENDED = 'the server closed the connection';
const CLOSED = 'the connection was closed';

/** One link carries the replies for all clients, so it may read 2 MiB per event-loop turn, as a Node socket does. */
const READS_PER_TURN = 32;

const startsWith = (reply: Buffer, start: Buffer): boolean => reply.subarray(0, start.length).equals(start);

export interface ClientHandler {
  /** TCP is connected, and the TLS handshake begins. */
  encrypting?(): void;
  opened(): void;
  /** The complete replies of one read of the socket, as bytes. */
  replies(replies: readonly Buffer[]): void;
  /** Called when a long command or reply makes progress, though no reply is complete yet. */
  progressed?(): void;
  /** `why` is a human-readable reason. */
  closed(why: string): void;
}

export interface Login {
  readonly user: string;
  readonly password: string;
}

/** The TLS options and credentials for connecting to a server. */
export interface Entry {
  /** Undefined for an unencrypted connection. */
  readonly tls?: ConnectionOptions | undefined;
  /** The credentials, which are sent before anything else. They may be binary. */
  readonly login?: { readonly user: string | Buffer; readonly password: string | Buffer } | undefined;
}

export interface ClientOptions extends Entry {
  readonly host: string;
  readonly port: number;
  /**
   * How long a connection may be idle before TCP checks whether the other side still exists. 0: the system's default,
   * two hours.
   */
  readonly keepAliveMs: number;
}

export class ClientConnection {
  readonly #socket: Socket;
  /** The socket that has taken the connection over from `#socket`, if any. */
  #fastSocket: ClientSocket | undefined;
  #writeNextSlice: (() => void) | undefined;
  readonly #handler: ClientHandler;
  readonly #scanner = new ReplyScanner();
  #isClosed = false;
  #isCorked = false;
  readonly #output = new LongWrites({
    write: (bytes, then) =>
      this.#fastSocket === undefined
        ? this.#write(bytes, then)
        : this.#writeFast(this.#fastSocket, bytes, then),
    progressed: () => this.#handler.progressed?.(),
  });
  #isLoggingIn: boolean;
  /** Why the server has refused the log-in. */
  #refusal: Buffer | undefined;

  /**
   * A high-traffic link passes `takeOver`, which moves the open connection to an epoll socket. Such a link has neither
   * TLS nor a login, sends only after `opened`, and does not count `waitingBytes` and `receivedBytes`.
   */
  constructor(
    { host, port, keepAliveMs, login, tls }: ClientOptions,
    handler: ClientHandler,
    takeOver?: (socket: Socket) => ClientSocket,
  ) {
    this.#isLoggingIn = login !== undefined;
    this.#handler = handler;
    this.#socket = dialling(host, (byName) => {
      const at = { host, port, ...byName };
      return tls === undefined ? createConnection(at) : connectSecurely({ ...tls, ...at });
    })
      .on('connect', () => this.#socket.setNoDelay(true).setKeepAlive(true, keepAliveMs))
      .on('error', (error: Error) => this.#fastSocket === undefined && this.close(reasonOf(error)));
    if (takeOver === undefined) this.#read();
    else this.#socket.on('connect', () => this.#readFast(takeOver(this.#socket)));
    this.#socket.on(tls === undefined ? 'connect' : 'secureConnect', () => handler.opened());
    if (tls !== undefined) this.#socket.on('connect', () => handler.encrypting?.());
    // Callers may send before the connection is open.
    if (login !== undefined) this.send(encodeCommand(['AUTH', login.user, login.password]));
  }

  /** The bytes passed to `send` that the operating system has not taken yet. */
  get waitingBytes(): number {
    return this.#socket.writableLength + this.#output.waitingBytes;
  }

  /** The server's IP address; undefined until the connection is established. */
  get remoteAddress(): string | undefined {
    return this.#socket.remoteAddress;
  }

  get receivedBytes(): number {
    return this.#socket.bytesRead;
  }

  send(bytes: Buffer): void {
    this.#output.send(bytes);
  }

  #write(bytes: Buffer, then?: () => void): void {
    if (!this.#isCorked) {
      this.#isCorked = true;
      this.#socket.cork();
      process.nextTick(() => this.flush());
    }
    this.#socket.write(bytes, then && (() => this.#onWritten(then)));
  }

  #onWritten(then: () => void): void {
    if (!this.#isClosed && !this.#socket.destroyed) then();
  }

  #writeFast(socket: ClientSocket, bytes: Buffer, then?: () => void): void {
    this.#writeNextSlice = then;
    socket.write([bytes]);
    if (socket.waitingBytes === 0) this.#onDrained();
  }

  /** Writes the next slice of a long write. This is deferred, since a socket may signal "drained" inside `write`. */
  #onDrained(): void {
    const then = this.#writeNextSlice;
    this.#writeNextSlice = undefined;
    if (then !== undefined) setImmediate(() => this.#isClosed || then());
  }

  /** Writes at once what was sent in this turn. */
  flush(): void {
    if (!this.#isCorked) return;
    this.#isCorked = false;
    this.#socket.uncork();
  }

  close(why: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    (this.#fastSocket ?? this.#socket).destroy();
    this.#handler.closed(why);
  }

  #read(): void {
    this.#socket
      .on('data', (chunk: Buffer) => this.#onData(chunk))
      // A server that ends its half of the connection sends no more replies.
      .on('end', () => this.close(ENDED))
      .on('close', () => this.close(CLOSED));
  }

  #readFast(socket: ClientSocket): void {
    this.#fastSocket = socket;
    socket.open({
      readsPerTurn: READS_PER_TURN,
      received: ({ bytes, at, end }) =>
        this.#onData(socket.keepsInput ? bytes.subarray(at, end) : copyOfPart(bytes, at, end)),
      ended: () => this.close(ENDED),
      drained: () => this.#onDrained(),
      finished: () => undefined,
      closed: (code) => this.close(code === undefined ? CLOSED : (REASONS[code] ?? code)),
    });
  }

  /** Handles the reply to AUTH. Returns it if the handler must see it, and otherwise an empty list. */
  #onLogin(reply: Buffer): readonly Buffer[] {
    this.#isLoggingIn = false;
    if (reply[0] !== SIGN.error) return [];
    if (!startsWith(reply, WRONG_PASSWORD)) return [reply];
    this.#refusal = Buffer.from(reply);
    return [];
  }

  #onData(chunk: Buffer): void {
    if (this.#isClosed) return;
    this.#scanner.push(chunk);
    const replies: Buffer[] = [];
    let next = this.#scanner.next();
    while (next?.kind === 'reply') {
      if (this.#isLoggingIn) addAll(replies, this.#onLogin(next.raw));
      else replies.push(this.#refusal === undefined ? next.raw : told(next.raw, this.#refusal));
      next = this.#scanner.next();
    }
    if (replies.length > 0) this.#handler.replies(replies);
    else if (next === undefined) this.#handler.progressed?.();
    if (next !== undefined) this.close(next.why);
  }
}

/** After a failed login, replaces each NOAUTH error with the login's error, which gives the real reason. */
const told = (reply: Buffer, refusal: Buffer): Buffer => (startsWith(reply, NO_AUTH) ? refusal : reply);

const UNKNOWN_AUTHORITY = "the server's certificate is signed by an authority that is not known here";

/** The reason given when nothing listens at the address. */
export const CONNECTION_REFUSED = 'connection refused';

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: CONNECTION_REFUSED,
  ECONNRESET: 'the connection was reset',
  EPIPE: CLOSED,
  ETIMEDOUT: 'the connection timed out',
  EHOSTUNREACH: 'no route to the host',
  ENETUNREACH: 'no route to the network',
  ENOTFOUND: 'no such host',
  EAI_AGAIN: 'the name of the host cannot be resolved right now',
  ERR_SSL_WRONG_VERSION_NUMBER: 'the server does not use TLS',
  ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE: 'the server does not use TLS with clients, or has refused this one',
  ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED: 'the server wants a certificate of this client',
  DEPTH_ZERO_SELF_SIGNED_CERT: UNKNOWN_AUTHORITY,
  SELF_SIGNED_CERT_IN_CHAIN: UNKNOWN_AUTHORITY,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNKNOWN_AUTHORITY,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNKNOWN_AUTHORITY,
};

/** A readable reason for an error. OpenSSL errors have one in `reason`, without their numeric codes. */
export const reasonOf = (error: Error & { readonly reason?: string }): string =>
  REASONS[codeOf(error) ?? ''] ?? error.reason ?? messageOf(error);
