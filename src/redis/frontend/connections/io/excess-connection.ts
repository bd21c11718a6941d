/**
 * Handles a connection that arrives when `maxclients` is reached. Other servers of the cluster use the same port, and
 * must never be locked out. So the connection is kept until its first command shows whether it is from a server. If it
 * is not, it gets Redis' usual error.
 */
import { HANDSHAKE_MS_MAX } from '../../../../common/io/cluster-secret.ts';
import { Failure } from '../../../../common/reply.ts';
import type { Input, Output } from '../../../../common/wire/in-place.ts';
import type { Request } from '../../../resp/request.ts';
import type { RespConnection, RespHandler } from './connection.ts';

export const tooManyClients = new Failure('ERR max number of clients reached');

interface ExcessDeps {
  readonly handler: RespHandler;
  readonly isServer: (connection: RespConnection, first: Request | undefined) => boolean;
  readonly onRefused: () => void;
}

/** The handler of one connection beyond `maxclients`. */
export class ExcessConnection implements RespHandler {
  readonly #deps: ExcessDeps;
  #isAdmitted = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: ExcessDeps) {
    this.#deps = deps;
  }

  opened(connection: RespConnection): void {
    // A server sends its first command within this time.
    this.#timer = setTimeout(() => {
      this.#deps.onRefused();
      connection.destroy();
    }, HANDSHAKE_MS_MAX);
  }

  commands(connection: RespConnection, commands: readonly Request[]): void {
    const { handler, isServer, onRefused } = this.#deps;
    if (this.#isAdmitted) return handler.commands(connection, commands);
    clearTimeout(this.#timer);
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
    return this.#isAdmitted && this.#deps.handler.takeInPlace?.(connection, input) === true;
  }

  answerInPlace(connection: RespConnection, input: Input, output: Output): number {
    return this.#isAdmitted ? (this.#deps.handler.answerInPlace?.(connection, input, output) ?? 0) : 0;
  }

  closed(connection: RespConnection): void {
    clearTimeout(this.#timer);
    if (this.#isAdmitted) this.#deps.handler.closed(connection);
  }
}
