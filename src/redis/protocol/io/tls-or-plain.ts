/**
 * A client's socket at a port that also speaks TLS. The first byte tells, since no command begins like a handshake.
 *
 *     0x16 ─► Node's TLS takes the connection over, and its bytes arrive here decrypted
 *     else ─► the plain socket goes on as it is, or the client is told to use TLS
 *
 * Whoever uses the socket does not notice any of this. So a slave needs no more ports, everything that names one stays as it
 * is, and clients can be changed over one by one. A handshake ends with the server's certificate, or with the secret of the
 * cluster as a pre-shared key. Only servers can do the latter, and so a slave knows its gateways.
 */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';

import { Failure } from '../../../common/reply.ts';
import { encodeReply } from '../writer.ts';
import type { Input } from '../../../common/wire/in-place.ts';
import { NetSocket } from '../../../common/io/sockets/net-sockets.ts';
import type { ClientSocket, PlainSocket, SocketEvents } from '../../../common/io/sockets/socket.ts';

const HANDSHAKE = 0x16;

const needsTls = encodeReply(
  new Failure(
    'ERR this port takes encrypted connections only: use TLS (redis-cli --tls, piazza-client --tls)',
  ),
  2,
);

export interface Encryption {
  /** Whether clients must use it. */
  readonly isRequired: boolean;
  /** Agrees on keys with a client. If that fails, the connection is closed, and `agreed` is not called. */
  begin(connection: Socket, agreed: Agreed): void;
}

export type Agreed = (encrypted: TLSSocket, isFromServer: boolean) => void;

/** For a Unix socket, where nobody needs it. Since nobody can prove the secret there, nobody passes for a server. */
export const noEncryption: Encryption = {
  isRequired: false,
  begin: (connection) => void connection.destroy(),
};

export class TlsOrPlain implements ClientSocket {
  readonly remoteAddress: string;
  readonly localAddress: string;
  isFromServer = false;
  readonly #encryption: Encryption;
  readonly #plain: PlainSocket;
  /** Undefined while keys are agreed on. Nothing is written then, for the client has not said anything yet. */
  #socket: ClientSocket | undefined;
  /** The connection meanwhile. */
  #unready: Socket | undefined;
  #stage: 'new' | 'open' | 'refused' = 'new';

  constructor(plain: PlainSocket, encryption: Encryption) {
    this.remoteAddress = plain.remoteAddress;
    this.localAddress = plain.localAddress;
    this.#encryption = encryption;
    this.#plain = plain;
    this.#socket = plain;
  }

  get waitingBytes(): number {
    return this.#socket?.waitingBytes ?? 0;
  }

  get keepsInput(): boolean {
    return this.#socket?.keepsInput === true;
  }

  open(events: SocketEvents): void {
    this.#plain.open({
      ...events,
      received: (input) => {
        if (this.#stage === 'open') events.received(input);
        else if (this.#stage === 'new') this.#begin(input, events);
      },
    });
  }

  #begin(input: Input, events: SocketEvents): void {
    const { bytes, at, end } = input;
    if (bytes[at] === HANDSHAKE) return this.#encrypt(Buffer.from(bytes.subarray(at, end)), events);
    this.#stage = this.#encryption.isRequired ? 'refused' : 'open';
    if (this.#stage === 'open') return events.received(input);
    this.#plain.write([needsTls]);
    events.ended();
  }

  #encrypt(hello: Buffer, events: SocketEvents): void {
    const connection = this.#plain.release(hello);
    this.#socket = undefined;
    this.#unready = connection
      .on('error', () => undefined)
      .once('close', () => {
        if (this.#socket === undefined) events.closed();
      });
    this.#encryption.begin(connection, (encrypted, isFromServer) => {
      this.isFromServer = isFromServer;
      this.#socket = new NetSocket(encrypted);
      this.#socket.open(events);
    });
  }

  write(pieces: readonly Buffer[]): void {
    this.#socket?.write(pieces);
  }

  pause(): void {
    this.#socket?.pause();
  }

  resume(): void {
    this.#socket?.resume();
  }

  end(): void {
    if (this.#socket === undefined) this.destroy();
    else this.#socket.end();
  }

  destroy(): void {
    (this.#socket ?? this.#unready)?.destroy();
  }
}
