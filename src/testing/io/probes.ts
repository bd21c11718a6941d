/** Asks a machine on this computer whether it is ready, and which machine is the master. */
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

import { HOST } from '../plan.ts';
import type { ServerLocation } from './servers.ts';

/** A question fails if the server is silent for this long. */
const REPLY_MS_MAX = 5_000;

/** Rejects with the reason if the machine does not pass. */
export async function pass({ httpPort }: ServerLocation, probe: string): Promise<void> {
  const reply = await ask(httpPort, `GET ${probe} HTTP/1.0\r\nHost: ${HOST}\r\n\r\n`);
  if (!/^\S+ 200 /.test(reply)) throw new Error(`${probe} says: ${reply.split('\r\n\r\n').at(-1) ?? ''}`);
}

export async function masterPortAt({ sentinelPort }: ServerLocation): Promise<number> {
  const reply = await ask(sentinelPort, 'SENTINEL MASTERS\r\nQUIT\r\n');
  const port = /\r\nport\r\n\$\d+\r\n(\d+)\r\n/.exec(reply)?.[1];
  if (port === undefined) throw new Error(`Sentinel names no master: ${reply.trim()}`);
  return Number(port);
}

/** The request must make the server close the connection. */
function ask(port: number, request: string): Promise<string> {
  const socket = connect({ host: HOST, port, signal: AbortSignal.timeout(REPLY_MS_MAX) });
  socket.write(request);
  return text(socket);
}
