/**
 * UDP sockets that send only to IP addresses, not to host names. By default Node calls its resolver for each datagram,
 * even for an IP address, which costs more than the send itself.
 */
import { createSocket, type Socket } from 'node:dgram';

export const openUdp = (family: number, ipv6Only = false): Socket =>
  createSocket({
    type: family === 6 ? 'udp6' : 'udp4',
    ipv6Only,
    lookup: (address, _, done) => done(null, address, family), // eslint-disable-line eslint-js/no-restricted-syntax -- Node's own sign for "no error".
  });
