/** Connections for tests that say commands as a person types them, and read replies as their bytes. */
import { once } from 'node:events';
import { connect, type NetConnectOpts, type Socket } from 'node:net';

import { RedisConnection } from './redis-connection.ts';

export class Asker {
  /** Resolves when the connection has ended, for whatever reason. */
  readonly closed: Promise<'closed'>;
  readonly #connection: RedisConnection;

  constructor(socket: Socket) {
    this.#connection = new RedisConnection(socket);
    this.closed = new Promise((resolve) =>
      socket.on('error', () => undefined).once('close', () => resolve('closed')),
    );
  }

  /** Rejects with the error of the system if nobody listens there. */
  static async at(place: NetConnectOpts): Promise<Asker> {
    const socket = connect(place);
    await once(socket, 'connect');
    return new Asker(socket);
  }

  /** The reply, with blanks for its line ends; or `closed`. */
  ask(command: string): Promise<string> {
    const replies = this.#connection.ask([command.split(' ').map((arg) => Buffer.from(arg))]);
    return Promise.race([replies.then((all) => all.join().replaceAll('\r\n', ' ').trim()), this.closed]);
  }

  close(): void {
    this.#connection.close();
  }
}

/** The reply to the last of these commands, on a connection of their own. */
export async function askOnce(place: NetConnectOpts, ...commands: readonly string[]): Promise<string> {
  const asker = await Asker.at(place);
  let reply = '';
  for (const command of commands) reply = await asker.ask(command);
  asker.close();
  return reply;
}
