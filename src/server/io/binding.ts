/** The addresses that `bind` names, as far as this machine has them. */
import { createServer } from 'node:net';
import { promisify } from 'node:util';

import { ANY_IPV6_HOST, isAnyHost, isLoopback } from '../../common/address.ts';
import { listen } from '../../common/io/listen.ts';
import { names, presentAddressesOf } from '../../common/io/names.ts';
import { codeOf } from '../../common/util/thrown.ts';
import type { Setup } from '../config/setup.ts';
import { bindPort } from '../../common/io/ports.ts';

/** As in Redis, an address of IPv6 takes no connections by IPv4. */
const HOSTS: Readonly<Record<string, string>> = { '*': '0.0.0.0', '::': ANY_IPV6_HOST };

const MISSING = ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EPROTONOSUPPORT', 'ENOTFOUND'];

/**
 * The first one has all ports of the machine, and the others only those for clients. None: that of its entry in `--servers`.
 * Rejects with a message for the user.
 */
export async function hostsOf({ config }: Setup): Promise<readonly string[]> {
  const { bind, servers, port, tlsRules } = config;
  if (tlsRules.isForServersOnly === true) return ['127.0.0.1'];
  if (bind === undefined && servers.length > 0) return [];
  // A port that the system chooses at one address may be taken at another.
  const words = (bind ?? (port === 0 ? '127.0.0.1' : '127.0.0.1 -::1')).split(/[\s,]+/);
  const hosts = [...new Set((await Promise.all(words.map(presentOf))).flat())];
  if (hosts.length === 0)
    throw new Error(`this machine has none of the addresses of bind ${words.join(' ')}`);
  const own = await hostForServers(
    hosts,
    servers.map(({ host }) => host),
  );
  return own === undefined ? hosts : [own, ...hosts.filter((host) => host !== own)];
}

/** An address with `-` before it may be missing. */
async function presentOf(word: string): Promise<readonly string[]> {
  const name = word.replace(/^-/, '');
  const host = HOSTS[name] ?? name;
  const server = createServer((socket) => socket.destroy());
  try {
    await listen(server, { host, port: 0 });
    server.close();
    return [host];
  } catch (error) {
    if (!MISSING.includes(codeOf(error) ?? '')) throw error;
    if (name !== word) return [];
    throw new Error(
      `bind ${name}: this machine has no such address. Name another, or write -${name} if it may be missing`,
      { cause: error },
    );
  }
}

/** The one at which the other machines arrive. */
async function hostForServers(
  hosts: readonly string[],
  servers: readonly string[],
): Promise<string | undefined> {
  if (servers.length === 0 || hosts.length === 1) return undefined;
  const listed = [...servers, ...(await Promise.all(servers.map(presentAddressesOf))).flat()];
  return (
    hosts.find((host) => listed.includes(host)) ??
    hosts.find(isAnyHost) ??
    // DNS may be silent or wrong just now.
    hosts.find((host) => servers.some((server) => names.keptOf(server)[0] === host)) ??
    hosts.find((host) => !isLoopback(host))
  );
}

/** Rejects with a message for the user if another program listens there. */
export async function refuseTakenPort(host: string, port: number): Promise<void> {
  const server = createServer((socket) => socket.destroy());
  await bindPort({ host, port, option: '--port' }, () => listen(server, { host, port }));
  await promisify(server.close.bind(server))();
}
