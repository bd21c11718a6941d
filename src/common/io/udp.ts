/**
 * UDP sockets that send to addresses only, not to names. Left to itself, Node asks its resolver about each datagram,
 * even if it is given an address. That costs more than sending.
 */
import { createSocket, type Socket } from 'node:dgram';

export const openUdp = (family: number, ipv6Only = false): Socket =>
  createSocket({
    type: family === 6 ? 'udp6' : 'udp4',
    ipv6Only,
    lookup: (address, _, done) => done(null, address, family), // eslint-disable-line no-restricted-syntax -- Node's own sign for "no error".
  });
