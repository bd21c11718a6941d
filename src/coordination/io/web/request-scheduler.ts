/**
 * Handles one HTTP request at a time per connection, and lets connections take turns. By itself, Node would parse and
 * dispatch all received requests at once, blocking the thread that also decides failovers.
 */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

import { ConnectionThrottle, PortThrottle } from '../../../common/io/throttle/throttle.ts';

/** The maximum number of pipelined requests on a connection. Browsers do not pipeline at all. */
const PIPELINED_MAX = 32;

/** How many bytes Node's parser gets at a time: one typical request, or a few dozen minimal requests. */
const PARSED_BYTES_MAX = 1_024;

export class RequestScheduler {
  readonly #throttle = new PortThrottle();
  /** The requests of each connection. The first in a queue is being answered. */
  readonly #queues = new WeakMap<Socket, (() => void)[]>();

  /**
   * Throttles the data that a new connection feeds to Node's HTTP parser. The parser must be the socket's only reader.
   */
  pace(socket: Socket): void {
    const parsers = socket.listeners('data');
    const pace = new ConnectionThrottle(this.#throttle, () => socket.resume());
    socket.removeAllListeners('data').on('data', (chunk: Buffer) => {
      // Once the socket is destroyed, Node has freed the parser, but this listener may still be called.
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
