/**
 * One HTTP request at a time on each connection. Node hands over all that are pipelined at once, and this thread also decides
 * failovers.
 */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** No browser pipelines at all. */
const PIPELINED_MAX = 32;

export class Turns {
  /** The first of each is being answered. */
  readonly #queues = new WeakMap<Socket, (() => void)[]>();

  /** Calls `answer` when the earlier responses on this connection have ended, unless the connection has. */
  take(socket: Socket, response: ServerResponse, answer: () => void): void {
    const queue = this.#queues.get(socket) ?? [];
    if (socket.destroyed || queue.length >= PIPELINED_MAX) return void socket.destroy();
    this.#queues.set(socket, queue);
    queue.push(answer);
    response.once('close', () => {
      queue.shift();
      if (!socket.destroyed) queue[0]?.();
    });
    if (queue.length === 1) answer();
  }
}
