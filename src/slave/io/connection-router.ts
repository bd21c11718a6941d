/**
 * Routes each connection to the dispatcher that serves it.
 *
 *     a server, whose first command is PIAZZA GATEWAY, READER or RELAY ─► the slave
 *     a client at the port for reads                                  ─► the slave, unless the gateway acts as one Redis
 *     any other client ─► the gateway in this process, if there is one; otherwise the slave
 *
 * There is a gateway if clients may send any command to any slave (`common/replication.ts`), and in `piazza-server`.
 */
import type { Input, Output } from '../../common/wire/in-place.ts';
import type { Request, RespConnection, RespHandler } from '../../redis/frontend/connections/io/server.ts';
import type { ServersShare } from '../../redis/frontend/session/io/process-info.ts';
import { isGreeting } from '../../redis/resp/piazza/subcommands.ts';
import { WaitQueue } from '../../redis/resp/suspension/wait-queue.ts';

/** The dispatcher that serves a connection. `isNew` means that the connection has sent nothing yet. */
interface RoutedClient {
  readonly dispatcher: RespHandler;
  isNew: boolean;
  isServer: boolean;
}

export class ConnectionRouter implements RespHandler {
  readonly #slave: RespHandler;
  #gateway: RespHandler | undefined;
  #takesReaders = false;
  /**
   * The clients whose commands are held back at startup, until `admit` is called. Undefined if clients need not wait.
   */
  #early: WaitQueue | undefined;
  readonly #clients = new Map<RespConnection, RoutedClient>();
  #isDismissing = false;
  /** The totals of closed connections from other servers. */
  readonly #ofClosed = { accepted: 0, read: 0, reads: 0, written: 0 };

  constructor(slave: RespHandler) {
    this.#slave = slave;
  }

  /** Routes clients to this gateway from now on. Clients of another dispatcher are disconnected, and will reconnect. */
  open(gateway: RespHandler, takesReaders: boolean): void {
    this.#gateway = gateway;
    this.#takesReaders = takesReaders;
    for (const [connection, { isServer, dispatcher }] of this.#clients)
      if (!isServer && dispatcher !== this.#dispatcherFor(connection)) connection.closeAfterReplies();
  }

  /** Holds back clients' commands until `admit` is called. */
  suspendClients(): void {
    this.#early = new WaitQueue();
  }

  admit(): void {
    this.#early?.wakeAll();
    this.#early = undefined;
  }

  #dispatcherFor({ isForReads }: RespConnection): RespHandler {
    return isForReads && !this.#takesReaders ? this.#slave : (this.#gateway ?? this.#slave);
  }

  /** At shutdown, closes client connections once their pending commands are answered. */
  dismiss(): void {
    this.#isDismissing = true;
    for (const [connection, { isServer }] of this.#clients) if (!isServer) connection.closeAfterReplies();
  }

  /** Whether a client waits for a reply. */
  get hasUnanswered(): boolean {
    return [...this.#clients].some(([connection, { isServer }]) => !isServer && connection.pending > 0);
  }

  /** The connection and byte totals that are due to other servers rather than clients, since startup. */
  get ofServers(): ServersShare {
    const sum = { ...this.#ofClosed };
    for (const [connection, { isServer }] of this.#clients) if (isServer) addConnection(sum, connection);
    return sum;
  }

  opened(connection: RespConnection): void {
    this.#lead(connection, this.#dispatcherFor(connection));
    if (this.#isDismissing) connection.closeAfterReplies();
  }

  commands(connection: RespConnection, requests: readonly Request[]): void {
    const client = this.#clients.get(connection);
    if (client === undefined) return;
    if (client.isNew) client.isServer = isGreeting(requests[0]?.args);
    client.isNew = false;
    if (this.#early !== undefined && !client.isServer) return this.#early.add(connection);
    if (!client.isServer || client.dispatcher === this.#slave)
      return client.dispatcher.commands(connection, requests);
    client.dispatcher.closed(connection);
    this.#lead(connection, this.#slave, true);
    this.#slave.commands(connection, requests);
  }

  answerInPlace(connection: RespConnection, input: Input, output: Output): number {
    const client = this.#clients.get(connection);
    return client?.dispatcher.answerInPlace?.(connection, input, output) ?? 0;
  }

  takeInPlace(connection: RespConnection, input: Input): boolean {
    return this.#clients.get(connection)?.dispatcher.takeInPlace?.(connection, input) === true;
  }

  slow(connection: RespConnection, args: readonly Buffer[], tookMs: number): void {
    this.#clients.get(connection)?.dispatcher.slow?.(connection, args, tookMs);
  }

  closed(connection: RespConnection): void {
    const client = this.#clients.get(connection);
    if (client?.isServer === true) addConnection(this.#ofClosed, connection);
    this.#clients.delete(connection);
    client?.dispatcher.closed(connection);
  }

  #lead(connection: RespConnection, dispatcher: RespHandler, isServer = false): void {
    this.#clients.set(connection, { dispatcher, isNew: !isServer, isServer });
    dispatcher.opened(connection);
  }
}

function addConnection(sum: ServersShare, { traffic }: RespConnection): void {
  sum.accepted += 1;
  sum.read += traffic.read;
  sum.reads += traffic.reads;
  sum.written += traffic.written;
}
