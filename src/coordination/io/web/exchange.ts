/**
 * Runs the commands of one HTTP request on a dedicated connection, as the user who sent the request. A connection that
 * is encrypted with the cluster's secret has a server's privileges, so `PIAZZA VISITOR` drops them first.
 */
import type { IncomingMessage } from 'node:http';

import type { Address } from '../../../common/address.ts';
import type { ClusterSecret } from '../../../common/io/cluster-secret.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { ClientConnection } from '../../../redis/resp/io/client-connection.ts';
import { SIGN } from '../../../redis/resp/sign.ts';
import { encodeCommand } from '../../../redis/resp/writer.ts';
import { loginBytesOf } from './authentication.ts';

export const REPLY_MS_MAX = 10_000;

/** The size limit for a request's replies. It fits the largest element of a collection: a hash field with its value. */
export const REPLY_BYTES_MAX = 40 * 1024 * 1024;

/** The outcome if the replies exceed `REPLY_BYTES_MAX`. */
export const TOO_LONG = 'the replies are too long';

export interface Exchange {
  readonly at: Address;
  /** If set, the connection is encrypted. */
  readonly secret: ClusterSecret | undefined;
  readonly commands: readonly (readonly Buffer[])[];
  readonly database?: number | undefined;
  /** Whether the dashboard sends the commands. Their errors then raise no finding, since no application got them. */
  readonly isDashboard: boolean;
}

/**
 * Resolves with each command's raw reply, or with a string that says why the exchange failed. If `PIAZZA VISITOR` or
 * SELECT fails, no command is sent, and every command gets that error as its reply.
 */
export function exchange(
  request: IncomingMessage,
  { at, secret, commands, database = 0, isDashboard }: Exchange,
): Promise<readonly Buffer[] | string> {
  // Pass on the HTTP client's address, so that the event log shows who sent an admin command.
  const greeting = [
    'PIAZZA',
    'VISITOR',
    request.socket.remoteAddress ?? '',
    ...(isDashboard ? ['DASHBOARD'] : []),
  ];
  const opening = database === 0 ? [greeting] : [greeting, ['SELECT', `${database}`]];
  const options = { ...at, keepAliveMs: 0, tls: secret?.dialling, login: loginBytesOf(request) };
  return new Promise((resolve) => {
    const replies: Buffer[] = [];
    let isSent = false;
    const send = (): void => {
      isSent = true;
      connection.send(Buffer.concat(commands.map((args) => encodeCommand(args))));
    };
    const end = (outcome: readonly Buffer[] | string): void => {
      resolve(outcome);
      connection.close('done');
    };
    const onProgress = (): void => {
      if (connection.receivedBytes > REPLY_BYTES_MAX) return end(TOO_LONG);
      if (replies.length >= opening.length + commands.length) return end(replies.slice(opening.length));
      if (isSent || replies.length < opening.length) return;
      const refusal = replies.find((reply) => reply[0] === SIGN.error);
      if (refusal === undefined) send();
      else end(commands.map(() => refusal));
    };
    const connection = new ClientConnection(options, {
      opened: () => {
        for (const args of opening) connection.send(encodeCommand(args));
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
    const late = setTimeout(() => connection.close(`no answer within ${REPLY_MS_MAX} ms`), REPLY_MS_MAX);
  });
}
