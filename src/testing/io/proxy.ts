/** A port that forwards each new connection to another port of this computer, as a load balancer would. */
import { connect, createServer, type Socket } from 'node:net';

import { listen } from '../../common/io/listen.ts';
import { HOST } from '../plan.ts';

export class TcpProxy {
  readonly #server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.#forward(client));
  readonly #waiting = new Set<Socket>();
  /** The connected clients, each with the port of its server. */
  readonly #joined = new Map<Socket, number>();
  #target: number | undefined;

  listen(port: number): Promise<number> {
    return listen(this.#server, { host: HOST, port });
  }

  close(): void {
    this.#server.close();
  }

  /** Disconnects the clients of the server at this port. A server that hangs would keep them forever. */
  disconnectFrom(port: number): void {
    for (const [client, target] of this.#joined) if (target === port) client.destroy();
  }

  /** While the port is undefined, new connections wait. */
  leadTo(port: number | undefined): void {
    this.#target = port;
    if (port === undefined) return;
    for (const client of this.#waiting) this.#join(client, port);
    this.#waiting.clear();
  }

  #forward(client: Socket): void {
    client.on('error', () => client.destroy()).once('close', () => this.#waiting.delete(client));
    if (this.#target === undefined) this.#waiting.add(client);
    else this.#join(client, this.#target);
  }

  #join(client: Socket, port: number): void {
    const server = connect({ host: HOST, port, noDelay: true });
    server.on('error', () => client.destroy());
    this.#joined.set(client, port);
    client.once('close', () => {
      this.#joined.delete(client);
      server.destroy();
    });
    client.pipe(server).pipe(client);
  }
}
