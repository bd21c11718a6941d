/**
 * An exclusive lock on a directory. The holder listens on a Unix socket in the directory, so the lock is released if
 * the holder is killed, and other processes can talk to the holder.
 *
 * Each process listens on a socket with a unique name, and only then connects to all other sockets. So if two processes
 * start together, at least one finds the other.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { chmod, open, readdir, rm } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { join, resolve } from 'node:path';

import { listen } from '../../common/io/listen.ts';
import { codeOf } from '../../common/util/thrown.ts';
import { UsageError } from '../../client/errors.ts';
import { FILE_MODE } from './files.ts';

/** The longest socket path (`sun_path`) that works on every system. Node silently truncates a longer path. */
const PATH_BYTES_MAX = 103;

export const isLockName = (name: string): boolean => /^lock-[0-9a-f]{12}$/.test(name);

export type Locking =
  | { readonly kind: 'held'; release(): Promise<void> }
  /** Another process has the lock, and `holder` is a connection to it. */
  | { readonly kind: 'taken'; readonly holder: Socket };

/** `onConnection` gets the connections of other processes. */
export async function lockDirectory(dir: string, onConnection: (socket: Socket) => void): Promise<Locking> {
  const own = `lock-${randomBytes(6).toString('hex')}`;
  const isShort = Buffer.byteLength(resolve(dir, own)) <= PATH_BYTES_MAX;
  if (!isShort && process.platform !== 'linux')
    throw new UsageError(`the path of ${dir} is too long for a socket in it`);
  const folder = await open(dir, 'r');
  const place = isShort ? resolve(dir) : `/proc/self/fd/${folder.fd}`;
  const server = createServer(onConnection);
  // Closing the server removes its file.
  const release = (): Promise<void> => {
    server.close();
    return folder.close();
  };
  try {
    await listen(server, { path: join(place, own) });
    await chmod(join(place, own), FILE_MODE);
    const holder = await holderAmong(place, own);
    if (holder === undefined) return { kind: 'held', release };
    await release();
    return { kind: 'taken', holder };
  } catch (error) {
    await release();
    throw error;
  }
}

/** Connects to the lock's holder, if any, and removes the sockets of dead processes on the way. */
async function holderAmong(place: string, own: string): Promise<Socket | undefined> {
  for (const name of (await readdir(place)).filter((name) => isLockName(name) && name !== own)) {
    const socket = connect(join(place, name));
    try {
      await once(socket, 'connect');
      // Ignore socket errors: if the holder exits, the caller sees the connection close.
      return socket.on('error', () => undefined);
    } catch (error) {
      if (!['ECONNREFUSED', 'ECONNRESET', 'ENOENT'].includes(codeOf(error) ?? '')) throw error;
      await rm(join(place, name), { force: true });
    }
  }
  return undefined;
}
