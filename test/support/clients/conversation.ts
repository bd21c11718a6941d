/** A client that says lines of words, and keeps all that it hears as text: replies and messages, with blanks for line ends. */
import { connect, type Socket } from 'node:net';

import type { Address } from '../../../src/common/address.ts';
import { ReplyScanner } from '../../../src/redis/resp/scanner.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { until } from '../processes/program.ts';

export class Conversation {
  readonly heard: string[] = [];
  isClosed = false;
  readonly #socket: Socket;

  constructor({ host, port }: Address) {
    const scanner = new ReplyScanner();
    this.#socket = connect(port, host)
      .on('data', (chunk: Buffer) => {
        scanner.push(chunk);
        for (let next = scanner.next(); next?.kind === 'reply'; next = scanner.next())
          this.heard.push(next.raw.toString('latin1').trimEnd().replaceAll('\r\n', ' '));
      })
      // The close that follows tells of it.
      .on('error', () => undefined)
      .on('close', () => (this.isClosed = true));
  }

  /** Resolves with a reply for each line, or with fewer if the server hangs up. */
  async say(...lines: readonly string[]): Promise<readonly string[]> {
    const from = this.heard.length;
    this.#socket.write(Buffer.concat(lines.map((line) => encodeCommand(line.split(' ')))));
    await until(
      `answered: ${lines.join(', ')}`,
      () => this.isClosed || this.heard.length >= from + lines.length,
    );
    return this.heard.slice(from);
  }

  async hears(text: string): Promise<void> {
    await until(`"${text}" heard`, () => this.heard.some((one) => one.includes(text)), {
      now: () => this.heard.join('\n'),
    });
  }

  close(): void {
    this.#socket.destroy();
  }
}
