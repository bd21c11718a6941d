/**
 * Throttles the TLS handshakes of one port. The answer to a client's hello costs a key and a signature, about a millisecond, and
 * Node gives all answers at once. So it gets a connection only when the hello is there and its turn has come.
 */
import type { Socket } from 'node:net';
import type { Server } from 'node:tls';

import { Throttle } from './throttle.ts';
import { afterSlack } from '../../clocks/io/thread-lateness.ts';

/** In a turn. On a starved machine each takes longer than a slice, and one in a turn is fewer than the servers need. */
const HANDSHAKES_MIN = 4;

const HANDSHAKE = 0x16;
const HEADER_BYTES = 5;
const RECORD_BYTES_MAX = 16 * 1024;

/**
 * To be called before anybody else listens for the server's connections. One that has not had its turn after `helloMsMax` is reported
 * as Node reports a late handshake, and closed.
 */
export function throttleHandshakes(server: Server, helloMsMax: number): void {
  const throttle = new Throttle(undefined, HANDSHAKES_MIN);
  const ofNode = server.listeners('connection');
  server.removeAllListeners('connection').on('connection', (socket: Socket) => {
    const cancelTimeout = afterSlack(helloMsMax, () => {
      server.emit('tlsClientError', lateError(), socket);
      socket.destroy();
    });
    // A close follows each error.
    socket.on('error', () => undefined).once('close', cancelTimeout);
    afterFirstRecord(socket, () => {
      throttle.later(() => {
        cancelTimeout();
        // A handshake with a client that has given up only keeps the others waiting, until they give up, too.
        if (hasEnded(socket)) socket.destroy();
        if (!socket.destroyed) for (const listener of ofNode) listener.call(server, socket);
      });
    });
  });
}

/** Only a stream that has ended gives less than it is asked for. */
const hasEnded = (socket: Socket): boolean => socket.read(socket.readableLength + 1) instanceof Buffer;

const lateError = (): Error =>
  Object.assign(new Error('TLS handshake timeout'), { code: 'ERR_TLS_HANDSHAKE_TIMEOUT' });

/** The bytes stay in the socket. What is no record of a handshake is left to TLS to refuse. */
function afterFirstRecord(socket: Socket, then: () => void): void {
  let wanted = 1;
  let isThere = false;
  // The listener stays, since without it a socket that was read before would flow again, and lose the record.
  socket.on('readable', () => {
    while (!isThere) {
      const bytes: unknown = socket.read(wanted);
      if (!(bytes instanceof Buffer)) return;
      if (bytes.length < wanted) return void socket.destroy();
      socket.unshift(bytes);
      isThere = lengthOf(bytes) <= wanted;
      wanted = lengthOf(bytes);
      if (isThere) then();
    }
  });
}

/** Of the record that begins so, as far as that shows. */
function lengthOf(start: Buffer): number {
  if (start[0] !== HANDSHAKE) return 0;
  if (start.length < HEADER_BYTES) return HEADER_BYTES;
  const length = start.readUInt16BE(3);
  return length > RECORD_BYTES_MAX ? 0 : HEADER_BYTES + length;
}
