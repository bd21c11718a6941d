/** A connection whose replies are taken one by one, each as its bytes. */
import type { Socket } from 'node:net';

import { ReplyScanner } from '../../../src/redis/resp/scanner.ts';
import { PATIENCE_MS, pause } from '../processes/program.ts';

/** A server seldom reads two pieces at once if so much time lies between them. */
const PIECE_PAUSE_MS = 1;

export class RawConnection {
  readonly #socket: Socket;
  readonly #replies: string[] = [];
  #trouble: string | undefined;
  #wake = (): void => undefined;

  constructor(socket: Socket) {
    const scanner = new ReplyScanner();
    this.#socket = socket.setNoDelay().setTimeout(PATIENCE_MS);
    socket.on('data', (chunk) => {
      scanner.push(chunk);
      for (let next = scanner.next(); next !== undefined; next = scanner.next()) {
        if (next.kind === 'broken') return this.#fail(next.why);
        this.#replies.push(next.raw.toString('latin1'));
      }
      this.#wake();
    });
    socket.on('error', ({ message }) => this.#fail(message));
    socket.on('close', () => this.#fail('the connection was closed'));
    socket.on('timeout', () => this.#fail(`nothing came for ${PATIENCE_MS} ms`));
  }

  get isClosed(): boolean {
    return this.#socket.destroyed;
  }

  /** `cuts` are the places, in ascending order, at which the text is divided into writes. */
  async send(text: string, cuts: readonly number[] = []): Promise<void> {
    for (const [at, end] of [...cuts, text.length].entries()) {
      if (at > 0) await pause(PIECE_PAUSE_MS);
      this.#socket.write(text.slice(cuts[at - 1] ?? 0, end), 'latin1');
    }
  }

  /** Throws if none will come. */
  async nextReply(): Promise<string> {
    while (this.#replies.length === 0) {
      if (this.#trouble !== undefined) throw new Error(this.#trouble);
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    return this.#replies.shift();
  }

  close(): void {
    this.#socket.destroy();
  }

  #fail(trouble: string): void {
    this.#trouble ??= trouble;
    this.#wake();
  }
}
