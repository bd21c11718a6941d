/** A client for commands and replies of any size. It gives replies as their bytes, and never sends anything again. */
import { Deque } from '../../../src/common/util/deque.ts';
import { ClientConnection } from '../../../src/redis/resp/io/client-connection.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';

export type Args = readonly (string | Buffer)[];

interface Waiter {
  /** How many replies are still to come. It gets the last one. */
  left: number;
  readonly resolve: (reply: Buffer) => void;
  readonly reject: (error: Error) => void;
}

export class BulkClient {
  readonly #connection: ClientConnection;
  readonly #waiters = new Deque<Waiter>();

  constructor(port: number, host = '127.0.0.1') {
    this.#connection = new ClientConnection(
      { host, port, keepAliveMs: 0 },
      {
        opened: () => undefined,
        replies: (replies) => replies.forEach((reply) => this.#hear(reply)),
        closed: (why) => [...this.#waiters].forEach(({ reject }) => reject(new Error(why))),
      },
    );
  }

  ask(args: Args): Promise<Buffer> {
    return this.#send([args]);
  }

  /** The beginning of the reply, without the end of its line. */
  async tell(args: Args): Promise<string> {
    return beginningOf(await this.ask(args));
  }

  /** The reply to EXEC. */
  transact(commands: readonly Args[]): Promise<Buffer> {
    return this.#send([['MULTI'], ...commands, ['EXEC']]);
  }

  /** Sends `count` commands that are encoded already, and gives the last reply. */
  askEncoded(bytes: Buffer, count = 1): Promise<Buffer> {
    this.#connection.send(bytes);
    return new Promise((resolve, reject) => this.#waiters.push({ left: count, resolve, reject }));
  }

  close(): void {
    this.#connection.close('the test is over');
  }

  #send(commands: readonly Args[]): Promise<Buffer> {
    return this.askEncoded(Buffer.concat(commands.map(encodeCommand)), commands.length);
  }

  #hear(reply: Buffer): void {
    const waiter = this.#waiters.at(0);
    if (waiter === undefined) throw new Error(`nobody has asked for ${beginningOf(reply)}`);
    waiter.left -= 1;
    if (waiter.left === 0) this.#waiters.shift()?.resolve(reply);
  }
}

export const beginningOf = (reply: Buffer): string => reply.toString('latin1', 0, 200).split('\r\n')[0] ?? '';
