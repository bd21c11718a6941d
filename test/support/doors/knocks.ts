/** Tries one door as one caller, and says in a word what came of it. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { NetConnectOpts, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectSecurely, type ConnectionOptions } from 'node:tls';

import { ECHO_REPLY, ECHO_REQUEST } from '../../../src/common/wire/echo.ts';
import { ReplyScanner } from '../../../src/redis/resp/scanner.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import type { Network } from './network.ts';

export interface Caller {
  readonly from: Network;
  readonly to: NetConnectOpts;
  /** Undefined: plain text. */
  readonly tls: ConnectionOptions | undefined;
  readonly login: readonly [user: string, password: string] | undefined;
}

/** The key that only the right identity may read, and its value. */
export const [KEY, VALUE] = ['private', 'for-your-eyes'];

async function socketOf({ from, to, tls }: Caller): Promise<Socket> {
  // The close that follows tells of an error.
  const plain = (await from.connect(to)).on('error', () => undefined);
  return tls === undefined ? plain : connectSecurely({ socket: plain, ...tls }).on('error', () => undefined);
}

/** The replies to these lines, after a login. If the server hangs up, its last words stand for the missing ones. */
export async function repliesTo(caller: Caller, lines: readonly string[]): Promise<readonly string[]> {
  const all = [...(caller.login ? [['AUTH', ...caller.login]] : []), ...lines.map((line) => line.split(' '))];
  const [socket, scanner, replies] = [await socketOf(caller), new ReplyScanner(), [] as string[]];
  socket.write(Buffer.concat(all.map((args) => encodeCommand(args))));
  socket.on('data', (chunk: Buffer) => {
    scanner.push(chunk);
    for (let next = scanner.next(); next?.kind === 'reply'; next = scanner.next())
      replies.push(next.raw.toString('latin1'));
    if (replies.length >= all.length) socket.destroy();
  });
  await new Promise((resolve) => socket.once('close', resolve));
  return all.map((_, at) => replies[at] ?? replies.at(-1) ?? '').slice(-lines.length);
}

/** `in`: no guard has refused the command, whatever else became of it. */
export function outcomeOf(reply: string): string {
  if (reply === '' || reply.includes('encrypted connections only')) return 'closed';
  if (
    /only servers of this cluster|not the server that you want|^-ERR unknown (PIAZZA )?subcommand/i.test(
      reply,
    )
  )
    return 'internal';
  return /^-(NOAUTH|NOPERM|DENIED) /.exec(reply)?.[1] ?? 'in';
}

/** With a body it is a POST. Undefined if the server hangs up. */
export async function responseTo(
  caller: Caller,
  path: string,
  body?: unknown,
): Promise<IncomingMessage | undefined> {
  const socket = await socketOf(caller);
  const asking = request({
    createConnection: () => socket,
    path,
    method: body === undefined ? 'GET' : 'POST',
    auth: caller.login?.join(':'),
    headers: { 'content-type': 'application/json' },
  }).end(JSON.stringify(body));
  return new Promise((resolve) => asking.once('response', resolve).on('error', () => resolve(undefined)));
}

/** The status of a refusal, or the outcome of the commands in `body`, which read the key. */
export async function outcomeOfPage(caller: Caller, path: string, body?: unknown): Promise<string> {
  const response = await responseTo(caller, path, body);
  if (response === undefined) return 'closed';
  const { statusCode } = response;
  const reply = body === undefined ? '' : await text(response);
  response.destroy();
  // A probe that fails has been answered, too.
  if (statusCode !== 200 && !(statusCode === 503 && path.endsWith('z'))) return `${statusCode}`;
  return reply.includes(VALUE) ? 'in' : (/"(NOPERM|DENIED|NOAUTH) /.exec(reply)?.[1] ?? 'in');
}

/** Whether a port for servers takes the connection. One in plain text gets a frame, and never a reply. */
export async function outcomeOfLink(caller: Caller): Promise<string> {
  const socket = await socketOf(caller);
  if (caller.tls === undefined) socket.write('\0\0\0\x02\x01{');
  const outcome = await new Promise<string>((resolve) => {
    socket
      .resume()
      .once('secureConnect', () => resolve('in'))
      .once('close', () => resolve('closed'));
  });
  socket.destroy();
  return outcome;
}

/** Sends all these ports what is no heartbeat, and then the probe. Whether the first reply is that to the probe. */
export async function answersOnlyProbe(
  from: Network,
  host: string,
  ports: readonly number[],
): Promise<boolean> {
  const socket = await from.openUdp();
  for (const bytes of [Buffer.from('PZZA\x03\x01 and no signature'), ECHO_REQUEST])
    for (const port of ports) socket.send(bytes, port, host);
  const [first] = (await once(socket, 'message')) as [Buffer];
  await new Promise<void>((resolve) => socket.close(resolve));
  return first.equals(ECHO_REPLY);
}
