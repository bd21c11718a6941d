/**
 * The TCP server for clients, in slaves and in the gateway. It listens, and passes new connections to `clients.ts`.
 *
 * `connection.ts` reads and answers a single connection. The handler runs the commands.
 */
import { type Address, isLoopback } from '../../../../common/address.ts';
import { scaledToMemory, shareOfMemory } from '../../../../common/memory/limits.ts';
import type { SocketListener, PlainSocket, Sockets } from '../../../../common/io/sockets/socket.ts';
import { openUnixListener, type UnixPlace } from '../../../../common/io/sockets/unix-listener.ts';
import { clientsMaxOf, FILES_ENOUGH, filesMax } from './open-files.ts';
import { socketsOf } from '../../../../common/io/sockets/sockets.ts';
import { type Encryption, noEncryption, TlsOrPlain } from './tls-or-plain.ts';
import { CLIENTS_MAX, payloadBytesOf, VALUE_BYTES_MAX, wholeBytesMax } from '../../../../common/limits.ts';
import type { ClientLimits, Dismissals } from '../../../resp/client-limits.ts';
import { requestLimits } from '../../../resp/request.ts';
import { Clients, type ClientsOptions, type RespLimits } from './clients.ts';
import type { RespConnection } from './connection.ts';
import type { Arrival, Traffic } from './shared.ts';

export type { RespLimits } from './clients.ts';
export type { Ticket } from '../../../resp/reply-queue.ts';
export type { Request } from '../../../resp/request.ts';
export { RespConnection, type RespHandler } from './connection.ts';

const MiB = 1024 * 1024;

/**
 * The default limits. Together they bound the memory that clients can tie up: 2.1 GiB on a server with at least 4 GiB.
 * Each limit may be exceeded by one event-loop turn's input, and the limit on unread replies by 1/16.
 */
export const respLimits: RespLimits = {
  connectionsMax: CLIENTS_MAX,
  commandsMax: 1_000,
  requestBytesMax: 4 * MiB,
  processRequestBytesMax: 64 * MiB,
  // Room for three maximum-size transactions. With less memory, the transaction limit shrinks as well.
  processGatheredBytesMax: 1_024 * MiB,
  // Room for the replies to a client that sends a whole pipeline before it reads: 64 reads and 64 writes of the largest
  // values.
  processUnreadBytesMax: 1_024 * MiB,
  outputPauseBytes: MiB,
  pushedBytesMax: 64 * MiB,
  slowMs: Infinity,
  largeBytesMax: VALUE_BYTES_MAX,
  request: requestLimits,
};

/** Size limits scaled to this server's memory, so that an oversized value is refused as soon as its length is read. */
export const limitsForMemory = (): Partial<RespLimits> => ({
  processRequestBytesMax: scaledToMemory(respLimits.processRequestBytesMax),
  processGatheredBytesMax: shareOfMemory(),
  processUnreadBytesMax: shareOfMemory(),
  largeBytesMax: scaledToMemory(VALUE_BYTES_MAX),
  request: {
    ...requestLimits,
    argumentBytesMax: scaledToMemory(VALUE_BYTES_MAX),
    payloadBytesMax: payloadBytesOf(wholeBytesMax()),
    // A command must get its error before it outgrows the share of all unfinished commands.
    commandBytesMax: Math.min(requestLimits.commandBytesMax, (3 * shareOfMemory()) / 4),
    isRefusable: true,
  },
  serverRequest: requestLimits,
});

/** How many connections the system may hold before we accept them, as in Redis. */
const BACKLOG = 511;

/** The idle time before TCP keepalive probes begin. As in Redis, a dead peer is detected within twice this time. */
const KEEP_ALIVE_MS = 300_000;

/** The longest keep-alive time that Linux accepts. */
const KEEP_ALIVE_MS_MAX = 32_767_000;

/**
 * The number of file descriptors kept in reserve: a client that gets one of them is turned away. So the server can
 * still open its own files, and can still send the client an error, which needs a descriptor.
 */
const LAST_FILES = 16;

const fewerClients = (files: number): string =>
  `there is room for ${clientsMaxOf(files)} clients instead of ${CLIENTS_MAX}, because this process may only have ${files} files open. Allow ${FILES_ENOUGH}: with ulimit -n, LimitNOFILE= in a unit of systemd, or --ulimit nofile= of Docker`;

export interface RespServer {
  readonly port: number;
  readonly sockets: Sockets['kind'];
  readonly connections: ReadonlyMap<number, RespConnection>;
  readonly connectionsMax: number;
  /** Whether the server listens at an address other than loopback. */
  readonly isExposed: boolean;
  /** How many clients were accepted since the start, and how many were turned away because there were too many. */
  readonly accepted: number;
  readonly rejected: number;
  /** Bytes of all clients since the start: commands that have arrived, and answers that were sent. */
  readonly traffic: Readonly<Traffic>;
  /**
   * Listens on another port (0: chosen by the system), for clients that only read. The limits apply to all ports
   * together. Resolves with the port.
   */
  listenForReads(port: number): Promise<number>;
  /** Like `listenForReads`, for clients of the slave itself, if the first port is a gateway's. */
  listenAsNode(port: number): Promise<number>;
  /** Listens for clients at one more address. `isTlsRequired` demands TLS there, even if the first address does not. */
  listenAt(address: Address, isTlsRequired?: boolean): Promise<void>;
  listenAtPath(place: UnixPlace): Promise<void>;
  /**
   * Sets Redis' `maxclients`; connected clients stay. Returns the effective limit, which the open-file limit may lower.
   */
  limitClients(max: number): number;
  /** Redis' `proto-max-bulk-len`. */
  limitBulks(bytesMax: number): void;
  /** Redis' `timeout`; 0: never. */
  closeIdleAfter(ms: number): void;
  /** Redis' `tcp-keepalive`, for clients that connect from now on; 0: never. */
  keepAliveAfter(ms: number): void;
  follow(limits: ClientLimits): void;
  readonly dismissals: Readonly<Dismissals>;
  /** Has `check` called before any input is handled. */
  beforeInput(check: () => void): void;
  /** Closes the connections of all clients, also those that are not accepted yet, and drops their commands. */
  dropClients(): void;
  /** To be awaited before a stop: clients that have sent and closed cannot be told that their commands were dropped. */
  finishDepartures(): Promise<void>;
  /** Accepts no more clients, writes the replies that are known, and closes every connection. */
  close(): Promise<void>;
}

type PortKind = Omit<Arrival, 'id'>;

const MAIN: PortKind = { isForReads: false };
const READS: PortKind = { isForReads: true };
const NODE: PortKind = { isForReads: false, isForNode: true };

export interface RespServerOptions extends ClientsOptions {
  readonly host: string;
  /** 0: the system chooses a port. */
  readonly port: number;
  readonly limits?: Partial<RespLimits> | undefined;
  /** The socket implementation. `net` is Node's own; `auto`, the default, picks the fastest that works here. */
  readonly sockets?: 'auto' | 'net' | undefined;
}

/** Starts listening. Rejects if it cannot, for instance because the port is taken. */
export async function serveResp(options: RespServerOptions): Promise<RespServer> {
  const { host, port, limits, sockets: given = 'auto', encryption, log } = options;
  const files = filesMax();
  const clients = new Clients(
    { ...respLimits, ...limitsForMemory(), connectionsMax: clientsMaxOf(files), ...limits },
    options,
  );
  const sockets = await socketsOf(given);
  const tuning = {
    backlog: BACKLOG,
    keepAliveMs: KEEP_ALIVE_MS,
    onRefused: (why: string) => clients.onRefused(why),
  };
  const acceptor = (tls: Encryption | undefined, kind: PortKind) => (socket: PlainSocket) => {
    const one = tls === undefined ? socket : new TlsOrPlain(socket, tls);
    const entrance = { isEncrypted: tls?.isRequired === true, ...kind };
    if ((socket.file ?? 0) >= files - LAST_FILES) clients.turnAway(one, entrance, 'EMFILE');
    else clients.accept(one, entrance);
  };
  const listeners: SocketListener[] = [];
  const open = async (address: Address, kind: PortKind, tls = encryption): Promise<number> => {
    const listener = await sockets.listen({ ...address, ...tuning }, acceptor(tls, kind));
    listeners.push(listener);
    return listener.port;
  };
  const firstPort = await open({ host, port }, MAIN);
  if (clients.max === clientsMaxOf(files) && clients.max < CLIENTS_MAX) log?.warn(fewerClients(files));
  const hosts = [host];
  return {
    port: firstPort,
    sockets: sockets.kind,
    connections: clients.connections,
    get connectionsMax() {
      return clients.max;
    },
    get isExposed() {
      return !hosts.every(isLoopback);
    },
    traffic: clients.traffic,
    get accepted() {
      return clients.accepted;
    },
    get rejected() {
      return clients.rejected;
    },
    listenForReads: (wanted) => open({ host, port: wanted }, READS),
    listenAsNode: (wanted) => open({ host, port: wanted }, NODE),
    listenAt: async (address, isTlsRequired = false) => {
      const tls = isTlsRequired ? encryption && required(encryption) : encryption;
      await open(address, MAIN, tls);
      hosts.push(address.host);
    },
    listenAtPath: async (place) => {
      listeners.push(await openUnixListener(sockets, { ...place, ...tuning }, acceptor(noEncryption, MAIN)));
    },
    limitClients: (max) => clients.limit(max, files),
    limitBulks: (bytesMax) => clients.limitBulks(bytesMax),
    closeIdleAfter: (ms) => clients.closeIdleAfter(ms),
    keepAliveAfter: (ms) => keepAlive(listeners, (tuning.keepAliveMs = Math.min(ms, KEEP_ALIVE_MS_MAX))),
    follow: (wanted) => clients.guard.follow(wanted),
    dismissals: clients.guard.dismissals,
    beforeInput: (check) => void (clients.beforeInput = check),
    // Linux queues one more connection than it is asked to.
    dropClients: () => clients.dropAll((BACKLOG + 1) * listeners.length),
    finishDepartures: () => clients.finishDepartures(),
    close: async () => {
      // The list is emptied, since later settings must not be applied to a closed listener.
      for (const listener of listeners.splice(0)) listener.close();
      await clients.close();
    },
  };
}

function keepAlive(listeners: readonly SocketListener[], ms: number): void {
  for (const listener of listeners) listener.keepAliveAfter(ms);
}

const required = (encryption: Encryption): Encryption => ({
  isRequired: true,
  begin: (connection, agreed) => encryption.begin(connection, agreed),
});
