/**
 * Handles one HTTP request at a time per connection, and lets connections take turns. By itself, Node would parse and
 * dispatch all received requests at once, blocking the thread that also decides failovers.
 */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

import { Pace, Throttle } from '../../../common/io/throttle/throttle.ts';

/** The maximum number of pipelined requests on a connection. Browsers do not pipeline at all. */
const PIPELINED_MAX = 32;

/** Room for a usual request, and for a few dozen of the shortest. */
const PARSED_BYTES_MAX = 1_024;

export class Turns {
  readonly #throttle = new Throttle();
  /** The requests of each connection. The first in a queue is being answered. */
  readonly #queues = new WeakMap<Socket, (() => void)[]>();

  /** Comes between a new connection and Node's parser, which must be its only reader so far. */
  pace(socket: Socket): void {
    const parsers = socket.listeners('data');
    const pace = new Pace(this.#throttle, () => socket.resume());
    socket.removeAllListeners('data').on('data', (chunk: Buffer) => {
      // Node has freed the parser, but cannot remove this listener.
      if (socket.destroyed) return;
      if (!pace.admits()) return socket.pause().unshift(chunk);
      for (const parse of parsers) parse.call(socket, chunk.subarray(0, PARSED_BYTES_MAX));
      if (chunk.length > PARSED_BYTES_MAX) socket.unshift(chunk.subarray(PARSED_BYTES_MAX));
    });
  }

  /** Calls `answer` when the earlier responses on this connection have ended, unless the connection has closed. */
  take(socket: Socket, response: ServerResponse, answer: () => void): void {
    const queue = this.#queues.get(socket) ?? [];
    if (socket.destroyed || queue.length >= PIPELINED_MAX) return void socket.destroy();
    this.#queues.set(socket, queue);
    queue.push(answer);
    response.once('close', () => {
      queue.shift();
      const [next] = queue;
      if (next !== undefined) this.#throttle.later(() => socket.destroyed || next());
    });
    if (queue.length === 1) answer();
  }
}
