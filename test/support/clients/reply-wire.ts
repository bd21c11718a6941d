/** A client that sees replies as they are on the wire, each as text. */
import { connect, type Socket } from 'node:net';

import { ReplyScanner } from '../../../src/redis/resp/scanner.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';

export class ReplyWire {
  readonly #socket: Socket;
  readonly #replies: string[] = [];
  #wake: (() => void) | undefined;
  #isOver = false;

  constructor(port: number) {
    const scanner = new ReplyScanner();
    this.#socket = connect(port, '127.0.0.1');
    this.#socket.on('data', (chunk) => {
      scanner.push(chunk);
      for (let next = scanner.next(); next?.kind === 'reply'; next = scanner.next()) {
        this.#replies.push(next.raw.toString('latin1'));
      }
      this.#wake?.();
    });
    this.#socket.on('error', () => undefined);
    this.#socket.on('close', () => {
      this.#isOver = true;
      this.#wake?.();
    });
  }

  /** Sends all in one write and waits for as many replies. */
  async ask(...commands: readonly string[]): Promise<readonly string[]> {
    this.#socket.write(Buffer.concat(commands.map((command) => encodeCommand(command.split(' ')))));
    while (this.#replies.length < commands.length && !this.#isOver) {
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    return this.#replies.splice(0);
  }

  async over(): Promise<void> {
    while (!this.#isOver) await new Promise<void>((resolve) => (this.#wake = resolve));
  }

  close(): void {
    this.#socket.destroy();
  }
}
