/** Runs the commands of one HTTP request on a connection of their own, as the user who has sent the request. */
import type { IncomingMessage } from 'node:http';

import type { Address } from '../../../common/address.ts';
import type { ClusterSecret } from '../../../common/io/cluster-secret.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { ClientConnection } from '../../../redis/protocol/io/client-connection.ts';
import { SIGN } from '../../../redis/protocol/sign.ts';
import { encodeCommand } from '../../../redis/protocol/writer.ts';
import { loginOf } from './visitors.ts';

const ANSWER_MS_MAX = 10_000;

/** In place of replies that exceed `bytesMax`. */
export const TOO_LONG = 'the replies are too long';

export interface Exchange {
  readonly at: Address;
  /** With it, the connection is encrypted. */
  readonly secret: ClusterSecret | undefined;
  readonly commands: readonly (readonly Buffer[])[];
  readonly database?: number | undefined;
  readonly bytesMax?: number;
}

/**
 * Resolves with a reply for each command, as bytes, or with the reason why there are none. If the database cannot be selected,
 * no command is sent, and each has that error as its reply.
 */
export function exchange(
  request: IncomingMessage,
  { at, secret, commands, database = 0, bytesMax = Infinity }: Exchange,
): Promise<readonly Buffer[] | string> {
  // So events show who has given an order.
  const name = ['CLIENT', 'SETNAME', `browser:${request.socket.remoteAddress ?? ''}`];
  const opening = database === 0 ? [name] : [name, ['SELECT', `${database}`]];
  const options = { ...at, keepAliveMs: 0, tls: secret?.dialling, login: loginOf(request) };
  return new Promise((resolve) => {
    const replies: Buffer[] = [];
    let isSent = false;
    const send = (): void => {
      isSent = true;
      connection.send(Buffer.concat(commands.map((words) => encodeCommand(words))));
    };
    const end = (outcome: readonly Buffer[] | string): void => {
      resolve(outcome);
      connection.close('done');
    };
    const onProgress = (): void => {
      if (connection.receivedBytes > bytesMax) return end(TOO_LONG);
      if (replies.length >= opening.length + commands.length) return end(replies.slice(opening.length));
      const selected = isSent ? undefined : replies[opening.length - 1];
      if (selected?.[0] === SIGN.error) end(commands.map(() => selected));
      else if (selected !== undefined) send();
    };
    const connection = new ClientConnection(options, {
      opened: () => {
        for (const words of opening) connection.send(encodeCommand(words));
        if (database === 0) send();
      },
      replies: (some) => {
        addAll(replies, some);
        onProgress();
      },
      progressed: onProgress,
      closed: (why) => {
        clearTimeout(late);
        resolve(why);
      },
    });
    const late = setTimeout(() => connection.close(`no answer within ${ANSWER_MS_MAX} ms`), ANSWER_MS_MAX);
  });
}
