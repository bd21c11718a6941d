/** A connection to a real Redis: commands are sent in batches, and each reply comes back as its bytes. */
import type { Socket } from 'node:net';

import { encodeCommand } from '../../../src/redis/resp/writer.ts';

/** The end of the reply that begins here, or -1 if it is not all there yet. */
function replyEnd(bytes: Buffer, at: number): number {
  const lineEnd = bytes.indexOf('\r\n', at);
  if (lineEnd === -1) return -1;
  const count = Number(bytes.toString('latin1', at + 1, lineEnd));
  const body = lineEnd + 2;
  const sign = String.fromCharCode(bytes[at] ?? 0);
  if (sign === '$' && count >= 0) return body + count + 2 <= bytes.length ? body + count + 2 : -1;
  if (!'*~>%'.includes(sign)) return body;
  const elements = sign === '%' ? 2 * count : count;
  let end = body;
  for (let element = 0; element < elements && end !== -1; element += 1) end = replyEnd(bytes, end);
  return end;
}

export class RedisConnection {
  readonly #socket: Socket;
  #received = Buffer.alloc(0);
  #wake: (() => void) | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('data', (bytes) => {
      this.#received = Buffer.concat([this.#received, bytes]);
      this.#wake?.();
    });
  }

  async ask(batch: readonly (readonly Buffer[])[]): Promise<readonly Buffer[]> {
    this.#socket.write(Buffer.concat(batch.map(encodeCommand)));
    const replies: Buffer[] = [];
    while (replies.length < batch.length) {
      const end = replyEnd(this.#received, 0);
      if (end === -1) {
        await new Promise<void>((resolve) => (this.#wake = resolve));
      } else {
        replies.push(this.#received.subarray(0, end));
        this.#received = this.#received.subarray(end);
      }
    }
    return replies;
  }

  close(): void {
    this.#socket.destroy();
  }
}
