/** Opens a machine's additional client listeners: further addresses, `tls-port` and `unixsocket`. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

import { bindPort } from '../../common/io/ports.ts';
import { messageOf } from '../../common/util/thrown.ts';
import type { RespServer } from '../../redis/frontend/connections/io/server.ts';
import type { Setup } from '../config/setup.ts';

/** Opens the listeners. `server` must already be listening on `hosts[0]`. Rejects with a user-facing message. */
export async function openEntrances(
  server: RespServer,
  hosts: readonly string[],
  setup: Setup,
): Promise<void> {
  for (const host of hosts.slice(1))
    await bindPort({ host, port: server.port, option: '--port' }, (port) => server.listenAt({ host, port }));
  const tlsPort = setup.isPlainOff ? 0 : Number(setup.redis['tls-port']);
  for (const host of tlsPort === 0 ? [] : hosts)
    await bindPort({ host, port: tlsPort, option: '--tls-port' }, (port) =>
      server.listenAt({ host, port }, true),
    );
  await openSocket(server, setup);
}

async function openSocket(server: RespServer, { redis }: Setup): Promise<void> {
  const { unixsocket: path, unixsocketperm, unixsocketgroup } = redis;
  if (path === '') return;
  try {
    await server.listenAtPath({ path, mode: parseInt(unixsocketperm, 8) || undefined });
    // Node cannot look up a group by its name.
    if (unixsocketgroup !== '') await promisify(execFile)('chgrp', ['--', unixsocketgroup, path]);
  } catch (error) {
    throw new Error(`cannot listen on unixsocket ${path}: ${messageOf(error)}`, { cause: error });
  }
}
