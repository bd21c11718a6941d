/**
 * Keeps a port available by evicting silent connections. The port takes a limited number of connections, so anyone
 * could otherwise lock out all others by connecting and sending nothing.
 *
 *     connected ─► waits ─┬─► is exempt, once it has authenticated or sent a request
 *         ▲               └─► is closed, if it has waited longest when the connection limit is reached
 *         └── waits again when its request has been answered
 */
import type { Server, Socket } from 'node:net';

import { endsOf } from '../address.ts';

export class PendingConnections {
  /** All open connections, keyed by their endpoints (`endsOf`). */
  readonly #open = new Map<string, Socket>();
  /** The connections that may be evicted, longest waiting first. */
  readonly #waiting = new Set<string>();

  /** `placesMax` becomes the server's connection limit. */
  constructor(server: Server, placesMax: number) {
    server.maxConnections = placesMax;
    server.on('connection', (socket: Socket) => {
      const ends = endsOf(socket);
      this.#open.set(ends, socket);
      this.#waiting.add(ends);
      socket.once('close', () => {
        this.#open.delete(ends);
        this.#waiting.delete(ends);
      });
      if (this.#open.size >= placesMax && this.#waiting.size > 1) this.#closeFirst();
    });
  }

  /** Exempts a connection from eviction. */
  leave(socket: Socket): void {
    this.#waiting.delete(endsOf(socket));
  }

  comeBack(socket: Socket): void {
    const ends = endsOf(socket);
    if (this.#open.has(ends)) this.#waiting.add(ends);
  }

  #closeFirst(): void {
    const [first = ''] = this.#waiting;
    this.#waiting.delete(first);
    this.#open.get(first)?.destroy();
  }
}
