/**
 * Heartbeat listener: the UDP port for slaves' heartbeats.
 *
 * The listener decodes heartbeats, passes them on, and sends the replies. It counts malformed datagrams and invalid
 * signatures. A reply that cannot be sent is dropped, which the slave treats like any lost datagram. The listener
 * also replies to echo requests from `piazza-client doctor`.
 *
 * Invariants
 *   1. Nothing is passed on after `close`.
 *   2. `readOnce` always completes, even if datagrams keep arriving.
 */
import type { RemoteInfo, Socket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';

import { addressToBind } from '../../common/io/names.ts';
import { type Address, ANY_IPV6_HOST } from '../../common/address.ts';
import { contentOf, isSignedWith, signed } from '../../common/io/signed-datagram.ts';
import { openUdp } from '../../common/io/udp.ts';
import {
  decodeHeartbeat,
  encodeHeartbeatReply,
  type Heartbeat,
  type HeartbeatReply,
} from '../../common/wire/datagram.ts';
import { ECHO_REPLY, ECHO_REQUEST } from '../../common/wire/echo.ts';
import type { Identity } from '../health/heartbeat-tally.ts';
import type { KeyOf } from './heartbeat-keys.ts';

export interface ListenerOptions {
  readonly host: string;
  /** 0: the system picks one. */
  readonly port: number;
  readonly keyOf: KeyOf;
  readonly onHeartbeat: (heartbeat: Heartbeat, from: Address) => void;
  /** The socket failed after it was bound. No more heartbeats will arrive. */
  readonly onFailure: (error: Error) => void;
}

export interface HeartbeatListener {
  readonly port: number;
  /** The number of datagrams that could not be decoded. */
  malformed(): number;
  /** The number of heartbeats with an invalid signature. */
  forged(): number;
  /** Answers a heartbeat. `start` identifies the run of the slave that sent it. */
  answer(to: Address, start: Identity, reply: HeartbeatReply): void;
  /** Calls `done` when everything that was waiting in the socket has been passed on. */
  readOnce(done: () => void): void;
  close(): Promise<void>;
}

/**
 * Node reads up to 32 datagrams from a socket per turn. This many turns empty any receive buffer that a system allows.
 */
const READ_TURNS_MAX = 256;

/** `setImmediate` may fire before the sockets are polled again, so one event-loop turn is not enough. */
const READ_TURNS_MIN = 2;

/** The limit on the socket's send queue. A longer queue means a network problem, so further replies are dropped. */
const REPLIES_WAITING_MAX = 1_024;

/** Large enough to hold the heartbeats that arrive while the main loop is stalled. The system may allow less. */
const RECEIVE_BUFFER_BYTES = 1_048_576;

export async function listenForHeartbeats(options: ListenerOptions): Promise<HeartbeatListener> {
  // Resolve the host name as for the TCP port, or UDP and TCP might bind to different addresses.
  const isIpv6Only = options.host === ANY_IPV6_HOST;
  const { address: host, family } = await lookup(isIpv6Only ? '::' : await addressToBind(options.host));
  const socket = openUdp(family, isIpv6Only);
  const counts = { arrived: 0, malformed: 0, forged: 0 };
  let isOpen = true;
  // Node throws when sending to port 0, which a forged datagram can give as its source port.
  const maySend = ({ port }: Address): boolean =>
    isOpen && port > 0 && socket.getSendQueueCount() < REPLIES_WAITING_MAX;
  const echo = (to: Address): void => {
    if (maySend(to)) socket.send(ECHO_REPLY, to.port, to.host, () => undefined);
  };
  socket.on('message', (bytes, from) => {
    if (!isOpen) return;
    counts.arrived += 1;
    if (bytes.equals(ECHO_REQUEST)) return echo(addressOf(from));
    const heartbeat = decodeHeartbeat(contentOf(bytes));
    if (heartbeat === undefined) counts.malformed += 1;
    else if (!isSignedWith(options.keyOf(heartbeat), bytes)) counts.forged += 1;
    else options.onHeartbeat(heartbeat, addressOf(from));
  });
  await bind(socket, host, options.port);
  socket.on('error', options.onFailure);

  return {
    port: socket.address().port,
    malformed: () => counts.malformed,
    forged: () => counts.forged,
    answer: (to, start, reply) => {
      if (!maySend(to)) return;
      socket.send(signed(encodeHeartbeatReply(reply), options.keyOf(start)), to.port, to.host);
    },
    readOnce: (done) => {
      readOn(counts, done, 1);
    },
    close: async () => {
      if (!isOpen) return;
      isOpen = false;
      const closed = once(socket, 'close');
      socket.close();
      await closed;
    },
  };
}

async function bind(socket: Socket, host: string, port: number): Promise<void> {
  const bound = once(socket, 'listening'); // Rejects if the socket emits 'error' first.
  socket.bind({ address: host, port });
  try {
    await bound;
  } catch (error) {
    socket.close();
    throw error;
  }
  try {
    socket.setRecvBufferSize(RECEIVE_BUFFER_BYTES);
  } catch {
    // Some systems reject a size above their limit instead of capping it. The default size is enough for many slaves.
  }
}

/** Calls `done` after the first event-loop turn in which no datagram arrives. */
function readOn(counts: { readonly arrived: number }, done: () => void, turn: number): void {
  const before = counts.arrived;
  setImmediate(() => {
    const isEmpty = turn >= READ_TURNS_MIN && counts.arrived === before;
    if (isEmpty || turn >= READ_TURNS_MAX) done();
    else readOn(counts, done, turn + 1);
  });
}

const addressOf = ({ address, port }: RemoteInfo): Address => ({ host: address, port });
