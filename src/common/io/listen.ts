/** Starts listening for TCP connections. With port 0, the system chooses a port. */
import { once } from 'node:events';
import type { ListenOptions, Server } from 'node:net';

import { ANY_IPV6_HOST } from '../address.ts';
import { addressToBind, isName } from './names.ts';

/**
 * Resolves with the port. Rejects with the system's error (`EADDRINUSE`, `EADDRNOTAVAIL`, `EACCES`) if it cannot
 * listen.
 */
export async function listen(server: Server, options: ListenOptions): Promise<number> {
  const { host = '' } = options;
  if (host === ANY_IPV6_HOST) server.listen({ ...options, host: '::', ipv6Only: true });
  else server.listen(isName(host) ? { ...options, host: await addressToBind(host) } : options);
  await once(server, 'listening');
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}
