/**
 * Throttles the TLS handshakes of one port. Answering a ClientHello takes a key generation and a signature, about a
 * millisecond, and Node would answer all pending hellos at once. So a connection is handed to Node only when its
 * ClientHello has arrived and the throttle admits it.
 */
import type { Socket } from 'node:net';
import type { Server } from 'node:tls';

import { PortThrottle } from './throttle.ts';
import { afterSlack } from '../../clocks/io/thread-lateness.ts';

/**
 * The minimum number of handshakes per event-loop turn. On an overloaded host a single handshake exceeds the throttle's
 * time slice, and one per turn would be too few for the servers to connect to each other.
 */
const HANDSHAKES_MIN = 4;

const HANDSHAKE = 0x16;
const HEADER_BYTES = 5;
const RECORD_BYTES_MAX = 16 * 1024;

/**
 * Call this before adding any other `connection` listener. A connection that has not had its turn within `helloMsMax`
 * is closed, and reported like Node's own handshake timeout.
 */
export function throttleHandshakes(server: Server, helloMsMax: number): void {
  const throttle = new PortThrottle(undefined, HANDSHAKES_MIN);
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
        // Skip clients that have already disconnected. Their handshakes would delay the others until those time out
        // too.
        if (hasEnded(socket)) socket.destroy();
        if (!socket.destroyed) for (const listener of ofNode) listener.call(server, socket);
      });
    });
  });
}

/** Whether the peer has closed the socket. Asking for more bytes than are buffered returns data only after EOF. */
const hasEnded = (socket: Socket): boolean => socket.read(socket.readableLength + 1) instanceof Buffer;

const lateError = (): Error =>
  Object.assign(new Error('TLS handshake timeout'), { code: 'ERR_TLS_HANDSHAKE_TIMEOUT' });

/**
 * Calls `then` when the first TLS record has arrived, without consuming it. Anything but a handshake record is left for
 * TLS to refuse.
 */
function afterFirstRecord(socket: Socket, then: () => void): void {
  let wanted = 1;
  let isThere = false;
  // This listener is never removed. Otherwise a socket that was read before would return to flowing mode, and the
  // record would be lost.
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

/** The length of the handshake record that begins with `start`, as far as these bytes show; 0 if they are invalid. */
function lengthOf(start: Buffer): number {
  if (start[0] !== HANDSHAKE) return 0;
  if (start.length < HEADER_BYTES) return HEADER_BYTES;
  const length = start.readUInt16BE(3);
  return length > RECORD_BYTES_MAX ? 0 : HEADER_BYTES + length;
}
