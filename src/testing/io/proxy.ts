/** A port that forwards each new connection to another port of this computer, as a load balancer would. */
import { connect, createServer, type Socket } from 'node:net';

import { listen } from '../../common/io/listen.ts';
import { HOST } from '../plan.ts';

export class TcpProxy {
  readonly #server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.#forward(client));
  readonly #waiting = new Set<Socket>();
  #target: number | undefined;

  listen(port: number): Promise<number> {
    return listen(this.#server, { host: HOST, port });
  }

  close(): void {
    this.#server.close();
  }

  /** While the port is undefined, new connections wait. */
  leadTo(port: number | undefined): void {
    this.#target = port;
    if (port === undefined) return;
    for (const client of this.#waiting) join(client, port);
    this.#waiting.clear();
  }

  #forward(client: Socket): void {
    client.on('error', () => client.destroy()).once('close', () => this.#waiting.delete(client));
    if (this.#target === undefined) this.#waiting.add(client);
    else join(client, this.#target);
  }
}

function join(client: Socket, port: number): void {
  const server = connect({ host: HOST, port, noDelay: true });
  server.on('error', () => client.destroy());
  client.once('close', () => server.destroy());
  client.pipe(server).pipe(client);
}
