/**
 * A connection that arrives when there are `maxclients` clients. Other servers of the cluster come to the same port and must
 * never be kept out, but only its first command shows whether it is one. Anybody else is refused then, in the words of Redis.
 */
import { HANDSHAKE_MS_MAX } from '../../../common/io/cluster-secret.ts';
import { Failure } from '../../../common/reply.ts';
import type { Input, Output } from '../../../common/wire/in-place.ts';
import type { Request } from '../request.ts';
import type { RespConnection, RespHandler } from './connection.ts';

export const tooManyClients = new Failure('ERR max number of clients reached');

interface Around {
  readonly handler: RespHandler;
  readonly isServer: (connection: RespConnection, first: Request | undefined) => boolean;
  readonly onRefused: () => void;
}

/** The handler of one such connection. */
export class Surplus implements RespHandler {
  readonly #around: Around;
  #isAdmitted = false;
  #patience: NodeJS.Timeout | undefined;

  constructor(around: Around) {
    this.#around = around;
  }

  opened(connection: RespConnection): void {
    // A server would have spoken by then.
    this.#patience = setTimeout(() => {
      this.#around.onRefused();
      connection.destroy();
    }, HANDSHAKE_MS_MAX);
  }

  commands(connection: RespConnection, commands: readonly Request[]): void {
    const { handler, isServer, onRefused } = this.#around;
    if (this.#isAdmitted) return handler.commands(connection, commands);
    clearTimeout(this.#patience);
    if (isServer(connection, commands[0])) {
      this.#isAdmitted = true;
      handler.opened(connection);
      return handler.commands(connection, commands);
    }
    onRefused();
    connection.closeAfterThis();
    connection.reply(tooManyClients);
  }

  takeInPlace(connection: RespConnection, input: Input): boolean {
    return this.#isAdmitted && this.#around.handler.takeInPlace?.(connection, input) === true;
  }

  answerInPlace(connection: RespConnection, input: Input, output: Output): number {
    return this.#isAdmitted ? (this.#around.handler.answerInPlace?.(connection, input, output) ?? 0) : 0;
  }

  closed(connection: RespConnection): void {
    clearTimeout(this.#patience);
    if (this.#isAdmitted) this.#around.handler.closed(connection);
  }
}
