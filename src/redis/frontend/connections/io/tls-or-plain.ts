/**
 * A client socket on a port that accepts both TLS and plain text. The first byte tells which the client uses:
 *
 *     0x16 ─► Node's TLS takes the connection over, and its bytes arrive here decrypted
 *     else ─► the plain socket goes on as it is, or the client is told to use TLS
 *
 * This is transparent to the socket's user. So a slave needs no extra port, no address changes, and clients can switch
 * to TLS one by one. A handshake uses either the server's certificate, or the cluster's secret as a pre-shared key.
 * Only servers can do the latter, which is how a slave recognises its gateways.
 */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';

import { Failure } from '../../../../common/reply.ts';
import { encodeReply } from '../../../resp/writer.ts';
import type { Input } from '../../../../common/wire/in-place.ts';
import { NetSocket } from '../../../../common/io/sockets/net-sockets.ts';
import type { ClientSocket, PlainSocket, SocketEvents } from '../../../../common/io/sockets/socket.ts';

const HANDSHAKE = 0x16;

const needsTls = encodeReply(
  new Failure(
    'ERR this port takes encrypted connections only: use TLS (redis-cli --tls, piazza-client --tls)',
  ),
  2,
);

export interface Encryption {
  /** Whether clients must use TLS. */
  readonly isRequired: boolean;
  /** Runs the TLS handshake. If it fails, the connection is closed, and `agreed` is not called. */
  begin(connection: Socket, agreed: Agreed): void;
}

export type Agreed = (encrypted: TLSSocket, isFromServer: boolean) => void;

/** The `Encryption` of a Unix socket: refuses TLS. No peer there can prove the cluster secret, or count as a server. */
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
  /** Undefined during the handshake. Nothing is written then, since the client has sent no command yet. */
  #socket: ClientSocket | undefined;
  /** The raw socket during the handshake. */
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

  silenceBeforeEndMs(): number | undefined {
    return this.#socket?.silenceBeforeEndMs?.();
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
