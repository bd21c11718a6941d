/**
 * Listens for clients on a Unix socket. The socket file is removed on close, and replaced if a crash has left it
 * behind.
 */
import { once } from 'node:events';
import { chmodSync, lstatSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';

import { codeOf } from '../../util/thrown.ts';
import { listen } from '../listen.ts';
import type { SocketListener, ListenerOptions, PlainSocket, Sockets } from './socket.ts';

/** The capacity of `sun_path`. Node would silently truncate a longer path. */
const PATH_BYTES_MAX = process.platform === 'linux' ? 107 : 103;

export interface UnixPlace {
  /** Must be absolute. */
  readonly path: string;
  /** The permissions of the file. If undefined, the umask decides. */
  readonly mode: number | undefined;
}

/** Starts listening. Rejects with a user-facing message if that fails. */
export async function openUnixListener(
  sockets: Sockets,
  { path, mode, backlog, onRefused }: UnixPlace & Pick<ListenerOptions, 'backlog' | 'onRefused'>,
  accept: (socket: PlainSocket) => void,
): Promise<SocketListener> {
  if (Buffer.byteLength(path) > PATH_BYTES_MAX)
    throw new Error(`the path of a socket may have ${PATH_BYTES_MAX} bytes at most`);
  await removeStale(path);
  const server = createServer({ allowHalfOpen: true });
  // Redis names both ends `path:0`.
  server.on('connection', (socket) => accept(sockets.takeOver(socket, `${path}:0`)));
  await listen(server, { path, backlog });
  server.on('error', (error) => onRefused(codeOf(error) ?? error.message));
  if (mode !== undefined) chmodSync(path, mode);
  return { port: 0, keepAliveAfter: () => undefined, close: () => void server.close() };
}

async function removeStale(path: string): Promise<void> {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) return;
  if (!found.isSocket()) throw new Error('a file with this name exists and is not a socket');
  const probe = connect(path);
  try {
    await once(probe, 'connect');
  } catch (error) {
    if (codeOf(error) !== 'ECONNREFUSED') throw error;
    return rmSync(path, { force: true });
  } finally {
    probe.destroy();
  }
  throw new Error('another program listens there');
}
