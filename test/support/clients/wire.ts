/** A client without manners: sends bytes, and takes the replies as text. */
import { connect, type Socket } from 'node:net';

import { HOST } from '../processes/cluster-processes.ts';
import { until } from '../processes/program.ts';

export class Wire {
  readonly #socket: Socket;
  #text = '';
  #isClosed = false;

  constructor(port: number) {
    this.#socket = connect(port, HOST);
    this.#socket.setEncoding('latin1');
    this.#socket.on('data', (text: string) => (this.#text += text));
    // Whoever is cut off while it sends is told by the close that follows.
    this.#socket.on('error', () => undefined);
    this.#socket.on('close', () => (this.#isClosed = true));
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  send(bytes: string | Buffer): void {
    this.#socket.write(bytes);
  }

  /** Sends, and waits until what came since then ends a line (or the connection). */
  async ask(bytes: string | Buffer): Promise<string> {
    const from = this.#text.length;
    this.send(bytes);
    await until('answered', () => this.#isClosed || this.#text.indexOf('\r\n', from) !== -1);
    return this.#text.slice(from);
  }

  /** Asks again while nobody may answer: a busy machine can let a promise run out for a moment. */
  async askUntilServed(bytes: string | Buffer): Promise<string> {
    let reply = '';
    await until('served', async () => {
      reply = await this.ask(bytes);
      return !/^-(CLUSTERDOWN|TRYAGAIN) /.test(reply);
    });
    return reply;
  }

  async closed(): Promise<void> {
    await until('closed', () => this.#isClosed);
  }

  end(): void {
    this.#socket.destroy();
  }
}

/** The arguments as a client would send them. */
export const commandBytes = (...args: readonly (string | Buffer)[]): Buffer =>
  Buffer.concat([
    Buffer.from(`*${args.length}\r\n`),
    ...args.flatMap((arg) => {
      const bytes = Buffer.from(arg);
      return [Buffer.from(`$${bytes.length}\r\n`), bytes, Buffer.from('\r\n')];
    }),
  ]);
