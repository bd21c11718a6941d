/** Starts listening for TCP connections. With port 0, the system chooses a port. */
import { once } from 'node:events';
import type { ListenOptions, Server } from 'node:net';

import { ANY_IPV6_HOST } from '../address.ts';

/**
 * Resolves with the port. Rejects with the system's error (`EADDRINUSE`, `EADDRNOTAVAIL`, `EACCES`) if it cannot
 * listen.
 */
export async function listen(server: Server, options: ListenOptions): Promise<number> {
  server.listen(options.host === ANY_IPV6_HOST ? { ...options, host: '::', ipv6Only: true } : options);
  await once(server, 'listening');
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}
